//! The record that tells how far the metadata has come, and if the site is closed because the metadata went back in time.
//!
//! Each watermark is committed before the storage gets it. So a later one in the storage proves a restore, without any clock.
//! A local copy of etcd that only lags behind cannot close the site, because its commit would meet a conflict.

use std::sync::{
    Arc, LazyLock,
    atomic::{AtomicBool, AtomicU64, Ordering},
};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_accounts::admin_tokens_digest;
use triton_api::{ProblemCode, ProblemType, UnknownFields, rest::storage::Watermark};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, decide},
    store::{Store, StoreError, Stored},
};
use triton_records::RecordKey;
use uuid::Uuid;

const CLOSED_RETRY_SECONDS: u32 = 60;

pub(crate) static KEY: LazyLock<RecordKey> = LazyLock::new(|| RecordKey::from_stored(RecordKey::WATERMARK.to_owned()));

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct WatermarkRecord {
    v: u32,
    pub(crate) watermark: Watermark,
    /// Set while the site is closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) gap: Option<Gap>,
    /// The last watermark of the installation that had the storage before. An older export of it has a gap.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) predecessor: Option<Watermark>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

/// The period whose changes the metadata lacks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gap {
    pub from: Option<Timestamp>,
    pub until: Option<Timestamp>,
    /// True if the records agree with the files in the storage.
    pub is_recovered: bool,
    /// The API tokens that were written up to this revision may have been revoked in the gap.
    pub doubted_revision: u64,
}

/// Decides who gets in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Standing {
    Open,
    /// Only administrators get in.
    Closed(Gap),
    /// Even the accounts may be outdated, so only the operator gets in.
    Behind,
    /// The storage has not answered since the start, so the metadata may be behind. Administrators can look at the health.
    Unchecked,
}

/// Tells the standing of the site. It remembers the highest serial, because etcd can be restored under a running process.
#[derive(Debug, Clone, Default)]
pub(crate) struct Gate {
    highest_serial: Arc<AtomicU64>,
    is_checked: Arc<AtomicBool>,
}

impl Gate {
    pub(crate) async fn standing(&self, store: &Store) -> Result<Standing, StoreError> {
        let (is_checked, highest) = (self.is_checked(), self.highest_serial());
        let standing = self.judge(highest, read(store).await?);
        Ok(if is_checked || standing == Standing::Behind { standing } else { Standing::Unchecked })
    }

    /// Returns false instead of waiting for the database.
    pub(crate) fn is_known_open(&self, store: &Store) -> bool {
        let (is_checked, highest) = (self.is_checked(), self.highest_serial());
        is_checked && store.get_cached(&KEY).is_some_and(|record| self.judge(highest, record) == Standing::Open)
    }

    pub(crate) fn highest_serial(&self) -> u64 {
        self.highest_serial.load(Ordering::Relaxed)
    }

    /// The site counts as behind until its record has this serial.
    pub(crate) fn expect(&self, serial: u64) {
        self.highest_serial.fetch_max(serial, Ordering::Relaxed);
    }

    /// Returns true if the metadata has been compared with the storage since the start.
    pub(crate) fn is_checked(&self) -> bool {
        self.is_checked.load(Ordering::Acquire)
    }

    pub(crate) fn set_checked(&self) {
        self.is_checked.store(true, Ordering::Release);
    }

    /// `highest` is from before the record was read, because another request may have seen a later record since.
    fn judge(&self, highest: u64, record: Option<Stored<WatermarkRecord>>) -> Standing {
        let (serial, gap) = record.map_or((0, None), |record| (record.value.watermark.serial, record.value.gap));
        if serial > highest {
            self.expect(serial);
        }
        match gap {
            _ if serial < highest => Standing::Behind,
            Some(gap) if gap.is_recovered => Standing::Closed(gap),
            Some(_) => Standing::Behind,
            None => Standing::Open,
        }
    }
}

impl WatermarkRecord {
    /// Closes the site. If it is closed already, the gap covers both periods.
    pub(crate) fn close(&mut self, gap: Gap) {
        let former = self.gap.unwrap_or(gap);
        self.gap = Some(Gap {
            from: gap.from.min(former.from),
            doubted_revision: gap.doubted_revision.max(former.doubted_revision),
            ..gap
        });
    }
}

impl Standing {
    /// The error for those who do not get in.
    pub(crate) fn refusal(self) -> ApiError {
        let unavailable = |detail| ApiError::new(ProblemType::Unavailable, detail);
        match self {
            Self::Closed(_) => {
                let detail = "This site is closed after a restore. An administrator has to sign in with a password, and open it.";
                unavailable(detail).with_code(ProblemCode::SiteClosed).with_retry_after_seconds(CLOSED_RETRY_SECONDS)
            }
            Self::Unchecked => unavailable("The storage does not answer yet. Try again in a while."),
            Self::Behind | Self::Open => unavailable("This server is catching up. Try again in a moment."),
        }
    }
}

pub(crate) async fn read(store: &Store) -> Result<Option<Stored<WatermarkRecord>>, StoreError> {
    store.get_often(&KEY).await
}

pub(crate) async fn needs_recovery(store: &Store) -> Result<bool, StoreError> {
    Ok(read(store).await?.and_then(|record| record.value.gap).is_some_and(|gap| !gap.is_recovered))
}

/// Commits the record after `edit`, with the next watermark.
pub(crate) async fn raise(
    store: &Store,
    journal: &dyn Journal,
    edit: impl Fn(&mut WatermarkRecord),
) -> Result<(), JournalError> {
    decide(journal, || async {
        let stored = read(store).await.map_err(JournalError::Unavailable)?;
        let mut record = next(store, stored.as_ref()).await.map_err(JournalError::Unavailable)?;
        edit(&mut record);
        Ok(((), Some(Change::new().put(KEY.clone(), Expect::unchanged(stored.as_ref()), &record)?)))
    })
    .await
}

/// The record that follows the stored one. Without one, a new history begins.
pub(crate) async fn next(
    store: &Store,
    stored: Option<&Stored<WatermarkRecord>>,
) -> Result<WatermarkRecord, StoreError> {
    let former = stored.map(|stored| &stored.value);
    let watermark = Watermark {
        history: former.map_or_else(Uuid::new_v4, |former| former.watermark.history),
        serial: former.map_or(0, |former| former.watermark.serial) + 1,
        changed_at: store.now(),
        admin_tokens: admin_tokens_digest(store).await?,
    };
    Ok(WatermarkRecord {
        v: 1,
        watermark,
        gap: former.and_then(|former| former.gap),
        predecessor: former.and_then(|former| former.predecessor),
        rest: former.map_or_default(|former| former.rest.clone()),
    })
}
