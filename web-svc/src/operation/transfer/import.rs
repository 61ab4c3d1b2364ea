//! Checks every record before it writes the first one, lets the storage nodes join, then writes the records.
//!
//! Each batch includes the progress of the import. Jobs come after their videos, because jobs without a video are
//! deleted.

use jiff::Timestamp;
use serde_json::{
    Value, json,
    value::{RawValue, to_raw_value},
};
use triton_accounts::{demanded_roles, records::UserRecord};
use triton_api::{
    NodeUrl, RecordKind,
    metadata::{MetadataImport, MetadataRecord},
    record_kind::Exported,
    rest::feature::Feature,
};
use triton_cluster::Cluster;
use triton_media::Plan;
use triton_metadata::{
    journal::{Change, Expect, JournalError, decide},
    store::{Store, StoreError, check_record},
};
use triton_records::{Assignments, CollectionRecord, Deflated, HistoryRecord, JobRecord, RecordKey, VideoRecord};

use super::{batch::Batch, error::ImportError, import_progress::Progress, record_limits, spool::Spool};
use crate::{
    base::watermark::{self, Gap},
    library::{collections::deletion_day, videos::watch_positions},
    operation::{Operations, closing},
};

/// Imports a checked file. The nodes of its layout join unless `nodes` is `None`; `nodes` contains new addresses of
/// some.
pub(super) async fn import(
    app: &Operations,
    cluster: &Cluster,
    spool: &mut Spool,
    nodes: Option<&[NodeUrl]>,
) -> Result<MetadataImport, ImportError> {
    let progress = Progress::find(&app.store, &spool.trailer.blake3).await?;
    // An interrupted import may have brought the unfinished run itself.
    let is_year_ending = app.accounts.last_year_end().await?.is_some_and(|run| run.value.next_step().is_some());
    if is_year_ending && progress.records_done() == 0 {
        return Err(ImportError::YearEnding);
    }
    let Content { has_people, features } = check_records(&app.store, spool, progress.records_done()).await?;
    for feature in features {
        app.membership.require(feature)?;
    }
    let nodes_added = match nodes {
        Some(nodes) => cluster.adopt_nodes(&spool.header.layout, nodes).await?,
        None => 0,
    };
    let gap = closing::gap_of_export(app, cluster, &spool.header).await?;
    if let Some(gap) = gap {
        watermark::raise(&app.store, &*app.journal, |record| record.close(gap)).await?;
    }
    let importer = Importer { app, progress, batch: Batch::default(), imported: 0, skipped: 0 };
    let written = importer.all(spool).await?;
    // Only now, because the import of a laptop without accounts needs the rights of its user until the end.
    if has_people && let Some(protection) = app.accounts.protection().await? {
        app.journal.commit(protection).await?;
    }
    // The recovery needs all records, and restarts the service.
    if let Some(gap) = gap {
        watermark::raise(&app.store, &*app.journal, |record| record.close(Gap { is_recovered: false, ..gap })).await?;
    }
    let MetadataImport { imported, skipped, .. } = written;
    tracing::info!(imported, skipped, nodes_added, "metadata was imported");
    Ok(MetadataImport { nodes_added, ..written })
}

/// Facts about the records of a file.
#[derive(Default)]
struct Content {
    has_people: bool,
    /// The features that the records need.
    features: Vec<Feature>,
}

/// Checks that every record can be written. The first `done` records were already imported.
async fn check_records(store: &Store, spool: &mut Spool, done: u64) -> Result<Content, ImportError> {
    let mut first = None;
    let (mut more, mut content) = (0, Content::default());
    let mut records = spool.records().await?;
    while let Some(record) = records.next().await? {
        content.has_people |= is_of_people(&record.key);
        let feature = feature_of(&record).filter(|feature| !content.features.contains(feature));
        content.features.extend(feature);
        if records.records() <= done {
            continue;
        }
        let key = RecordKey::from_stored(record.key.clone());
        check_value(&key, &record.value)?;
        if record_limits::deletes_visible_content(store, &key, record.value.get()).await? {
            return Err(ImportError::Impossible { key, reason: "it deletes parts of a video that is here" });
        }
        match find(store, &key, &record.value).await? {
            Presence::Absent | Presence::Same => {}
            Presence::Other if is_of_people(&record.key) => return Err(ImportError::PersonExists),
            Presence::Other if first.is_none() => first = Some(record.key),
            Presence::Other => more += 1,
        }
    }
    first.map_or(Ok(content), |key| Err(ImportError::Differs { key, more }))
}

