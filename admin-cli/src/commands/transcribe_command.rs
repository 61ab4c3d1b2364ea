//! `tritonctl video transcribe`: automatic captions for one video, for all that have none, or for all that have some.

use std::time::Duration;

use clap::{ArgGroup, Args};
use serde::Serialize;
use triton_api::{
    Language, ProblemType, VideoId,
    rest::{
        transcription::{NewTranscription, Transcription, TranscriptionState},
        video::{Video, VideoQuery, VideoState},
    },
};
use triton_client::ClientError;

use super::video_command;
use crate::{
    connection::Session,
    failure::Failure,
    processing,
    quantities::{self, counted, percent},
    retry_budget::RetryBudget,
    table::{self, enum_name},
};

/// The events of a video end when it is ready, so `--wait` asks at this interval.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("videos").required(true).args(["id", "all"])))]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct TranscribeCommand {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    id: Option<VideoId>,
    /// All videos that you manage and that have sound but no captions. New uploads go first
    #[arg(long)]
    all: bool,
    /// With --all: make all automatic captions again instead, as after a change of the model. Captions that somebody has
    /// corrected or uploaded stay
    #[arg(long, conflicts_with_all = ["id", "language", "cancel"])]
    again: bool,
    /// The spoken language, such as en or de [default: detect it]
    #[arg(long, value_name = "TAG")]
    language: Option<String>,
    /// Stop the work. The captions so far stay
    #[arg(long, conflicts_with_all = ["language", "wait"])]
    cancel: bool,
    /// Return when the captions are complete
    #[arg(long, conflicts_with = "all")]
    wait: bool,
}

/// The result of `--all`.
#[derive(Debug, Default, Serialize)]
struct Summary {
    /// The videos whose work was started or cancelled.
    changed: Vec<VideoId>,
    /// The number of videos that needed no request.
    skipped: usize,
    refused: Vec<Refusal>,
}

#[derive(Debug, Serialize)]
struct Refusal {
    id: VideoId,
    reason: String,
}

pub(crate) async fn run(session: &Session, command: TranscribeCommand) -> Result<(), Failure> {
    let TranscribeCommand { id, all, again, language, cancel, wait } = command;
    let new = NewTranscription { language, background: all };
    match id {
        Some(id) if cancel => {
            session.client.cancel_transcription(id).await?;
            session.output.note(&format!("{id} is no longer being transcribed. The captions so far stay."));
            Ok(())
        }
        Some(id) => start(session, id, &new, wait).await,
        None if cancel => {
            let cancel = async |video: &Video| session.client.cancel_transcription(video.id).await.map(|()| true);
            change_all(session, "Cancelled", "transcription", is_open, cancel).await
        }
        None if again => {
            let start = async |video: &Video| {
                // Somebody may have corrected the language.
                let language = automatic_language(video).map(ToString::to_string);
                session
                    .client
                    .transcribe(video.id, &NewTranscription { language, background: true })
                    .await
                    .map(|_| true)
            };
            let is_wanted = |video: &Video| automatic_language(video).is_some() && !is_open(video);
            change_all(session, "Started", "transcription", is_wanted, start).await
        }
        None => {
            let start = async |video: &Video| session.client.transcribe(video.id, &new).await.map(|_| true);
            change_all(session, "Started", "transcription", needs_captions, start).await
        }
    }
}

/// The state of a transcription in one line, such as `running 40%, de`.
pub(crate) fn describe(transcription: &Transcription) -> String {
    let Transcription { state, progress, language, reason, speech_is_off, .. } = transcription;
    let progress = (*state == TranscriptionState::Running).then(|| format!(" {}", percent(*progress)));
    let language = language.as_ref().map(|language| format!(", {language}"));
    let reason =
        reason.as_deref().or(speech_is_off.then_some("speech recognition is off")).map(|reason| format!(": {reason}"));
    [Some(enum_name(state)), progress, language, reason].into_iter().flatten().collect()
}

