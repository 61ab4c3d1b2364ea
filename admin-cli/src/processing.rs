//! Follows a video from upload to playback.

use std::time::Duration;

use indicatif::ProgressBar;
use triton_api::rest::video::{Video, VideoEvent, VideoState};
use triton_client::ClientError;

use crate::{
    connection::Session, failure::Failure, progress_bar, quantities::percent, retry_budget::RetryBudget,
    table::enum_name,
};

/// The pause before reconnecting to the events.
const RECONNECT_PAUSE: Duration = Duration::from_millis(500);

/// Waits until the video is ready or has failed, and returns its final state. Returns `None` if the caller may not see
/// the video.
pub(crate) async fn follow(session: &Session, video: Video) -> Result<Option<Video>, Failure> {
    let bar = bar();
    let mut retries = RetryBudget::default();
    let mut last = VideoEvent { video, waiting_for: None };
    let mut is_visible = false;
    while !is_finished(&last.video) {
        match follow_events(session, &mut last, &mut is_visible, &mut retries, &bar).await {
            Ok(()) => {}
            // If the video was visible before, it has been deleted.
            Err(error) if error.is_not_found() && !is_visible => return Ok(None),
            Err(error) => retries.spend(error)?,
        }
        if !is_finished(&last.video) {
            tokio::time::sleep(RECONNECT_PAUSE).await;
        }
    }
    bar.finish_and_clear();
    Ok(Some(last.video))
}

/// Listens until processing has ended or the events stop. Sets `is_visible` when the server answers with events.
async fn follow_events(
    session: &Session,
    last: &mut VideoEvent,
    is_visible: &mut bool,
    retries: &mut RetryBudget,
    bar: &ProgressBar,
) -> Result<(), ClientError> {
    let mut events = session.client.events(last.video.id).await?;
    *is_visible = true;
    // Requested after subscribing, so that no change is missed between the two.
    last.video = session.client.video(last.video.id).await?;
    // The server answers, so a connection that breaks from now on is a new outage.
    retries.reset();
    if is_finished(&last.video) {
        return Ok(());
    }
    while let Some(event) = events.next().await? {
        advance(bar, event.video.progress, line(&event));
        *last = event;
        if is_finished(&last.video) {
            break;
        }
    }
    Ok(())
}

fn is_finished(video: &Video) -> bool {
    matches!(video.state, VideoState::Ready | VideoState::Failed)
}

pub(crate) fn bar() -> ProgressBar {
    progress_bar::status(Some(1000))
}

/// Shows a progress from 0 to 1 with a message.
pub(crate) fn advance(bar: &ProgressBar, progress: f32, message: String) {
    let permille = f64::from(progress.clamp(0.0, 1.0)) * 1000.0;
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "from 0 to 1000")]
    bar.set_position(permille as u64);
    bar.set_message(message);
}

fn line(event: &VideoEvent) -> String {
    let mut parts = vec![format!("{} {}", enum_name(&event.video.state), percent(event.video.progress))];
    parts.extend(event.video.playable.then(|| "already playable".to_owned()));
    parts.extend(event.waiting_for.as_deref().map(|what| format!("waits for {what}")));
    parts.extend(event.video.ready_in_minutes.map(|minutes| format!("ready in about {minutes} min")));
    parts.join(", ")
}
