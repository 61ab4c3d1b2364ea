//! Serves the viewers of one broadcast in this process: finds its newest segment, keeps its playlists and its poster, and counts them.
//!
//! Web services do not know each other, so each one asks the storage for the next segment.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use bytes::Bytes;
use moka::future::Cache;
use tokio::time::{Instant, timeout};
use triton_api::VideoId;
use triton_media::{LiveEdge, LiveHints, live::LiveFormat, poster_size};
use triton_records::BroadcastRecord;

use super::{
    edge_follower::{EdgeFollower, Newest},
    edge_search::look,
    stored_segments::SLICE_BYTES_MAX,
    viewer_count::ViewerCount,
};
use crate::{base::lock, library::Library};

/// A DASH manifest tells players the time, so it must not grow old while segments fail to arrive.
const MANIFEST_AGE_MAX: Duration = Duration::from_secs(2);
/// Three target durations, after which HLS players expect an answer.
const WAIT_MAX: Duration = Duration::from_secs(3);
const POSTER_AGE_MAX: Duration = Duration::from_secs(30);
/// The number of broadcasts whose playlists are kept, and the time for which they stay without a viewer.
const AUDIENCES_MAX: u64 = 256;
const AUDIENCE_IDLE: Duration = Duration::from_secs(60);

/// The viewers of all broadcasts in this process. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct Audiences(Cache<VideoId, Arc<Audience>>);

impl Audiences {
    pub(crate) fn new() -> Self {
        Self(Cache::builder().max_capacity(AUDIENCES_MAX).time_to_idle(AUDIENCE_IDLE).build())
    }

    pub(crate) async fn of(&self, id: VideoId) -> Arc<Audience> {
        self.0.get_with(id, async { Arc::new(Audience::new(id)) }).await
    }

    pub(crate) async fn viewer_count(&self, id: VideoId) -> u32 {
        self.0.get(&id).await.map_or(0, |audience| audience.viewers().total())
    }

    /// Call it after this process has stored a segment. Its own viewers then get that sooner.
    pub(crate) async fn note_segment(&self, id: VideoId) {
        if let Some(audience) = self.0.get(&id).await {
            audience.follower.hurry();
        }
    }
}

pub(crate) struct Audience {
    id: VideoId,
    follower: EdgeFollower,
    /// True if the newest segment is a filler. On slow storage, this is known a little after the segment.
    pub(super) is_in_gap: AtomicBool,
    state: tokio::sync::Mutex<State>,
    /// The latest attempt to make a poster, and its time.
    poster: tokio::sync::Mutex<Option<(Instant, Option<Bytes>)>>,
    viewers: Mutex<ViewerCount>,
}

#[derive(Default)]
struct State {
    manifest: Option<Manifest>,
    /// By their kind and their form, each with the edge that it shows.
    playlists: BTreeMap<(TrackKind, PlaylistForm), (LiveEdge, Bytes)>,
}

struct Manifest {
    /// The edge, and true if it is in a gap.
    shown: (LiveEdge, bool),
    built_at: Instant,
    text: Bytes,
    hash: blake3::Hash,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TrackKind {
    Media,
    Captions,
}

/// A form of the HLS media playlist.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PlaylistForm {
    Whole,
    Gzip,
    Delta,
}

impl Audience {
    fn new(id: VideoId) -> Self {
        let (state, poster) = (tokio::sync::Mutex::default(), tokio::sync::Mutex::default());
        Self {
            id,
            follower: EdgeFollower::default(),
            is_in_gap: AtomicBool::new(false),
            state,
            poster,
            viewers: Mutex::default(),
        }
    }

    /// The DASH manifest and its tag. It is built once per segment, however many viewers ask.
    pub(crate) async fn dash_manifest(&self, app: &Library, broadcast: &BroadcastRecord) -> (Bytes, blake3::Hash) {
        let shown @ (edge, is_in_gap) = self.edge(app, broadcast).await;
        let mut state = self.state.lock().await;
        state.manifest.take_if(|known| known.shown != shown || known.built_at.elapsed() > MANIFEST_AGE_MAX);
        let manifest = state.manifest.get_or_insert_with(|| {
            let hints = LiveHints { is_in_gap, is_busy: app.admission.lock().is_busy };
            let write = |format: &LiveFormat| format.dash_manifest(BroadcastRecord::GENERATION, edge, hints, app.now());
            let text = Bytes::from(broadcast.format.as_ref().map_or_default(write));
            Manifest { shown, built_at: Instant::now(), hash: blake3::hash(&text), text }
        });
        (manifest.text.clone(), manifest.hash)
    }

