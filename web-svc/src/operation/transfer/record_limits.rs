//! Limits for imported records. Real records stay far below them. They make sure that the work caused by any record
//! comes to an end.

use std::collections::HashSet;

use serde::de::DeserializeOwned;
use triton_accounts::records::UserRecord;
use triton_api::rest::taking_part::MESSAGE_CHARS_MAX;
use triton_api::{
    Generation, RecordKind, VideoId,
    rest::{
        channel::FOLLOWED_MAX,
        collection::{COLLECTION_VIDEOS_MAX, PINS_MAX},
        comment::{COMMENT_CHARS_MAX, MOMENT_MS_MAX},
        hand_in::{HAND_IN_LINKS_MAX, INSTRUCTIONS_CHARS_MAX},
        loan::LOANS_MAX,
        lti::COURSES_MAX,
        share::LINKS_MAX,
        stream::STREAM_LINKS_MAX,
        upload::CONCAT_UPLOADS_MAX,
    },
};
use triton_media::{EarlyPiece, Plan};
use triton_metadata::store::{Store, StoreError};
use triton_records::{
    BroadcastRecord, ChannelRecord, CollectionRecord, CommentRecord, Deflated, EntriesRecord, InstructionsRecord,
    JobRecord, RENDITIONS_MAX, RecordKey, RenditionsRecord, ReportRecord, StreamRecord, TrackRecord, TrashRecord,
    UploadRecord, VideoRecord,
};

use crate::{
    base::events::subscriptions::WebhooksRecord,
    library::{collections::deletion_day, site::front_page::FrontPageRecord},
    teaching::statistics::{Counters, attendance::AttendanceRecord},
};

/// The maximum number of parts of an original: 8 TB.
const PARTS_MAX: u64 = 1_000_000;
/// The maximum number of blobs that one record can delete. Ten million frames in all renditions have about two million
/// segments.
const BLOBS_MAX: u64 = 4_000_000;
/// The highest number of a generation. A restore skips many numbers, and later ones must not overflow.
const GENERATIONS_MAX: u32 = 3_000_000_000;
/// The same for an unfinished upload, whose end visits all its generations.
const UPLOAD_GENERATIONS_MAX: u32 = 100_001;
/// The maximum number of attempts to send the end of one upload. The blobs of all attempts are deleted.
const TAILS_MAX: usize = 100_000;

