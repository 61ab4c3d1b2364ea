//! Starts the transcription of a video.

use triton_api::{
    Language, ProblemType, Refusal,
    rest::{
        feature::Feature,
        transcription::{NewTranscription, SPOKEN_LANGUAGES, Transcription},
        video::VideoState,
    },
};
use triton_http::ApiError;
use triton_metadata::store::Stored;
use triton_records::{CaptionRecord, Event, Occasion, TranscriptionRecord, VideoRecord};

use super::lifecycle;
use crate::library::{
    Library,
    access::{Manage, Permit},
};

/// Queues the transcription of a new upload. It begins when the video is ready, unless it has captions by then.
pub(crate) fn queue_for_upload(app: &Library, video: &mut VideoRecord, may_have_sound: bool) -> Result<(), Refusal> {
    let is_possible = app.membership.has_speech() && app.membership.require(Feature::Transcription).is_ok();
    if is_possible && may_have_sound && video.captions.iter().all(CaptionRecord::is_description) {
        video.apply(Event::TranscriptionRequested(Occasion::Upload, None), app.now())?;
    }
    Ok(())
}

/// Starts a transcription, and ends an earlier one. If the video is not ready, it begins when it is.
pub(crate) async fn start(
    app: &Library,
    permit: &Permit<Manage>,
    request: NewTranscription,
) -> Result<Transcription, ApiError> {
    let (id, language) = (permit.id(), request.language.as_deref().map(spoken_language).transpose()?);
    let occasion = if request.background { Occasion::Background } else { Occasion::Request };
    lifecycle::edit(app, id, async |Stored { mut value, .. }| {
        value.apply(Event::TranscriptionRequested(occasion, language.clone()), app.now())?;
        check(app, &value, language.as_ref()).await.map(|()| value)
    })
    .await?;
    Ok(TranscriptionRecord::queued(occasion, language, app.now()).view(0))
}

fn spoken_language(tag: &str) -> Result<Language, ApiError> {
    SPOKEN_LANGUAGES.contains(&tag).then(|| tag.parse().ok()).flatten().ok_or_else(|| {
        let detail = format!(
            "This language cannot be transcribed. Use a code, such as de for German: {}.",
            SPOKEN_LANGUAGES.join(", ")
        );
        ApiError::new(ProblemType::Unprocessable, detail)
    })
}

async fn check(app: &Library, video: &VideoRecord, language: Option<&Language>) -> Result<(), ApiError> {
    app.membership.require(Feature::Transcription)?;
    let is_silent = if video.state == VideoState::Ready {
        !video.has_sound()
    } else {
        let plan = app.store.plan(video.id, video.generation).await?;
        plan.is_some_and(|plan| plan.audio.is_empty())
    };
    let detail = if !app.membership.has_speech() {
        "Speech recognition is turned off, or this server cannot run it. An administrator can check --speech-model and \
         the Machines page."
    } else if video.state == VideoState::Failed {
        "The video could not be processed. Process it again first."
    } else if is_silent {
        "The video has no sound."
    } else if language.is_some_and(|language| video.has_own_captions(language)) {
        "The video already has captions in this language. Automatic captions never replace them."
    } else {
        return Ok(());
    };
    Err(ApiError::new(ProblemType::Conflict, detail))
}