/// Checks that this version can read a record, and that it is within the limits.
pub(crate) fn check_value(key: &RecordKey, value: &RawValue) -> Result<(), ImportError> {
    check_record(key, value.get()).map_err(|error| not_understood(key.clone(), &error))?;
    record_limits::check(key, value.get()).map_err(|reason| ImportError::Impossible { key: key.clone(), reason })
}

fn is_of_people(key: &str) -> bool {
    RecordKind::of(key).exported() == Exported::WithPeople
}

/// Returns true for a stream, and for a video that still has the state of its broadcast.
fn is_of_streaming(record: &MetadataRecord) -> bool {
    let has_broadcast =
        || serde_json::from_str::<Value>(record.value.get()).is_ok_and(|video| !video["broadcast"].is_null());
    let kind = RecordKind::of(&record.key);
    kind == RecordKind::Stream || (kind == RecordKind::Video && has_broadcast())
}

fn is_of_comments(record: &MetadataRecord) -> bool {
    let allows = || serde_json::from_str::<Value>(record.value.get()).is_ok_and(|one| one["allow_comments"] == true);
    let kind = RecordKind::of(&record.key);
    kind == RecordKind::Comment || (matches!(kind, RecordKind::Video | RecordKind::Collection) && allows())
}

fn is_of_platforms(record: &MetadataRecord) -> bool {
    let has = |field: &str| serde_json::from_str(record.value.get()).is_ok_and(|value: Value| !value[field].is_null());
    match RecordKind::of(&record.key) {
        RecordKind::Lti | RecordKind::Grade => true,
        RecordKind::User => has("made_by") || has("courses"),
        RecordKind::Collection => has("course"),
        _ => false,
    }
}

fn feature_of_loans_and_ends(record: &MetadataRecord) -> Option<Feature> {
    match RecordKind::of(&record.key) {
        RecordKind::Collection => {
            let one: CollectionRecord = serde_json::from_str(record.value.get()).ok()?;
            (one.available_until.is_some() || one.is_archived || one.delete_on.is_some()).then_some(Feature::Ends)
        }
        RecordKind::Video => {
            let video: VideoRecord = serde_json::from_str(record.value.get()).ok()?;
            video.available_until.map(|_| Feature::Ends).or(video.loans.first().map(|_| Feature::Loans))
        }
        _ => None,
    }
}

fn has_picked_loan(record: &MetadataRecord) -> bool {
    let has_one = |video: VideoRecord| video.loans.iter().any(|loan| loan.needs_launch);
    RecordKind::of(&record.key) == RecordKind::Video && serde_json::from_str(record.value.get()).is_ok_and(has_one)
}

fn has_descriptions(record: &MetadataRecord) -> bool {
    let has_some = |video: VideoRecord| video.has_descriptions();
    RecordKind::of(&record.key) == RecordKind::Video && serde_json::from_str(record.value.get()).is_ok_and(has_some)
}

fn has_several_editions(record: &MetadataRecord) -> bool {
    let has_some = |video: VideoRecord| video.has_several_editions();
    RecordKind::of(&record.key) == RecordKind::Video && serde_json::from_str(record.value.get()).is_ok_and(has_some)
}

fn is_early_job(record: &MetadataRecord) -> bool {
    let is_early = |job: JobRecord| job.kind.early_piece().is_some();
    RecordKind::of(&record.key) == RecordKind::Job && serde_json::from_str(record.value.get()).is_ok_and(is_early)
}