/// Checks that a record matches its key, and that its numbers are within the limits.
///
/// A record in an unknown format causes no work, so it passes.
pub(super) fn check(key: &RecordKey, json: &str) -> Result<(), &'static str> {
    use RecordKind as Kind;
    match key.kind() {
        Kind::Video => read(json, |video: VideoRecord| check_video(key, &video)),
        Kind::Collection => read(json, |collection: CollectionRecord| {
            check_key(key, &RecordKey::collection(collection.id))?;
            at_most(collection.links.len(), LINKS_MAX)?;
            collection.delete_on.map_or(Ok(()), |day| at_most(day.year(), deletion_day::YEAR_MAX))?;
            at_most(collection.hand_in_links.len(), HAND_IN_LINKS_MAX)
        }),
        Kind::Instructions => {
            read(json, |one: InstructionsRecord| at_most(one.text.chars().count(), INSTRUCTIONS_CHARS_MAX))
        }
        Kind::Stream => read(json, |stream: StreamRecord| {
            check_key(key, &RecordKey::stream(stream.id))?;
            at_most(stream.links.len(), STREAM_LINKS_MAX)
        }),
        Kind::Entries | Kind::Saved => read(json, |entries: EntriesRecord| {
            at_most(entries.order.len().max(entries.shortcuts.len()), 2 * COLLECTION_VIDEOS_MAX)?;
            at_most(entries.follows.len(), FOLLOWED_MAX)?;
            at_most(entries.pinned.len(), PINS_MAX)
        }),
        Kind::Channel => read(json, |channel: ChannelRecord| check_key(key, &RecordKey::channel(channel.owner))),
        Kind::Site if *key == RecordKey::front_page() => {
            read(json, |page: FrontPageRecord| page.is_within_limits().then_some(()).ok_or(TOO_LARGE))
        }
        Kind::User => read(json, |user: UserRecord| {
            check_key(key, &RecordKey::user(user.id))?;
            at_most(user.courses.len(), COURSES_MAX)
        }),
        Kind::Job => read(json, |job: JobRecord| {
            let JobRecord { video_id, generation, kind, .. } = job;
            check_key(key, &RecordKey::job(video_id, generation, &kind.to_string()))?;
            at_most(kind.early_piece().map_or(0, |piece| piece.count), EarlyPiece::COUNT_MAX)?;
            check_generation(generation)
        }),
        Kind::Plan => read(json, |Deflated::<Plan>(plan)| check_plan(&plan)),
        Kind::Track => read(json, |track: TrackRecord| check_track(&track)),
        Kind::Renditions => read(json, |Deflated(renditions)| check_renditions(&renditions)),
        Kind::Statistics => {
            read(json, |Deflated::<Counters>(all)| all.is_within_limits().then_some(()).ok_or(TOO_LARGE))
        }
        Kind::Attendance => read(json, |one: AttendanceRecord| one.is_within_limits().then_some(()).ok_or(TOO_LARGE)),
        Kind::Webhook => read(json, |all: WebhooksRecord| all.is_within_limits().then_some(()).ok_or(TOO_LARGE)),
        Kind::Comment => read(json, |comment: CommentRecord| {
            at_most(comment.text.chars().count(), COMMENT_CHARS_MAX)?;
            at_most(comment.at_ms.max(comment.live_at_ms).unwrap_or(0), 2 * MOMENT_MS_MAX)
        }),
        Kind::Report => read(json, |report: ReportRecord| at_most(report.message.chars().count(), MESSAGE_CHARS_MAX)),
        Kind::Upload => read(json, |upload: UploadRecord| check_upload(key, &upload)),
        Kind::Trash => read(json, |trash: TrashRecord| {
            let is_own = key.as_str().starts_with(&RecordKey::trash_prefix(trash.video_id));
            if is_own { check_trash(&trash) } else { Err(KEY_MISMATCH) }
        }),
        Kind::Link
        | Kind::UserName
        | Kind::Handle
        | Kind::Like
        | Kind::AccountRequest
        | Kind::Identity
        | Kind::Group
        | Kind::YearEnd
        | Kind::Notice
        | Kind::Outbox
        | Kind::Lti
        | Kind::Launch
        | Kind::Grade
        | Kind::Position
        | Kind::History
        | Kind::Invitation
        | Kind::Token
        | Kind::Session
        | Kind::Signature
        | Kind::WrongPasswords
        | Kind::Activity
        | Kind::Access
        | Kind::Site
        | Kind::Cluster
        | Kind::Worker
        | Kind::BackupFile
        | Kind::BackupTask
        | Kind::Unknown => Ok(()),
    }
}

/// Returns true if a trash record would delete parts of a video that is here: its original, its captions, its poster,
/// or what plays.
pub(super) async fn deletes_visible_content(store: &Store, key: &RecordKey, json: &str) -> Result<bool, StoreError> {
    if key.kind() != RecordKind::Trash {
        return Ok(false);
    }
    let Ok(trash) = serde_json::from_str::<TrashRecord>(json) else { return Ok(false) };
    let Some(video) = store.video(trash.video_id).await?.map(|video| video.value) else {
        return Ok(trash.parts > 0 && store.keeps_replacement(trash.video_id).await?);
    };
    let owned = video.blobs();
    Ok(trash.sets().any(|set| owned.contains(&set)))
}

const KEY_MISMATCH: &str = "its content does not match its key";
const TOO_LARGE: &str = "it contains a number that is too large";

fn read<T: DeserializeOwned>(
    json: &str,
    check: impl FnOnce(T) -> Result<(), &'static str>,
) -> Result<(), &'static str> {
    serde_json::from_str(json).map_or(Ok(()), check)
}

fn check_key(key: &RecordKey, expected: &RecordKey) -> Result<(), &'static str> {
    if key == expected { Ok(()) } else { Err(KEY_MISMATCH) }
}

fn at_most<T: PartialOrd + Copy>(value: T, max: T) -> Result<(), &'static str> {
    if value <= max { Ok(()) } else { Err(TOO_LARGE) }
}

fn check_generation(generation: Generation) -> Result<(), &'static str> {
    at_most(generation.get(), GENERATIONS_MAX)
}

