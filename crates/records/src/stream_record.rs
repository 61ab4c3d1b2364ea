//! The record of a stream: a room that is set up once, and whose broadcasts become videos.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::{
    CollectionId, StreamId, UnknownFields, UserId, VideoId,
    rest::{stream::SenderRefusal, video::Visibility},
};

use super::{LinkRecord, VideoAccess, VideoRecord};

/// The shortest time for which a stopped sender has to stay away.
const CLOSED_MIN: SignedDuration = SignedDuration::from_secs(60);
/// The growth of pauses that is assumed until two are known. It is that of OBS.
const USUAL_GROWTH: f64 = 1.5;
/// No encoder lets its pauses grow faster, so a person has started it.
const GROWTH_MAX: f64 = 4.0;
/// A retry may come this much later than expected.
const LATENESS_FACTOR: f64 = 1.45;
/// A broadcast that begins earlier than this before the announced time is a rehearsal.
const EARLY_START_MAX: SignedDuration = SignedDuration::from_mins(30);
/// An announcement ends if its broadcast is this late.
const LATE_START_MAX: SignedDuration = SignedDuration::from_hours(2);

/// The record of a stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRecord {
    /// The version of this shape.
    pub v: u32,
    pub id: StreamId,
    pub title: String,
    pub visibility: Visibility,
    /// The owner and the audience of its next broadcasts.
    #[serde(default)]
    pub access: VideoAccess,
    /// The home of its next broadcasts.
    #[serde(default)]
    pub collection: Option<CollectionId>,
    /// True if its next broadcasts get live captions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub live_captions: bool,
    /// True if its next broadcasts get short segments.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub low_latency: bool,
    /// The announced start of its next broadcast.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<Timestamp>,
    /// False if it has had another owner. Its broadcasts then begin outside of the channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channel: Option<bool>,
    /// The hash of its key.
    pub key_hash: String,
    pub created_at: Timestamp,
    /// The current or last broadcast. The video may have been deleted since.
    #[serde(default)]
    pub video: Option<VideoId>,
    /// True if the owner, the audience or the collection has changed since `video` began, and that video has not followed. A
    /// returning sender then begins a new video.
    #[serde(default)]
    pub has_changed: bool,
    /// The last time at which a sender was stopped, or tried to return after that. A new key clears it.
    #[serde(default)]
    pub sender_stopped_at: Option<Timestamp>,
    /// The times between the stop and the attempts of that sender: the last two, the later one first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sender_pauses_ms: Vec<u32>,
    /// The latest refusal of an encoder that had the right key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_refusal: Option<SenderRefusal>,
    /// The guest links.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkRecord>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl StreamRecord {
    /// A private stream without a title and without a key.
    pub fn new(id: StreamId, owner: Option<UserId>, now: Timestamp) -> Self {
        Self {
            v: 1,
            id,
            title: String::new(),
            visibility: Visibility::Private,
            access: VideoAccess { owner, ..VideoAccess::default() },
            collection: None,
            live_captions: false,
            low_latency: false,
            starts_at: None,
            in_channel: None,
            key_hash: String::new(),
            created_at: now,
            video: None,
            has_changed: false,
            sender_stopped_at: None,
            sender_pauses_ms: Vec::new(),
            last_refusal: None,
            links: Vec::new(),
            rest: UnknownFields::new(),
        }
    }

    /// Gives the stream a new owner, who has not chosen to show it in their channel.
    pub fn give_to(&mut self, owner: Option<UserId>) {
        self.access.owner = owner;
        self.in_channel = Some(false);
        self.has_changed = true;
    }

    /// The announced start, unless it is long overdue.
    pub fn announced_start(&self, now: Timestamp) -> Option<Timestamp> {
        self.starts_at.filter(|start| now.duration_since(*start) < LATE_START_MAX)
    }

    /// Ends the announcement if a broadcast that begins now is the announced one.
    pub fn end_announcement(&mut self, now: Timestamp) {
        self.starts_at.take_if(|start| now.duration_until(*start) <= EARLY_START_MAX);
    }

    /// Refuses encoders from now on, because the one that was just stopped will retry.
    pub fn close(&mut self, now: Timestamp) {
        self.sender_stopped_at = Some(now);
        self.sender_pauses_ms.clear();
    }

    /// Notes that an encoder was refused because the stream is closed.
    pub fn note_retry(&mut self, now: Timestamp) {
        let Some(before) = self.sender_stopped_at.replace(now) else { return };
        self.sender_pauses_ms.insert(0, u32::try_from(now.duration_since(before).as_millis()).unwrap_or(0));
        self.sender_pauses_ms.truncate(2);
    }

    /// Lets encoders in, and forgets the last refusal.
    pub fn reopen(&mut self) {
        self.sender_stopped_at = None;
        self.sender_pauses_ms.clear();
        self.last_refusal = None;
    }

    /// The time at which the next retry of a stopped sender is overdue, if that lies after `now`. `last` is the record of `video`.
    pub fn closed_until(&self, last: Option<&VideoRecord>, now: Timestamp) -> Option<Timestamp> {
        // A sender that has said goodbye does not retry.
        if last.and_then(|video| video.broadcast.as_ref()).is_some_and(|broadcast| broadcast.has_left) {
            return None;
        }
        let expected_ms = match self.sender_pauses_ms[..] {
            [] => 0.0,
            [only] => f64::from(only) * USUAL_GROWTH,
            [latest, former, ..] => {
                let growth = f64::from(latest) / f64::from(former);
                f64::from(latest) * if (1.0..=GROWTH_MAX).contains(&growth) { growth } else { 1.0 }
            }
        };
        let closed_for = SignedDuration::from_secs_f64(expected_ms * LATENESS_FACTOR / 1000.0).max(CLOSED_MIN);
        let stopped_at = self.sender_stopped_at?;
        // A time far in the future comes from a wrong clock.
        stopped_at.checked_add(closed_for).ok().filter(|_| now.duration_since(stopped_at).abs() < closed_for)
    }

    /// Gives a new broadcast its title, owner, audience and home.
    pub fn describe(&self, video: &mut VideoRecord) {
        video.title.clone_from(&self.title);
        video.access.clone_from(&self.access);
        video.in_channel = self.in_channel;
        video.is_audience_chosen = self.access.owner.is_none();
        (video.visibility, video.collection) = (self.visibility, self.collection);
    }

    /// The video that a broadcast would get now. The rules for videos decide with it who may see the stream.
    pub fn as_video(&self, now: Timestamp) -> VideoRecord {
        let mut video = VideoRecord::uploading(VideoId::from_bytes(*self.id.as_bytes()), None, "", now);
        self.describe(&mut video);
        video
    }
}

