//! Reads the slides in one piece of a video.
//!
//! One commit adds them, deletes the job and creates the one for the next piece. So a crash or an upload costs at most the work
//! on one piece, however long the video is.

use std::ops::Range;

use triton_media::{
    INIT_FILE, PipelineError, VideoRendition, segment_file,
    slides::{Candidate, DECK_BYTES_MAX, Deck, Footage, PIECE_MS, next_piece_ms, stored_slides},
    speech::segments_of,
};
use triton_metadata::journal::{Change, Expect};
use triton_records::{DeckRecord, Event, JobKind, JobRecord, Piece, VideoRecord};

use super::{WorkError, lease::Leased};
use crate::{
    ingest::Ingest,
    library::{
        playback::presentation,
        videos::{lifecycle::Commit, store_blob},
    },
};

/// A piece of the smallest rendition has about a tenth of this size.
const FOOTAGE_BYTES_MAX: u64 = 192 << 20;
/// Larger renditions cost more, and their text is no easier to read.
const LINES_MAX: u32 = 1080;
/// A camera on a tripod makes many brief still pictures. After this many without a new slide, only one in this many is read.
const MISSES_MAX: usize = 6;
const BRIEF_MS_MAX: u64 = 10_000;

/// The result of a piece.
struct Findings {
    /// All slides so far, if the piece has changed them.
    deck: Option<DeckRecord>,
    has_gap: bool,
    next_ms: Option<u64>,
}

pub(super) async fn run(app: &Ingest, leased: &Leased, video: &VideoRecord, piece: Piece) -> Result<(), WorkError> {
    let presentation = presentation::complete(&app.store, video.id, leased.job.generation).await?;
    let Some(small) = presentation.smallest().filter(|_| video.needs(&leased.job)) else {
        return leased.delete(app, Change::new()).await;
    };
    let large = presentation.video().iter().find(|one| one.width.min(one.height) <= LINES_MAX).unwrap_or(small);
    // The audio can be longer.
    let duration_ms = small.track.duration_ticks() * 1000 / u64::from(small.track.timescale.max(1));
    let part_ms = piece.start_ms..duration_ms.min(piece.start_ms + PIECE_MS);
    let mut candidates = Vec::new();
    if !part_ms.is_empty() {
        let footage = footage(app, &leased.job, small, &part_ms).await?;
        candidates = app.pipeline.find_slides(footage, part_ms.clone(), &app.work_dir, &leased.cancel).await?;
    }
    let next_ms = (part_ms.end < duration_ms).then(|| next_piece_ms(piece.start_ms, &mut candidates));
    let mut findings = Findings { deck: None, has_gap: false, next_ms };
    if !candidates.is_empty() {
        let mut deck = load(app, video).await?;
        let last = deck.slides.last().cloned();
        read(app, leased, large, candidates, &mut deck).await?;
        findings.next_ms = next_ms.filter(|_| !deck.is_full);
        if deck.slides.last() != last.as_ref() {
            let record = DeckRecord::new(deck.slides.len());
            let text = serde_json::to_vec(&deck.slides).map_err(std::io::Error::from)?;
            store_blob(app, video.id, record.text(), text.into()).await?;
            store_blob(app, video.id, record.pictures(), deck.pictures.into()).await?;
            findings.deck = Some(record);
        }
    }
    finish(app, leased, piece, findings).await
}

/// Leaves out a piece that cannot be read, and goes on with the next one.
pub(super) async fn give_up(app: &Ingest, leased: &Leased, piece: Piece) -> Result<(), WorkError> {
    finish(app, leased, piece, Findings { deck: None, has_gap: true, next_ms: Some(piece.start_ms + PIECE_MS) }).await
}