    /// Each form is built once per segment, however many viewers ask.
    pub(crate) async fn playlist(
        &self,
        app: &Library,
        broadcast: &BroadcastRecord,
        kind: TrackKind,
        form: PlaylistForm,
    ) -> (LiveEdge, Bytes) {
        let (edge, _) = self.edge(app, broadcast).await;
        let mut state = self.state.lock().await;
        if let Some(known) = state.playlists.get(&(kind, form)).filter(|(shown, _)| *shown == edge) {
            return known.clone();
        }
        let write = if kind == TrackKind::Media { LiveFormat::hls_media } else { LiveFormat::hls_captions };
        let text = broadcast.format.as_ref().map(|format| write(format, edge, form == PlaylistForm::Delta));
        let text = text.unwrap_or_default().into_bytes();
        let playlist = Bytes::from(if form == PlaylistForm::Gzip { gzip(&text) } else { text });
        state.playlists.insert((kind, form), (edge, playlist.clone()));
        (edge, playlist)
    }

    /// The number of segments that viewers can get.
    pub(crate) async fn segments(&self, app: &Library, broadcast: &BroadcastRecord) -> u32 {
        let (edge, _) = self.edge(app, broadcast).await;
        edge.segments
    }

    /// Returns when viewers can get this segment, when the broadcast is over, or after a few seconds.
    pub(crate) async fn wait_for(&self, app: &Library, number: u32) {
        timeout(WAIT_MAX, self.newest(app, number)).await.ok();
    }

    /// A recent frame as a JPEG picture.
    pub(crate) async fn poster(&self, app: &Library, broadcast: &BroadcastRecord) -> Option<Bytes> {
        let mut known = self.poster.lock().await;
        if known.as_ref().is_none_or(|(made_at, _)| made_at.elapsed() > POSTER_AGE_MAX) {
            // A viewer who leaves must not allow the next one to start ffmpeg again.
            let former = known.take().and_then(|(_, poster)| poster);
            *known = Some((Instant::now(), former.clone()));
            *known = Some((Instant::now(), Box::pin(self.make_poster(app, broadcast)).await.or(former)));
        }
        known.as_ref()?.1.clone()
    }

    async fn make_poster(&self, app: &Library, broadcast: &BroadcastRecord) -> Option<Bytes> {
        let newest = self.segments(app, broadcast).await;
        let format = broadcast.format.as_ref()?;
        let size = format.rungs.first().map(|top| poster_size(top.width, top.height))?;
        let place = format.presentation(BroadcastRecord::GENERATION).frame_at(0, size.0)?;
        let read = async |number| {
            let key = broadcast.segment(self.id, place.rendition.as_str(), number)?;
            app.ring.read_all(&key, SLICE_BYTES_MAX).await.ok()
        };
        let segments = [read(0).await?, read(newest).await?];
        let poster = app.pipeline.poster_of_frame(&place, segments, size, &app.work_dir, &app.shutdown).await;
        poster.inspect_err(|error| tracing::warn!(video.id = %self.id, %error, "cannot make a live poster")).ok()
    }

    pub(crate) fn viewers(&self) -> MutexGuard<'_, ViewerCount> {
        lock(&self.viewers)
    }

    /// The edge, and true if its last segment is a filler.
    async fn edge(&self, app: &Library, broadcast: &BroadcastRecord) -> (LiveEdge, bool) {
        let reached = broadcast.reached().segments;
        let started_at = broadcast.started_at;
        if broadcast.is_over() {
            return (LiveEdge { segments: reached, started_at, is_over: true }, false);
        }
        let newest = self.newest(app, 0).await;
        let edge = LiveEdge { segments: newest.segments.max(reached), started_at, is_over: false };
        (edge, self.is_in_gap.load(Ordering::Relaxed))
    }

    async fn newest(&self, app: &Library, wanted: u32) -> Newest {
        let id = self.id;
        let new_look = || {
            let app = app.clone();
            move |last| look(app.clone(), id, last)
        };
        self.follower.newest(wanted, &app.tasks, &app.shutdown, new_look).await
    }
}

/// RFC 1952, without a name or a time.
fn gzip(content: &[u8]) -> Vec<u8> {
    let (header, deflated) =
        ([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff], miniz_oxide::deflate::compress_to_vec(content, 1));
    let len_bytes = u32::try_from(content.len()).unwrap_or(u32::MAX);
    [&header[..], &deflated, &crc32fast::hash(content).to_le_bytes(), &len_bytes.to_le_bytes()].concat()
}