fn check_video(key: &RecordKey, video: &VideoRecord) -> Result<(), &'static str> {
    check_key(key, &RecordKey::video(video.id))?;
    check_generation(video.generation)?;
    video.last_generation.map_or(Ok(()), check_generation)?;
    if video.check_received().is_err() {
        at_most(video.next_generation().get(), UPLOAD_GENERATIONS_MAX)?;
    }
    at_most(video.loans.len(), LOANS_MAX)?;
    if video.loans.iter().map(|loan| loan.collection).collect::<HashSet<_>>().len() < video.loans.len() {
        return Err("it is lent twice to the same collection");
    }
    video.broadcast.iter().try_for_each(check_broadcast)?;
    video.files().try_for_each(|original| at_most(original.parts(), PARTS_MAX))
}

fn check_broadcast(broadcast: &BroadcastRecord) -> Result<(), &'static str> {
    at_most(broadcast.run(), BroadcastRecord::RUNS_MAX)?;
    at_most(broadcast.format.as_ref().map_or(0, |format| format.rungs.len()), RENDITIONS_MAX as usize)?;
    let marks = || broadcast.runs.iter().chain(&broadcast.stop);
    marks().try_for_each(|mark| at_most(u64::from(mark.slices.max(mark.segments)), PARTS_MAX / 2))
}

/// Also checks the trash record that a deletion of the video would create from the plan.
fn check_plan(plan: &Plan) -> Result<(), &'static str> {
    let chunks = &plan.grid.chunks;
    let segments: u64 = chunks.iter().map(|chunk| chunk.segments.len() as u64).sum();
    let last = chunks.last().map_or(0, |chunk| u64::from(chunk.first_segment));
    at_most(last.max(segments), BLOBS_MAX)?;
    if chunks.iter().any(|chunk| chunk.segments.contains(&0)) {
        return Err("it contains a segment without frames");
    }
    check_trash(&TrashRecord::of_plan(VideoId::generate(), Generation::new(1), plan, jiff::Timestamp::UNIX_EPOCH))
}

fn check_track(track: &TrackRecord) -> Result<(), &'static str> {
    check_sum(track.segments.iter().map(|(_, bytes)| *bytes))?;
    check_durations(track.segments.iter().map(|(ticks, _)| *ticks), track.timescale)
}

fn check_renditions(renditions: &RenditionsRecord) -> Result<(), &'static str> {
    at_most(renditions.tracks.len(), RENDITIONS_MAX as usize)?;
    renditions.tracks.iter().try_for_each(|track| {
        // It becomes a part of a path in backups.
        if track.sizes_hash.len() != 8 || !track.sizes_hash.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err("it contains an invalid hash");
        }
        at_most(track.durations.len() as u64, BLOBS_MAX)?;
        check_sum([track.len_bytes, track.segment_bytes_max])?;
        check_sum([track.bandwidth.average_bps, track.bandwidth.peak_bps])?;
        check_durations(track.durations.iter().copied(), track.timescale)
    })
}

fn check_durations(ticks: impl Iterator<Item = u64>, timescale: u32) -> Result<(), &'static str> {
    check_sum(ticks)?;
    if timescale == 0 { Err("its timescale is zero") } else { Ok(()) }
}

/// Manifests convert such sums to milliseconds and bits, which must not overflow.
fn check_sum(numbers: impl IntoIterator<Item = u64>) -> Result<(), &'static str> {
    at_most(numbers.into_iter().try_fold(0, u64::checked_add).ok_or(TOO_LARGE)?, u64::MAX / 1_000_000)
}

fn check_upload(key: &RecordKey, upload: &UploadRecord) -> Result<(), &'static str> {
    check_key(key, &RecordKey::upload(upload.id))?;
    at_most(upload.parts(), PARTS_MAX)?;
    at_most(upload.offset_bytes, upload.len_bytes)?;
    at_most(upload.tails.len(), TAILS_MAX)?;
    at_most(upload.pieces.len(), CONCAT_UPLOADS_MAX)
}

fn check_trash(trash: &TrashRecord) -> Result<(), &'static str> {
    check_generation(trash.generation)?;
    at_most(trash.parts, PARTS_MAX)?;
    trash.broadcast.iter().try_for_each(check_broadcast)?;
    let segments = (u64::from(trash.segments) + 1).saturating_mul(trash.renditions.len() as u64);
    let early = trash.early.iter().flat_map(|early| &early.pieces).map(|piece| u64::from(piece.count) + 1);
    at_most(early.sum::<u64>(), BLOBS_MAX)?;
    at_most(segments, BLOBS_MAX)
}