fn is_tuned_plan(record: &MetadataRecord) -> bool {
    let is_tuned =
        |Deflated::<Plan>(plan)| plan.tuning.is_some() || plan.info.audio.iter().any(|track| track.mending.is_some());
    RecordKind::of(&record.key) == RecordKind::Plan && serde_json::from_str(record.value.get()).is_ok_and(is_tuned)
}

fn is_of_cheap_upload(record: &MetadataRecord) -> bool {
    let is_new = |Deflated::<Plan>(plan)| plan.copy.is_some() || plan.is_deferred;
    RecordKind::of(&record.key) == RecordKind::Plan && serde_json::from_str(record.value.get()).is_ok_and(is_new)
}

fn is_of_assignments(record: &MetadataRecord) -> bool {
    let has_many = |collection: CollectionRecord| collection.hand_in_links.len() > Assignments::FORMER_MAX;
    let kind = RecordKind::of(&record.key);
    kind == RecordKind::Instructions
        || (kind == RecordKind::Collection && serde_json::from_str(record.value.get()).is_ok_and(has_many))
}

/// The newest feature that a record needs.
pub(crate) fn feature_of(record: &MetadataRecord) -> Option<Feature> {
    if has_picked_loan(record) {
        return Some(Feature::PickedLoans);
    }
    if matches!(RecordKind::of(&record.key), RecordKind::Like | RecordKind::Report | RecordKind::AccountRequest) {
        return Some(Feature::TakingPart);
    }
    if RecordKind::of(&record.key) == RecordKind::Channel {
        return Some(Feature::Channels);
    }
    if is_of_cheap_upload(record) {
        return Some(Feature::CheapUploads);
    }
    if has_several_editions(record) {
        return Some(Feature::WatchAgain);
    }
    if is_of_assignments(record) {
        return Some(Feature::Assignments);
    }
    if is_tuned_plan(record) {
        return Some(Feature::TunedEncoding);
    }
    if has_descriptions(record) {
        return Some(Feature::Descriptions);
    }
    if is_early_job(record) {
        return Some(Feature::EarlyRenditions);
    }
    if is_of_platforms(record) {
        return Some(Feature::Lti);
    }
    if is_of_comments(record) {
        return Some(Feature::Comments);
    }
    if let Some(feature) = feature_of_loans_and_ends(record) {
        return Some(feature);
    }
    if is_of_streaming(record) {
        return Some(Feature::Live);
    }
    if RecordKind::of(&record.key) == RecordKind::Webhook {
        return Some(Feature::Outbox);
    }
    if RecordKind::of(&record.key) == RecordKind::YearEnd {
        return Some(Feature::YearEnd);
    }
    if is_of_people(&record.key) {
        let user = serde_json::from_str::<UserRecord>(record.value.get());
        if user.as_ref().is_ok_and(|user| !user.leads.is_empty()) {
            return Some(Feature::GroupLeaders);
        }
        let has_second_factor = user.is_ok_and(|user| user.has_second_factor());
        return Some(if has_second_factor { Feature::SecondFactor } else { Feature::Accounts });
    }
    if matches!(RecordKind::of(&record.key), RecordKind::Renditions | RecordKind::History) {
        return Some(Feature::PackedRecords);
    }
    if RecordKind::of(&record.key) == RecordKind::Collection {
        let collection: CollectionRecord = serde_json::from_str(record.value.get()).ok()?;
        if collection.hand_in_links.iter().any(|link| link.downloads_off) {
            return Some(Feature::HandInDownloads);
        }
        return collection.attendance_since.map(|_| Feature::Attendance);
    }
    if record.key == RecordKey::site_settings().as_str() {
        let settings: Value = serde_json::from_str(record.value.get()).ok()?;
        if !demanded_roles(&settings["second_factor_roles"]).is_empty() {
            return Some(Feature::SecondFactor);
        }
        let audience = settings.get("default_visibility").filter(|audience| !audience.is_null())?;
        return (audience != "public").then_some(Feature::DefaultAudience);
    }
    let video: VideoRecord =
        record.key.strip_prefix("video/").and_then(|_| serde_json::from_str(record.value.get()).ok())?;
    if video.slides.is_some() {
        return Some(Feature::Slides);
    }
    if video.is_draft() {
        return Some(Feature::Drafts);
    }
    if video.needs_review {
        return Some(Feature::Reviews);
    }
    if video.is_edited() || video.replaces.is_some() {
        return Some(Feature::EditedVideos);
    }
    if video.withheld_until().is_some() {
        return Some(Feature::WithheldVideos);
    }
    if video.downloads_off {
        return Some(Feature::DownloadSwitch);
    }
    video.visibility.is_restricted().then_some(Feature::Accounts)
}

