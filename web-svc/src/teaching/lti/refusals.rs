//! Keeps the last refusals for administrators.
//!
//! Anybody can cause one. So each reason of each platform has one entry, and causes a commit only now and then.

use std::{collections::HashMap, time::Duration};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use tokio::{sync::Mutex, time::Instant};
use triton_accounts::launches::Refusal;
use triton_api::{
    PlatformId,
    rest::lti::{LtiRefusal, REFUSALS_MAX},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::StoreError,
};
use triton_records::RecordKey;

use crate::teaching::Teaching;

const KEPT_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);
/// The shortest time between two commits of this process for the same reason and platform.
const PAUSE: Duration = Duration::from_secs(10);

type Topic = (&'static str, Option<PlatformId>, Option<String>);

/// The refusals that this process has noted within the pause.
#[derive(Default)]
pub(super) struct Noted(Mutex<HashMap<Topic, Instant>>);

#[derive(Serialize, Deserialize)]
struct RefusalsRecord {
    /// The version of this shape.
    v: u32,
    /// The newest first.
    refusals: Vec<LtiRefusal>,
    expires_at: Timestamp,
}

pub(crate) async fn all(app: &Teaching) -> Result<Vec<LtiRefusal>, StoreError> {
    let stored = app.store.get::<RefusalsRecord>(&RecordKey::refused_launches()).await?;
    let mut refusals = stored.map_or_default(|stored| stored.value.refusals);
    refusals.retain(|refusal| refusal.at + KEPT_FOR > app.now());
    Ok(refusals)
}

pub(crate) async fn note(app: &Teaching, platform_id: Option<PlatformId>, refusal: &Refusal) {
    let mut noted = app.lti.0.noted.0.lock().await;
    noted.retain(|_, at| at.elapsed() < PAUSE);
    let topic = (refusal.reason, platform_id, refusal.deployment.clone());
    if noted.contains_key(&topic) {
        return;
    }
    noted.insert(topic, Instant::now());
    drop(noted);
    let (reason, detail) = (refusal.reason.to_owned(), refusal.detail().to_owned());
    // The log must not tell who has watched what.
    if refusal.reason != "grade" {
        tracing::info!(reason, error = ?refusal.error, "a request from or to a learning platform was refused");
    }
    let deployment_id = refusal.deployment.clone();
    let frame_origin = refusal.frame_origin.clone();
    let new = LtiRefusal { at: app.now(), reason, detail, platform_id, deployment_id, frame_origin };
    if let Err(error) = decide(&*app.journal, || with(app, &new)).await {
        tracing::warn!(?error, "the list of refused launches lacks this one");
    }
}

async fn with(app: &Teaching, new: &LtiRefusal) -> Result<((), Option<Change>), ApiError> {
    if !app.accounts.is_protected().await? {
        return Ok(((), None));
    }
    let key = RecordKey::refused_launches();
    let stored = app.store.get::<RefusalsRecord>(&key).await?;
    let is_other = |old: &&LtiRefusal| {
        (&old.reason, old.platform_id, &old.deployment_id) != (&new.reason, new.platform_id, &new.deployment_id)
            && old.at + KEPT_FOR > new.at
    };
    let others = stored.iter().flat_map(|stored| &stored.value.refusals).filter(is_other);
    let refusals = std::iter::once(new).chain(others).take(REFUSALS_MAX).cloned().collect();
    let record = RefusalsRecord { v: 1, refusals, expires_at: new.at + KEPT_FOR };
    Ok(((), Some(Change::new().put(key, Expect::unchanged(stored.as_ref()), &record)?)))
}
