//! Converts records to API types.

use jiff::Timestamp;
use triton_api::rest::{
    editing::{FormerFile, VideoFiles},
    job::{Job, JobState},
    live::{Live, LiveCaptions},
    statistics,
    video::{Playback, Video, VideoState, route},
};
use triton_media_plan::{EarlyPiece, EarlyTrack, LiveFormat};

use super::{Ability, BroadcastRecord, JobKind, JobRecord, JobRules, Piece, VideoRecord};

/// Converts a video to its API type; `progress` is that of its current generation. The addresses of media begin with
/// `prefix`. The fields that depend on the caller are empty.
pub fn video(record: &VideoRecord, progress: f32, prefix: &str) -> Video {
    let playing = record.playing();
    let published = playing.as_ref();
    let at = |route: &str| format!("{prefix}{}", route.replace("{id}", &record.id.to_string()));
    Video {
        id: record.id,
        etag: None,
        title: record.title.clone(),
        description: record.description.clone(),
        state: record.state,
        playable: published.is_some(),
        missing_qualities: record.missing_qualities(),
        live: record
            .arriving()
            .filter(|one| !one.is_over())
            .map(|one| Live { started_at: one.started_at, stream: None }),
        progress: match record.state {
            VideoState::Ready => 1.0,
            VideoState::Uploading | VideoState::Failed | VideoState::Unknown => 0.0,
            VideoState::Queued | VideoState::Processing => progress,
        },
        ready_in_minutes: None,
        reason: record.reason.clone(),
        cause: record.cause,
        duration_ms: published.map(|p| p.duration_ms),
        width: published.map(|p| p.width),
        height: published.map(|p| p.height),
        renditions: published.map_or_default(|p| p.renditions.clone()),
        playback: published.map(|p| Playback {
            generation: Some(p.generation),
            dash: at(route::DASH),
            hls: at(route::HLS),
            media_url: None,
            poster: record.poster_path().map(|path| format!("{prefix}{path}")),
            poster_chosen: record.shown_poster().is_some(),
            storyboard: p.storyboard.then(|| at(route::STORYBOARD)),
            played: Some(at(statistics::route::PLAYED)),
            live_captions: live_captions(record, prefix),
        }),
        download: record.check_has_original().is_ok().then(|| format!("{prefix}{}", download_path(record))),
        download_choices: Vec::new(),
        offer_original: record.offers_original(),
        allow_download: !record.downloads_off,
        allow_comments: record.allow_comments,
        public_comments: record.public_comments,
        notices: Vec::new(),
        captions: record.shown_captions().iter().map(|caption| caption.view(record.id, prefix)).collect(),
        descriptions: record
            .text_tracks()
            .iter()
            .filter_map(|track| track.view_as_description(record.id, prefix))
            .collect(),
        transcription: record.transcription.as_ref().map(|one| one.view(published.map_or(0, |p| p.duration_ms))),
        slide_count: record.shown_slides().map(|deck| deck.count),
        slides_hidden: record.slides_hidden,
        old_id: None,
        chapters: record.shown_chapters(),
        cuts: record.cuts_view(false),
        files: None,
        visibility: record.visibility,
        owner: None,
        channel: None,
        shared_with: None,
        audience: None,
        can_manage: false,
        created_at: record.created_at,
        published_at: Some(record.published_at(None)),
        views: None,
        deleted_at: record.deleted_at,
        is_taken_down: record.is_taken_down,
        original_bytes: record.original.len_bytes,
        position_ms: None,
        collection: None,
        home: None,
        takes_attendance: false,
        loan: None,
        loans: Vec::new(),
        hidden_from_audience: false,
        attendance: None,
        tags: record.tags.clone(),
        recorded_at: record.recorded_at,
        available_from: record.available_from,
        available_until: record.available_until,
        hand_in: None,
        is_handed_in: record.hand_in.is_some(),
        speech_is_off: false,
        can_own: false,
        is_own: None,
        saved: None,
        duplicate_of: None,
    }
}

fn live_captions(record: &VideoRecord, prefix: &str) -> Option<LiveCaptions> {
    let broadcast = record.broadcast.as_ref().filter(|one| record.plays_broadcast() && one.has_captions())?;
    let folder = format!("{}{}/{}", route::MEDIA_PREFIX, record.id, BroadcastRecord::GENERATION);
    let segments = format!("{prefix}{folder}/{}/seg-{{number}}.vtt", LiveFormat::CAPTIONS);
    Some(LiveCaptions { segments, segment_seconds: broadcast.format.as_ref()?.seconds(1) })
}

