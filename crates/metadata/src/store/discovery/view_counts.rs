//! The number of views of each video, derived from its counters.

use std::collections::BTreeMap;

use serde::Deserialize;
use sqlx::SqliteConnection;
use triton_api::VideoId;
use triton_records::{Deflated, RecordKey};

use crate::store::{During, Store, StoreError};

/// The listed part of a video's counters. web-svc has the whole type.
#[derive(Deserialize)]
struct Counters {
    /// The views and the time watched.
    periods: BTreeMap<String, (u64, u64)>,
}

impl Store {
    pub async fn views_of(&self, id: VideoId) -> Result<u64, StoreError> {
        let query = sqlx::query_scalar("SELECT views FROM video_views WHERE id = ?").bind(id.to_string());
        let views: Option<i64> = query.fetch_optional(&self.readers).await.during("reading a view count")?;
        Ok(views.unwrap_or(0).unsigned_abs())
    }
}

/// Counters that this version cannot read count as no views.
pub(in crate::store) async fn put(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    json: &str,
) -> Result<(), StoreError> {
    let periods = serde_json::from_str(json).map_or_default(|Deflated(Counters { periods })| periods);
    let views = periods.into_values().map(|(views, _)| views).fold(0, u64::saturating_add);
    let statements = ["INSERT OR REPLACE INTO video_views (id, views) VALUES (?1, ?2)", COPY];
    run(connection, statements, key, i64::try_from(views).unwrap_or(i64::MAX)).await
}

pub(in crate::store) async fn delete(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    run(connection, ["DELETE FROM video_views WHERE id = ?1 AND views >= ?2", COPY], key, 0).await
}

const COPY: &str = "UPDATE videos SET views = ?2 WHERE id = ?1 AND views <> ?2";

async fn run(
    connection: &mut SqliteConnection,
    statements: [&'static str; 2],
    key: &RecordKey,
    views: i64,
) -> Result<(), StoreError> {
    let Some(id) = key.video_id() else { return Ok(()) };
    for statement in statements {
        let query = sqlx::query(statement).bind(id.to_string()).bind(views);
        query.execute(&mut *connection).await.during("listing a view count")?;
    }
    Ok(())
}