fn not_understood(key: RecordKey, error: &StoreError) -> ImportError {
    let reason = std::error::Error::source(error).map_or_else(|| error.to_string(), ToString::to_string);
    ImportError::NotUnderstood { key, reason }
}

enum Presence {
    Absent,
    Same,
    Other,
}

async fn find(store: &Store, key: &RecordKey, value: &RawValue) -> Result<Presence, ImportError> {
    let Some(mut existing) = store.get::<Value>(key).await? else {
        if let (RecordKind::Track, Some((id, generation))) = (key.kind(), key.generation())
            && store.get::<Value>(&RecordKey::renditions(id, generation)).await?.is_some()
        {
            // It was packed after an earlier import.
            return Ok(Presence::Same);
        }
        return Ok(Presence::Absent);
    };
    let is_of_viewers = matches!(
        key.kind(),
        RecordKind::Position | RecordKind::History | RecordKind::Statistics | RecordKind::Attendance
    );
    if is_of_viewers || matches!(key.kind(), RecordKind::Site | RecordKind::Group | RecordKind::YearEnd) {
        // Both installations can have these. The one that is here must not stop the import.
        return Ok(Presence::Same);
    }
    if key.kind() == RecordKind::Collection
        && serde_json::from_str(value.get()).is_ok_and(|imported| deletion_day::is_due(&imported, store.now()))
        && let Some(fields) = existing.value.as_object_mut()
    {
        // An earlier import has added this field.
        fields.remove("deletion_waits");
    }
    // Compares the values, because neither the order of fields nor compression matters.
    let (here, imported) = (serde_json::from_value(existing.value), serde_json::from_str(value.get()));
    let same =
        matches!((here, imported), (Ok(Deflated::<Value>(here)), Ok(Deflated::<Value>(imported))) if here == imported);
    Ok(if same { Presence::Same } else { Presence::Other })
}

/// Lets a day of deletion that has passed wait for a confirmation. Other collections of this installation keep their days.
fn with_deletion_held(record: MetadataRecord, now: Timestamp) -> MetadataRecord {
    let held = || {
        let collection: CollectionRecord = serde_json::from_str(record.value.get()).ok()?;
        let mut fields: Value = serde_json::from_str(record.value.get()).ok()?;
        fields.as_object_mut()?.insert("deletion_waits".to_owned(), true.into());
        to_raw_value(&fields).ok().filter(|_| deletion_day::is_due(&collection, now))
    };
    let value = (RecordKind::of(&record.key) == RecordKind::Collection).then(held).flatten();
    MetadataRecord { key: record.key, value: value.unwrap_or(record.value) }
}

/// Adds imported watch positions to the history that the person already has here.
async fn merge_history(app: &Operations, key: &RecordKey, value: &RawValue) -> Result<(), JournalError> {
    let Ok(imported) = serde_json::from_str::<HistoryRecord>(value.get()) else { return Ok(()) };
    decide(&*app.journal, || async {
        let merged = watch_positions::with_added(&app.store, Change::new(), key.clone(), imported.positions.clone());
        match merged.await {
            Err(JournalError::Unavailable(StoreError::Decode { .. })) => Ok(((), None)),
            merged => Ok(((), Some(merged?))),
        }
    })
    .await
}