async fn load(app: &Ingest, video: &VideoRecord) -> Result<Deck, WorkError> {
    let Some(deck) = video.slides.as_ref().and_then(|slides| slides.deck.as_ref()) else { return Ok(Deck::default()) };
    let (text, pictures) = deck.text().key(video.id).zip(deck.pictures().key(video.id)).ok_or(WorkError::Gone)?;
    let slides = stored_slides(&app.ring.read_all(&text, DECK_BYTES_MAX).await?);
    Ok(Deck { slides, pictures: app.ring.read_all(&pictures, DECK_BYTES_MAX).await?.into(), is_full: false })
}

async fn read(
    app: &Ingest,
    leased: &Leased,
    rendition: &VideoRendition,
    candidates: Vec<Candidate>,
    deck: &mut Deck,
) -> Result<(), WorkError> {
    let missing = || PipelineError::Environment("tesseract is missing".to_owned());
    let (tesseract, mut misses) = (app.tesseract.as_ref().ok_or_else(missing)?, 0_usize);
    for candidate in candidates {
        let is_brief = candidate.shown_ms.end - candidate.shown_ms.start <= BRIEF_MS_MAX;
        misses += 1;
        if deck.is_full || (is_brief && misses > MISSES_MAX && !misses.is_multiple_of(MISSES_MAX)) {
            continue;
        }
        // The margin covers the rounding of times at the end of a segment.
        let footage = footage(app, &leased.job, rendition, &(candidate.frame_ms..candidate.frame_ms + 100)).await?;
        let (text, picture) =
            app.pipeline.read_slide(tesseract, footage, &candidate, &app.work_dir, &leased.cancel).await?;
        if deck.add(candidate.shown_ms, text, &picture) {
            misses = 0;
        }
    }
    Ok(())
}

async fn footage(
    app: &Ingest,
    job: &JobRecord,
    rendition: &VideoRendition,
    part_ms: &Range<u64>,
) -> Result<Footage, WorkError> {
    let ((numbers, start_ms), mut content) = (segments_of(&rendition.track, part_ms), Vec::new());
    for file in std::iter::once(INIT_FILE.to_owned()).chain(numbers.into_iter().map(segment_file)) {
        let key = VideoRecord::media_file(job.video_id, job.generation, rendition.track.name.as_str(), &file);
        let bytes_max = FOOTAGE_BYTES_MAX.saturating_sub(content.len() as u64);
        content.extend_from_slice(&app.ring.read_media(&key.ok_or(WorkError::Gone)?, bytes_max).await?);
    }
    Ok(Footage { content, start_ms })
}

async fn finish(app: &Ingest, leased: &Leased, piece: Piece, findings: Findings) -> Result<(), WorkError> {
    let job = &leased.job;
    // Read the record as late as possible: an edit in the meantime would conflict, and the piece would be read again.
    let video = app.store.video(job.video_id).await?.ok_or(WorkError::Gone)?;
    let mut after = video.value.clone();
    let Some(mut slides) = after.slides.clone().filter(|_| after.needs(job)) else {
        return leased.delete(app, Change::new()).await;
    };
    let next_ms = findings.next_ms.filter(|ms| after.published.as_ref().is_some_and(|one| *ms < one.duration_ms));
    slides.deck = findings.deck.or(slides.deck);
    slides.has_gap |= findings.has_gap;
    slides.is_complete = slides.deck.is_some() && next_ms.is_none();
    after.apply(Event::SlidesRead(slides), app.now())?;
    let (commit, mut change) = Box::pin(Commit::prepare::<WorkError>(app, video, after)).await?;
    if let Some(start_ms) = next_ms {
        let kind = JobKind::Slides(Piece { index: piece.index + 1, start_ms, ..piece });
        // Jobs with the same priority run in the order of this time, so one video is finished before the next begins.
        let next = JobRecord {
            created_at: job.created_at,
            ..JobRecord::new(job.video_id, job.generation, kind, job.priority, app.now())
        };
        change = change.put(next.key(), Expect::Anything, &next)?;
    }
    leased.delete(app, change).await?;
    commit.follow_up().await;
    Ok(())
}