/// Finds the stream of a guest link. Its key contains the hash of the link's token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamLinkTarget {
    /// The version of this shape.
    pub v: u32,
    pub stream_id: StreamId,
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the number of attempts that are refused, after these pauses in seconds.
    fn refused(pauses: impl IntoIterator<Item = f64>) -> usize {
        let mut stream = StreamRecord::new(StreamId::generate(), None, Timestamp::now());
        let mut now = Timestamp::UNIX_EPOCH;
        stream.close(now);
        let is_refused = |pause: &f64| {
            now += SignedDuration::from_secs_f64(*pause);
            let is_closed = stream.closed_until(None, now).is_some();
            stream.note_retry(now);
            is_closed
        };
        pauses.into_iter().take_while(is_refused).count()
    }

    #[test]
    fn stream_stays_closed_however_the_pauses_grow() {
        for (first, growth, longest) in [(2.0, 1.5, 900.0), (30.0, 1.55, 900.0), (2.0, 2.0, 1e5), (2.0, 3.0, 3600.0)] {
            let pauses = (0..25).map(|retry| f64::min(first * f64::powi(growth, retry), longest));
            assert_eq!(refused(pauses), 25, "from {first} s by {growth}");
        }
        assert_eq!(refused((1..=40).map(|retry| f64::from(retry) * 5.0)), 40);
    }

    #[test]
    fn encoder_that_has_stopped_gets_in_after_a_minute() {
        assert_eq!(refused([60.0]), 0);
        assert_eq!(refused([2.0, 3.0, 4.5, 6.8, 10.1, 15.2, 60.0]), 6);
        assert_eq!(refused([5.0; 100].into_iter().chain([60.0])), 100);
        assert_eq!(refused([2.0, 3.0, 40.0, 60.0]), 3, "a person has tried too early");
    }
}