/// The settings that are here stay, but imported people must not lose the demand for a second factor.
async fn merge_demanded_roles(app: &Operations, imported: &RawValue) -> Result<(), JournalError> {
    const FIELD: &str = "second_factor_roles";
    let imported = demanded_roles(&serde_json::from_str::<Value>(imported.get()).unwrap_or_default()[FIELD]);
    decide(&*app.journal, || async {
        let stored = app.store.get::<Value>(&RecordKey::site_settings()).await.map_err(JournalError::Unavailable)?;
        let Some(mut here) = stored.filter(|here| here.value.is_object()) else { return Ok(((), None)) };
        let mut roles = demanded_roles(&here.value[FIELD]);
        if imported.iter().all(|role| roles.contains(role)) {
            return Ok(((), None));
        }
        roles.extend(&imported);
        here.value[FIELD] = json!(roles);
        Ok(((), Some(Change::new().put(RecordKey::site_settings(), Expect::At(here.revision), &here.value)?)))
    })
    .await
}

struct Importer<'a> {
    app: &'a Operations,
    progress: Progress,
    batch: Batch,
    imported: u64,
    skipped: u64,
}

impl Importer<'_> {
    async fn all(mut self, spool: &mut Spool) -> Result<MetadataImport, ImportError> {
        let done = self.progress.records_done();
        let mut records = spool.records().await?;
        while let Some(record) = records.next().await? {
            let position = records.records();
            if position <= done {
                self.skipped += 1;
                continue;
            }
            let key = RecordKey::from_stored(record.key.clone());
            match find(&self.app.store, &key, &record.value).await? {
                Presence::Same => {
                    if key.kind() == RecordKind::History {
                        let merged = merge_history(self.app, &key, &record.value).await;
                        merged.map_err(|error| interrupted(error, self.imported))?;
                    }
                    if key == RecordKey::site_settings() {
                        let merged = merge_demanded_roles(self.app, &record.value).await;
                        merged.map_err(|error| interrupted(error, self.imported))?;
                    }
                    self.skipped += 1;
                }
                // If another writer created a different value since the check, the commit reports a conflict.
                Presence::Absent | Presence::Other => {
                    let record = with_deletion_held(record, self.app.now());
                    if !self.batch.fits(&record) {
                        self.flush(position - 1).await?;
                    }
                    self.batch.push(record);
                }
            }
        }
        let position = records.records();
        self.flush(position).await?;
        let (imported, skipped) = (self.imported, self.skipped);
        if let Some(end) = self.progress.end() {
            self.app.journal.commit(end).await.map_err(|error| interrupted(error, imported))?;
        }
        Ok(MetadataImport { imported, skipped, nodes_added: 0 })
    }

    /// Writes the collected records. After that, all records before `position` are imported.
    async fn flush(&mut self, position: u64) -> Result<(), ImportError> {
        let records = self.batch.take();
        if records.is_empty() {
            return Ok(());
        }
        let count = u64::try_from(records.len()).unwrap_or(u64::MAX);
        let mut change = Change::new();
        for MetadataRecord { key, value } in records {
            change = change.put_imported(RecordKey::from_stored(key), Expect::Absent, &value)?;
        }
        let change = self.progress.add_position(change, position, self.app.now())?;
        let committed = self.app.journal.commit(change).await;
        let revision = committed.map_err(|error| interrupted(error, self.imported))?;
        self.progress.set_revision(revision);
        self.imported += count;
        Ok(())
    }
}

pub fn interrupted(error: JournalError, imported: u64) -> ImportError {
    match error {
        JournalError::Conflict { key } if key == RecordKey::metadata_import() => ImportError::ImportRunning,
        JournalError::Conflict { key } => ImportError::ConcurrentChange { key },
        error if error.is_outage() || matches!(error, JournalError::Deposed) => {
            ImportError::Interrupted { imported, source: error }
        }
        error => ImportError::Journal(error),
    }
}
