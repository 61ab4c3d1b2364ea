//! Tells administrators about new findings of the Machines page.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::rest::health::Finding;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    store::StoreError,
};
use triton_records::{NoticeEntry, NoticeKind, Recipient, RecordKey};

use crate::messages::Messages;

/// A finding that comes and goes makes one notice in this time.
const QUIET_FOR: SignedDuration = SignedDuration::from_hours(6);
/// A finding that stays is announced again after this time.
const REPEATED_AFTER: SignedDuration = SignedDuration::from_hours(7 * 24);

/// The findings that administrators were told about.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Told {
    warnings: Vec<Warning>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Warning {
    finding: Finding,
    told_at: Timestamp,
    is_over: bool,
}

/// The finding with this code, if it still holds.
pub(super) async fn current(app: &Messages, code: &str) -> Result<Option<Finding>, StoreError> {
    let told = app.store.get::<Told>(&RecordKey::warnings()).await?.map_or_default(|told| told.value);
    Ok(told.warnings.into_iter().find(|one| one.finding.code == code && !one.is_over).map(|one| one.finding))
}

/// Announces the findings that need an administrator and are new.
pub(crate) async fn update(app: &Messages, findings: &[Finding]) -> Result<(), ApiError> {
    let stored = app.store.get::<Told>(&RecordKey::warnings()).await?;
    let (expect, before) = (Expect::unchanged(stored.as_ref()), stored.map_or_default(|told| told.value));
    let (now, mut after, mut notices) = (app.now(), before.clone(), Vec::new());
    let urgent: Vec<&Finding> = findings.iter().filter(|finding| finding.severity.needs_attention()).collect();
    after.warnings.retain(|known| known.told_at + if known.is_over { QUIET_FOR } else { REPEATED_AFTER } > now);
    for known in &mut after.warnings {
        known.is_over = urgent.iter().all(|finding| finding.code != known.finding.code);
    }
    for finding in urgent {
        if after.warnings.iter().all(|known| known.finding.code != finding.code) {
            after.warnings.push(Warning { finding: finding.clone(), told_at: now, is_over: false });
            let notice = NoticeEntry::new(NoticeKind::Warning, [Recipient::Administrators], app.now());
            notices.push(NoticeEntry { finding: Some(finding.code.clone()), ..notice });
        }
    }
    if after != before {
        app.journal
            .commit(Change::new().put(RecordKey::warnings(), expect, &after)?.with_notices(notices, app.now())?)
            .await?;
    }
    Ok(())
}