async fn start(session: &Session, id: VideoId, new: &NewTranscription, wait: bool) -> Result<(), Failure> {
    let mut transcription = session.client.transcribe(id, new).await?;
    if wait {
        transcription = follow(session, id, transcription).await?;
    }
    session.output.show(&transcription, |one| table::fields(&[("Transcript", describe(one))]))?;
    if transcription.state == TranscriptionState::Failed {
        return Err(Failure::Failed(format!("The transcription of {id} has failed.")));
    }
    if transcription.state.is_open() {
        session.output.note(&format!("`tritonctl video show {id}` shows the progress."));
    }
    Ok(())
}

/// Waits until the transcription has ended, and returns its final state.
async fn follow(session: &Session, id: VideoId, mut last: Transcription) -> Result<Transcription, Failure> {
    let bar = processing::bar();
    let mut retries = RetryBudget::default();
    while last.state.is_open() {
        processing::advance(&bar, last.progress, describe(&last));
        tokio::time::sleep(POLL_INTERVAL).await;
        match session.client.video(id).await {
            Ok(Video { state: VideoState::Failed, .. }) => {
                return Err(Failure::Failed(format!("{id} could not be processed, so it gets no captions.")));
            }
            Ok(video) => {
                retries.reset();
                let cancelled = || Failure::Failed(format!("The transcription of {id} was cancelled."));
                last = video.transcription.ok_or_else(cancelled)?;
            }
            Err(error) => retries.spend(error)?,
        }
    }
    bar.finish_and_clear();
    Ok(last)
}

/// Sends a request for each wanted video that the caller manages. Continues after a refusal that concerns one video.
/// `change` returns false if the video needs no change after all.
pub(super) async fn change_all(
    session: &Session,
    verb: &str,
    noun: &str,
    is_wanted: fn(&Video) -> bool,
    mut change: impl AsyncFnMut(&Video) -> Result<bool, ClientError>,
) -> Result<(), Failure> {
    let mut summary = Summary::default();
    let mut query = VideoQuery { all: true, limit: Some(100), ..VideoQuery::default() };
    let mut page = video_command::first_page(session, &mut query).await?;
    loop {
        for video in page.items.iter().filter(|video| video.can_manage) {
            if !is_wanted(video) {
                summary.skipped += 1;
                continue;
            }
            match change(video).await {
                Ok(true) => summary.changed.push(video.id),
                Ok(false) => summary.skipped += 1,
                Err(error) if concerns_one_video(&error) => {
                    session.output.note(&table::plain(&format!("{} ({}): {error}", video.id, video.title)));
                    summary.refused.push(Refusal { id: video.id, reason: error.to_string() });
                }
                Err(error) => return Err(error.into()),
            }
        }
        let Some(cursor) = page.next_cursor else { break };
        query.cursor = Some(cursor);
        page = session.client.videos(&query).await?;
    }
    session.output.show(&summary, |Summary { changed, skipped, .. }| {
        format!("{verb} {}, and skipped {}.", counted(changed.len(), noun), counted(*skipped, "video"))
    })?;
    match summary.refused.len() {
        0 => Ok(()),
        count => Err(Failure::Failed(format!("The server refused {}.", counted(count, "video")))),
    }
}

fn concerns_one_video(error: &ClientError) -> bool {
    error.is_not_found() || matches!(error.problem_type(), Some(ProblemType::Conflict | ProblemType::Forbidden))
}

fn is_open(video: &Video) -> bool {
    video.transcription.as_ref().is_some_and(|transcription| transcription.state.is_open())
}

fn automatic_language(video: &Video) -> Option<&Language> {
    video.captions.iter().find(|caption| caption.automatic).map(|caption| &caption.language)
}

fn needs_captions(video: &Video) -> bool {
    let has_sound = video.renditions.iter().any(|rendition| rendition.name.starts_with("audio-"));
    let is_untried = video.transcription.as_ref().is_none_or(|last| last.state == TranscriptionState::Failed);
    // A transcription that was cancelled or has failed leaves a part of the captions.
    has_sound
        && is_untried
        && video.captions.iter().all(|caption| caption.automatic)
        && video.state != VideoState::Failed
}
