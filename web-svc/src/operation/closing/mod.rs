//! Closes the site when its metadata has gone back in time, because access that was withdrawn since would work again.

pub(crate) mod closed_site;
pub(crate) mod watermark_keeper;

use jiff::{SignedDuration, Timestamp};
use serde::de::IgnoredAny;
use triton_api::{ProblemType, metadata::MetadataHeader, rest::storage::Watermark};
use triton_cluster::{Cluster, watermarks::StoredWatermark};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, decide},
    store::{Store, StoreError, Stored},
};
use triton_records::WorkKind;

use crate::base::{
    Base,
    watermark::{self, Gap, Gate, Standing, WatermarkRecord},
};

/// A watermark follows its change within this time.
const WATERMARK_DELAY_MAX: SignedDuration = SignedDuration::from_secs(5);

/// The latest of these watermarks that belongs to the record. A record from before the first one fits any history.
fn newest(record: Option<&Stored<WatermarkRecord>>, found: &[Watermark]) -> Option<Watermark> {
    let history = record.map(|record| record.value.watermark.history);
    let own = found.iter().filter(|one| history.is_none_or(|history| history == one.history));
    own.max_by_key(|one| one.serial).copied()
}

/// Returns true if the metadata is in use, but the storage has only the watermarks of an installation that has taken it over.
pub(crate) async fn is_replaced(store: &Store, found: &[Watermark]) -> Result<bool, StoreError> {
    let record = watermark::read(store).await?;
    Ok(!found.is_empty() && newest(record.as_ref(), found).is_none() && !is_unused(store).await?)
}

/// Makes the first comparison of a process, and returns true if it has closed the site. The gate stays unchecked until the
/// storage of this installation answers.
///
/// Without etcd, a local copy that is behind the storage cannot be told from a restore. The gate then waits until it has caught up.
pub(crate) async fn check(
    store: &Store,
    journal: &dyn Journal,
    gate: &Gate,
    places: &[StoredWatermark],
) -> Result<bool, JournalError> {
    let found = watermarks_of(places);
    if places.is_empty() || is_replaced(store, &found).await.map_err(JournalError::Unavailable)? {
        return Ok(false);
    }
    let is_closed = match close_if_older(store, journal, &found, false).await {
        Err(JournalError::Unreachable(_) | JournalError::Lagging { .. } | JournalError::Conflict { .. }) => {
            let record = watermark::read(store).await.map_err(JournalError::Unavailable)?;
            gate.expect(newest(record.as_ref(), &found).map_or(0, |newest| newest.serial));
            false
        }
        closed => closed?,
    };
    gate.set_checked();
    Ok(is_closed)
}

pub(crate) fn watermarks_of(places: &[StoredWatermark]) -> Vec<Watermark> {
    places.iter().filter_map(|place| place.watermark).collect()
}

/// Closes the site if the storage has a later watermark than the metadata, and returns true then. With `is_copy`, the caller
/// knows that the metadata was restored, and it continues the history of the storage.
pub(crate) async fn close_if_older(
    store: &Store,
    journal: &dyn Journal,
    found: &[Watermark],
    is_copy: bool,
) -> Result<bool, JournalError> {
    decide(journal, || async {
        let stored = watermark::read(store).await.map_err(JournalError::Unavailable)?;
        let closed = closed_record(store, stored.as_ref(), found, is_copy).await.map_err(JournalError::Unavailable)?;
        let Some(closed) = closed else { return Ok((false, None)) };
        Ok((true, Some(Change::new().put(watermark::KEY.clone(), Expect::unchanged(stored.as_ref()), &closed)?)))
    })
    .await
}

async fn closed_record(
    store: &Store,
    stored: Option<&Stored<WatermarkRecord>>,
    found: &[Watermark],
    is_copy: bool,
) -> Result<Option<WatermarkRecord>, StoreError> {
    let own = stored.map(|stored| stored.value.watermark);
    let newest = newest(stored, found).or_else(|| newest(None, found).filter(|_| is_copy));
    let is_older = newest.is_some_and(|newest| own.is_none_or(|own| !own.has_reached(&newest)));
    // New metadata may take over a storage, in order to import the records that belong to it.
    if !is_copy && (!is_older || (own.is_none() && is_unused(store).await?)) {
        return Ok(None);
    }
    let mut record = watermark::next(store, stored).await?;
    let has_same_tokens = newest.is_some_and(|newest| newest.admin_tokens == record.watermark.admin_tokens);
    record.close(Gap {
        from: own.map(|own| own.changed_at),
        until: newest.filter(|_| is_older).map(|newest| newest.changed_at),
        is_recovered: false,
        doubted_revision: if has_same_tokens { 0 } else { store.revision().await?.get() },
    });
    if let Some(newest) = newest.filter(|_| is_older) {
        record.watermark.history = newest.history;
        record.watermark.serial = record.watermark.serial.max(newest.serial + 1);
    }
    Ok(Some(record))
}

async fn is_unused(store: &Store) -> Result<bool, StoreError> {
    Ok(store.list::<IgnoredAny>("video/", 1).await?.is_empty()
        && store.list::<IgnoredAny>("user/", 1).await?.is_empty())
}

/// Closes the site for the records of a backup. They need no recovery, because the backup has their files.
pub(crate) async fn close_for_backup(app: &Base, taken_at: Timestamp, is_written: bool) -> Result<(), JournalError> {
    let revision = app.store.revision().await.map_err(JournalError::Unavailable)?;
    let doubted_revision = if is_written { revision.get() } else { u64::MAX };
    let gap = Gap { from: Some(taken_at), until: None, is_recovered: true, doubted_revision };
    watermark::raise(&app.store, &*app.journal, |record| record.gap = Some(gap)).await
}

/// Lets everybody in again.
pub(crate) async fn open(app: &Base) -> Result<(), ApiError> {
    let standing = app.gate.standing(&app.store).await?;
    if standing == Standing::Open {
        return Ok(());
    }
    let is_writing = app.store.unfinished(WorkKind::Restore).await?.is_some()
        || app.store.unfinished(WorkKind::Import).await?.is_some();
    if is_writing || !matches!(standing, Standing::Closed(_)) {
        let detail = "The records are not complete yet. Finish the restore or the import, then open the site.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let open = |record: &mut WatermarkRecord| {
        record.gap.take_if(|gap| standing == Standing::Closed(*gap));
    };
    Ok(watermark::raise(&app.store, &*app.journal, open).await?)
}

/// The gap of an export whose installation has changed its metadata afterwards.
pub(crate) async fn gap_of_export(
    app: &Base,
    cluster: &Cluster,
    export: &MetadataHeader,
) -> Result<Option<Gap>, StoreError> {
    cluster.probe().await;
    let mut found = watermarks_of(&cluster.watermarks().await);
    let record = watermark::read(&app.store).await?.map(|record| record.value);
    found.extend(record.as_ref().and_then(|record| record.predecessor));
    // An installation may import its own export, to get some records back.
    let history = export.history.filter(|history| record.is_none_or(|record| record.watermark.history != *history));
    let changes = found.iter().filter(|one| Some(one.history) == history).map(|one| one.changed_at);
    let until = changes.max().filter(|at| *at > export.exported_at + WATERMARK_DELAY_MAX);
    Ok(until.map(|_| Gap { from: Some(export.exported_at), until, is_recovered: true, doubted_revision: 0 }))
}