/// The path of the file that viewers download.
pub fn download_path(record: &VideoRecord) -> String {
    let query = if record.timeline().is_cut() { "?cut=true" } else { "" };
    format!("{}{query}", route::DOWNLOAD.replace("{id}", &record.id.to_string()))
}

/// The files of a video, for the people who manage it.
pub fn files(record: &VideoRecord) -> VideoFiles {
    let former = record.former_files.iter().rev().map(|former| FormerFile {
        id: former.original.id(record.id),
        file_name: former.original.file_name.clone(),
        len_bytes: former.original.len_bytes,
        replaced_at: former.replaced_at,
    });
    VideoFiles {
        file_name: record.original.file_name.clone(),
        original: route::DOWNLOAD.replace("{id}", &record.id.to_string()),
        replacement: record.replacement.as_ref().map(|replacement| replacement.file_name.clone()),
        former: former.collect(),
        version: Some(record.file_number().version),
        watch_again: record.file_in_work().watch_again,
        has_attendance: false,
    }
}

/// The progress of a generation, from 0 to 1. It covers the work that the video needs to be ready.
#[expect(clippy::cast_precision_loss, reason = "a ratio for people")]
pub fn progress(jobs: &[JobRecord]) -> f32 {
    let required = || jobs.iter().filter(|job| job.kind.rules().is_needed);
    let total: u64 = required().map(|job| job.cost_frames).sum();
    let done: f32 = required()
        .map(|job| match job.state {
            JobState::Done => job.cost_frames as f32,
            JobState::Running => job.cost_frames as f32 * job.progress.clamp(0.0, 1.0),
            JobState::Waiting | JobState::Failed | JobState::Unknown => 0.0,
        })
        .sum();
    // The last percent is the publication. The sum of no jobs is a negative zero.
    (done / total.max(1) as f32).abs().min(0.99)
}

/// Describes what the processing of a video is waiting for; `None` if it is not waiting.
pub fn waiting_for(record: &VideoRecord, jobs: &[JobRecord], now: Timestamp) -> Option<String> {
    match record.state {
        VideoState::Uploading => Some("the rest of the upload".to_owned()),
        _ if record.is_on_air() => Some("the end of the broadcast".to_owned()),
        _ if record.arriving().is_some() => Some("the file of the broadcast".to_owned()),
        VideoState::Queued => Some("a free transcode slot".to_owned()),
        VideoState::Processing => {
            let required = || jobs.iter().filter(|job| job.kind.rules().is_needed);
            let waiting = || required().filter(|job| job.state == JobState::Waiting);
            let runs = required().any(|job| job.state == JobState::Running);
            (!runs).then(|| waiting().find_map(|job| waits_for(job, jobs, now))).flatten()
        }
        VideoState::Ready | VideoState::Failed | VideoState::Unknown => None,
    }
}

/// Converts a job to its API type; `siblings` are the jobs of the same generation.
pub fn job(record: &JobRecord, siblings: &[JobRecord], now: Timestamp) -> Job {
    Job {
        id: record.id(),
        video_id: record.video_id,
        video_title: None,
        kind: record.kind.label().to_owned(),
        subject: subject(record, siblings),
        state: record.state,
        attempt: u32::try_from(record.leases).unwrap_or(u32::MAX),
        attempts_max: JobRecord::FAILED_ATTEMPTS_MAX,
        progress: if record.state == JobState::Done { 1.0 } else { record.progress },
        worker: record.lease.as_ref().map(|lease| lease.worker.clone()),
        waits_for: waits_for(record, siblings, now),
        last_error: record.last_error.clone(),
        created_at: record.created_at,
    }
}

