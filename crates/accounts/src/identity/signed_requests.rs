//! Requests that operators sign with the cluster secret.
//!
//! A signature for a web service names no receiver, because a proxy may choose any of them. So the signatures of
//! changes are stored in records. A storage node only has to remember those since its start.

use axum::extract::OriginalUri;
use http::request::Parts;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    rest::cluster::route::REBALANCE_APPLY,
    secret::{CLOCK_SKEW_SECONDS_MAX, SIGNATURE_HEADER, Signature, SignatureError, SignedScope},
};
use triton_http::{
    ApiError,
    signature::{SignatureCheck, is_without_body},
};
use triton_metadata::journal::{Change, Expect, JournalError};
use triton_records::RecordKey;

use crate::Accounts;

/// The time for which a signature is remembered. It is longer than a signature can be valid, whatever the clocks show.
const MEMORY: SignedDuration = SignedDuration::from_secs(4 * CLOCK_SKEW_SECONDS_MAX);

/// Exists while the signature of a change is valid. So no web service accepts the signature a second time, even after a
/// restart.
#[derive(Debug, Serialize, Deserialize)]
struct SignatureRecord {
    v: u32,
    expires_at: Timestamp,
}

impl Accounts {
    /// The signature of a request, if it has one. Each signature is accepted once.
    pub(crate) async fn signature(&self, parts: &Parts) -> Result<Option<Signature>, ApiError> {
        let Some(check) = self.signature_check().filter(|_| parts.headers.contains_key(SIGNATURE_HEADER)) else {
            return Ok(None);
        };
        let signature = verify(check, parts)?;
        if !parts.method.is_safe() {
            self.remember(&signature).await?;
        }
        Ok(Some(signature))
    }

    async fn remember(&self, signature: &Signature) -> Result<(), ApiError> {
        let record = SignatureRecord { v: 1, expires_at: Timestamp::now() + MEMORY };
        let change = Change::new().put(RecordKey::signature(signature.id), Expect::Absent, &record)?;
        match self.journal().commit(change).await {
            Ok(_) => Ok(()),
            Err(JournalError::Conflict { .. }) => Err(SignatureError::Repeated.into()),
            Err(error) => Err(error.into()),
        }
    }
}

fn verify(check: &SignatureCheck, parts: &Parts) -> Result<Signature, SignatureError> {
    let uri = parts.extensions.get::<OriginalUri>().map_or(&parts.uri, |original| &original.0);
    let mut signature = check.verify(&parts.method, uri, &parts.headers)?;
    if signature.scope.is_none() {
        // Version 1 does not cover the content, so it is valid only for requests without one. The content of an apply
        // is optional and names the reviewed plan: somebody on the way could have removed it.
        if !is_without_body(&parts.headers) || uri.path() == REBALANCE_APPLY {
            return Err(SignatureError::Outdated);
        }
        signature.scope = Some(SignedScope::of_content(b""));
    }
    check.accept(&parts.method, &signature)?;
    Ok(signature)
}
