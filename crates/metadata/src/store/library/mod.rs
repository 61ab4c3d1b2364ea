//! Collections, tags, and the tables that tell who finds a video in lists.

pub(super) mod audience_rows;
pub(super) mod collection_queries;
mod edit_queries;
pub(super) mod hand_in_queries;
pub(super) mod list_viewer;
pub(super) mod loan_queries;
mod loss_queries;
mod managers;
mod owner_queries;
mod stream_queries;

use sqlx::{Row as _, sqlite::SqliteRow};

/// A JSON array of texts, for `json_each`.
pub(super) fn json_list(values: impl IntoIterator<Item = impl ToString>) -> String {
    let texts: Vec<String> = values.into_iter().map(|value| value.to_string()).collect();
    serde_json::to_string(&texts).unwrap_or_default()
}

/// The ids in the first column.
pub(super) fn ids<T: std::str::FromStr>(rows: &[SqliteRow]) -> Vec<T> {
    rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect()
}