fn subject(record: &JobRecord, siblings: &[JobRecord]) -> String {
    let chunks = siblings.iter().filter(|job| matches!(job.kind, JobKind::Chunk { .. })).count();
    match record.kind {
        JobKind::Chunk { index } => format!("video, chunk {} of {chunks}", index + 1),
        JobKind::Extra { index } => format!("video in AV1, chunk {} of {chunks}", index + 1),
        JobKind::Deferred { index } => format!("further qualities, chunk {}", index + 1),
        JobKind::FinalizeDeferred => "publication of further qualities".to_owned(),
        JobKind::Audio { index } => format!("audio, track {}", index + 1),
        JobKind::Early(EarlyPiece { track: EarlyTrack::Video, first, .. }) => {
            format!("early video, from segment {first}")
        }
        JobKind::Early(EarlyPiece { track: EarlyTrack::Audio(position), first, .. }) => {
            format!("early audio, track {}, from segment {first}", position + 1)
        }
        JobKind::Poster => "poster and captions".to_owned(),
        JobKind::Finalize => "storyboard and publication".to_owned(),
        JobKind::FinalizeExtra => "publication of AV1".to_owned(),
        JobKind::Speech(Piece { start_ms, .. }) | JobKind::Slides(Piece { start_ms, .. }) => {
            format!("{}, from {}:{:02}", record.kind.label(), start_ms / 60_000, start_ms / 1000 % 60)
        }
    }
}

pub(crate) fn waits_for(record: &JobRecord, siblings: &[JobRecord], now: Timestamp) -> Option<String> {
    if record.state != JobState::Waiting {
        return None;
    }
    let rules = record.kind.rules();
    let open = siblings.iter().filter(|other| rules.waits_for(other.kind.rules()) && other.state != JobState::Done);
    let open = open.count();
    if open > 0 {
        return Some(format!("{open} other jobs of this video"));
    }
    if record.not_before > now {
        return Some(format!("another attempt at {}", record.not_before.strftime("%H:%M:%S UTC")));
    }
    let slot = match rules.ability {
        Some(Ability::Av1) => "a free transcode slot of a worker with libsvtav1, after all videos' H.264",
        Some(Ability::Speech) => "a worker with a speech model that has no video to encode",
        Some(Ability::Slides) => "a worker with tesseract that has nothing else to do",
        None if rules == JobRules::EARLY => "a free slot for early renditions",
        None => "a free transcode slot",
    };
    Some(slot.to_owned())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn job_record(kind: &str, state: &str, cost_frames: u64) -> JobRecord {
        let job = json!({"v": 1, "video_id": "AZkAAAAAcACAAAAAAAAAAQ", "generation": 1, "kind": {"name": kind, "index": 0},
            "priority": 0, "cost_frames": cost_frames, "state": state, "failures": 0, "leases": 0,
            "not_before": "2026-01-02T03:04:05Z", "progress": 0.0, "created_at": "2026-01-02T03:04:05Z"});
        serde_json::from_value(job).unwrap()
    }

    #[test]
    fn extra_set_does_not_affect_state_and_progress() {
        let video = json!({"v": 1, "id": "AZkAAAAAcACAAAAAAAAAAQ", "title": "t", "description": "", "visibility": "public",
            "state": "processing", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
            "original": {"len_bytes": 1, "file_name": "a.mp4"}});
        let video: VideoRecord = serde_json::from_value(video).unwrap();
        let jobs = |extra, chunk, finalize| {
            [
                job_record("extra", extra, 100),
                job_record("chunk", chunk, 50),
                job_record("finalize", finalize, 0),
                job_record("finalize-extra", "waiting", 0),
            ]
        };
        let slot = Some("a free transcode slot".to_owned());
        assert_eq!(waiting_for(&video, &jobs("running", "waiting", "waiting"), Timestamp::now()), slot);
        assert_eq!(waiting_for(&video, &jobs("waiting", "done", "waiting"), Timestamp::now()), slot);
        assert_eq!(waiting_for(&video, &jobs("waiting", "running", "waiting"), Timestamp::now()), None);
        assert!(progress(&jobs("waiting", "done", "waiting")) > 0.98);
        let waits_at = |jobs: &[JobRecord], index: usize| waits_for(&jobs[index], jobs, Timestamp::now());
        let before = |count: usize| Some(format!("{count} other jobs of this video"));
        assert_eq!(waits_at(&jobs("waiting", "running", "waiting"), 2), before(1));
        assert_eq!(waits_at(&jobs("waiting", "done", "waiting"), 2), slot);
        assert_eq!(waits_at(&jobs("waiting", "done", "waiting"), 3), before(2));
        assert_eq!(waits_at(&jobs("done", "done", "done"), 3), slot);
    }
}
