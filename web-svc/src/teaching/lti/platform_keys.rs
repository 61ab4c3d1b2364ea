//! Checks launches with the public keys of their platform.

use std::{collections::HashMap, sync::Arc, time::Duration};

use http::Method;
use serde_json::Value;
use tokio::{
    sync::Mutex,
    time::{Instant, sleep_until},
};
use triton_accounts::launches::{LaunchMessage, PlatformRecord, Refusal};

use super::requests::{RequestError, SHORT_ANSWER_BYTES_MAX, request, send};
use crate::teaching::Teaching;

/// The time for which a key still counts after the platform has withdrawn it.
const KEPT_FOR: Duration = Duration::from_secs(10 * 60);
/// Anybody can send a launch with an unknown key. Such launches wait and share one request, so they cannot flood the platform.
const RELOAD_PAUSE: Duration = Duration::from_millis(500);

/// The keys by their address.
#[derive(Default)]
pub(super) struct KeyCache(Mutex<HashMap<String, Arc<Entry>>>);

#[derive(Default)]
struct Entry {
    /// The last keys that have arrived. Launches with a known key never wait for a request.
    keys: Mutex<Option<(Instant, Arc<Value>)>>,
    /// The beginning of the last request, and its result. Its lock admits one request at a time.
    attempt: Mutex<Option<(Instant, Loaded)>>,
}

type Loaded = Result<Arc<Value>, String>;

pub(crate) async fn verify(
    app: &Teaching,
    platform: &PlatformRecord,
    token: &str,
    nonce: &str,
) -> Result<LaunchMessage, Refusal> {
    let arrived_at = Instant::now();
    let entry = Arc::clone(app.lti.0.keys.0.lock().await.entry(platform.jwks_url.clone()).or_default());
    let known = entry.keys.lock().await.clone().filter(|(loaded_at, _)| loaded_at.elapsed() < KEPT_FOR);
    match known.map(|(_, keys)| LaunchMessage::verify(token, platform, &keys, nonce, app.now())) {
        Some(Err(Refusal { reason: "signature" | "keys", .. })) | None => {}
        Some(checked) => return checked,
    }
    let keys = entry.loaded_since(arrived_at, app, platform).await;
    let keys =
        keys.map_err(|cause| Refusal::new("keys", format!("The keys at `jwks_url` cannot be read, because {cause}.")))?;
    LaunchMessage::verify(token, platform, &keys, nonce, app.now())
}

impl Entry {
    /// The result of a request that began at this time or later.
    async fn loaded_since(&self, time: Instant, app: &Teaching, platform: &PlatformRecord) -> Loaded {
        let mut attempt = self.attempt.lock().await;
        match &*attempt {
            Some((began, loaded)) if *began >= time => return loaded.clone(),
            Some((began, _)) => sleep_until(*began + RELOAD_PAUSE).await,
            None => {}
        }
        let began = Instant::now();
        let loaded = load(app, platform).await.map(Arc::new).map_err(|error| error.to_string());
        if let Ok(keys) = &loaded {
            *self.keys.lock().await = Some((began, Arc::clone(keys)));
        }
        *attempt = Some((began, loaded.clone()));
        loaded
    }
}

async fn load(app: &Teaching, platform: &PlatformRecord) -> Result<Value, RequestError> {
    let url = platform.address(&platform.jwks_url).ok_or(RequestError::Address)?;
    Ok(send(request(app, Method::GET, url).await?, SHORT_ANSWER_BYTES_MAX).await?.body)
}
