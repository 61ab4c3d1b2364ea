//! Adds notices and the events for webhooks to the change that causes them. The layer `messages` delivers both.

pub(crate) mod attempt;
pub(crate) mod causes;
pub(crate) mod subscriptions;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use triton_api::{
    UserId, WebhookId,
    rest::{transcription::TranscriptionState, video::VideoState},
};
use triton_metadata::{
    journal::{Change, JournalError},
    store::StoreError,
};
use triton_records::{CaptionRecord, NoticeEntry, OutboxRecord, VideoRecord};

use crate::base::Base;

/// Something that webhooks can subscribe to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Event {
    /// Its `type`, such as `video.ready`.
    pub(crate) name: &'static str,
    pub(crate) data: Value,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Addressed {
    pub(crate) to: Vec<WebhookId>,
    /// The body of the requests.
    pub(crate) body: Value,
}

impl Event {
    /// An event whose data describes a video, and has the fields of `more`.
    pub(crate) fn of_video(app: &Base, name: &'static str, video: &VideoRecord, more: Value) -> Self {
        let mut data = json!({
            "video_id": video.id,
            "title": video.title,
            "visibility": video.visibility,
            "owner_id": video.access.owner,
            "collection_id": video.collection,
            "url": app.public_url.as_ref().map(|url| url.join(&format!("/v/{}", video.id))),
        });
        if let (Value::Object(data), Value::Object(more)) = (&mut data, more) {
            data.extend(more);
        }
        Self { name, data }
    }
}

/// Adds the notices and the events of a change of a video's media to it. This takes up to two operations.
pub(crate) async fn announce(
    app: &Base,
    change: Change,
    before: Option<&VideoRecord>,
    after: Option<&VideoRecord>,
) -> Result<Change, JournalError> {
    let notices = match after {
        Some(after) => notices(app, before, after, None).await.map_err(JournalError::Unavailable)?,
        None => Vec::new(),
    };
    add_to(app, change.with_notices(notices, app.now())?, of_video(app, before, after)).await
}

/// The notices of a change of a video. `by` is the person who has edited it.
pub(crate) async fn notices(
    app: &Base,
    before: Option<&VideoRecord>,
    after: &VideoRecord,
    by: Option<UserId>,
) -> Result<Vec<NoticeEntry>, StoreError> {
    let mut notices = causes::of_video(before, after, by, app.now());
    if let Some((owner, notice)) = causes::for_followers(before, after, app.now())
        && app.store.channel(owner).await?.is_some()
    {
        notices.push(notice);
    }
    Ok(notices)
}

/// Adds events to the change that causes them. This takes one operation, and none if nobody has subscribed.
pub(crate) async fn add_to(app: &Base, change: Change, events: Vec<Event>) -> Result<Change, JournalError> {
    let mut addressed = Vec::new();
    for Event { name, data } in events {
        let to = subscriptions::subscribers(app, name).await.map_err(JournalError::Unavailable)?;
        if !to.is_empty() {
            addressed.push(Addressed { to, body: json!({"type": name, "timestamp": app.now(), "data": data}) });
        }
    }
    if addressed.is_empty() {
        Ok(change)
    } else {
        change.with_message(&OutboxRecord::new(OutboxRecord::EVENTS, json!(addressed), app.now()))
    }
}

/// The events of a change of a video. It has no record before a broadcast, and none after its permanent deletion.
pub(crate) fn of_video(app: &Base, before: Option<&VideoRecord>, after: Option<&VideoRecord>) -> Vec<Event> {
    let Some(video) = after.or(before).filter(|video| video.replaces.is_none()) else { return Vec::new() };
    let began = |holds: fn(&VideoRecord) -> bool| after.is_some_and(holds) && !before.is_some_and(holds);
    let ended = |holds: fn(&VideoRecord) -> bool| before.is_some_and(holds) && !after.is_some_and(holds);
    let is_new = !before.is_some_and(|before| before.is_being_restored());
    let stream = json!({"stream_id": video.broadcast.as_ref().and_then(|broadcast| broadcast.stream)});
    let hand_in = video
        .hand_in
        .as_ref()
        .map(|hand_in| json!({"from": hand_in.from, "sender_id": hand_in.sender, "assignment": hand_in.assignment}));
    let languages = before.zip(after).map_or_default(|(before, after)| new_captions(before, after));
    let duration = json!({"duration_ms": video.published.as_ref().map(|published| published.duration_ms)});
    let events = [
        (began(|video| video.hand_in.is_some() && video.check_received().is_ok()), "hand_in.received", json!(hand_in)),
        (began(|video| video.is_on_air()), "live.started", stream.clone()),
        (ended(|video| video.is_on_air()), "live.ended", stream),
        (is_new && began(|video| video.state == VideoState::Ready), "video.ready", duration),
        (is_new && began(|video| video.state == VideoState::Failed), "video.failed", json!({"reason": video.reason})),
        (!languages.is_empty(), "captions.ready", json!({"languages": languages})),
        (
            ended(|video| video.deleted_at.is_none() && (video.check_received().is_ok() || video.broadcast.is_some())),
            "video.deleted",
            json!({"permanent": after.is_none()}),
        ),
    ];
    events.into_iter().filter(|event| event.0).map(|(_, name, more)| Event::of_video(app, name, video, more)).collect()
}

/// The languages of the captions that somebody has stored, and of a transcription that has finished. Cuts only move captions.
fn new_captions(before: &VideoRecord, after: &VideoRecord) -> Vec<String> {
    let is_done =
        |video: &VideoRecord| video.transcription.as_ref().is_some_and(|one| one.state == TranscriptionState::Done);
    let playing = |video: &VideoRecord| video.published.as_ref().map(|published| published.generation);
    let is_new = |caption: &&CaptionRecord| {
        if caption.is_description() {
            false
        } else if caption.is_automatic() {
            is_done(after) && !is_done(before)
        } else {
            before.captions.iter().all(|known| known.file != caption.file)
        }
    };
    let captions = after.captions.iter().filter(is_new).filter(|_| playing(before) == playing(after));
    captions.map(|caption| caption.language.to_string()).collect()
}
