//! A viewer reads all media of ready videos, one video after the other.

use std::time::Duration;

use m3u8_rs::Playlist;
use rand::{RngExt, rngs::StdRng, seq::IndexedRandom};
use triton_api::{
    Page, VideoId,
    rest::video::{Video, VideoState, route},
};

use crate::{
    guarantee::Violation,
    videos::{clients::failover_client::FailoverClient, run_records::VideoRun},
};

/// The pause between two videos.
const PAUSE: Duration = Duration::from_millis(50);
/// The pause if there is nothing to watch.
const IDLE_PAUSE: Duration = Duration::from_millis(500);

/// Watches until the end.
pub(crate) async fn view(run: VideoRun, number: usize) {
    let mut rng = run.rng(number as u64);
    let own_web = number % run.fleet.webs.len().max(1);
    let client = FailoverClient { run, own_web };
    loop {
        let watched = match choose(&client, &mut rng).await {
            Some(id) => watch(&client, id, &mut rng).await,
            None => None,
        };
        let pause = if watched.is_some() { PAUSE } else { IDLE_PAUSE };
        if !client.run.sleep(pause).await {
            return;
        }
    }
}

async fn choose(client: &FailoverClient, rng: &mut StdRng) -> Option<VideoId> {
    let sort = ["newest", "oldest", "title"].choose(rng)?;
    let path = format!("{}?limit=100&sort={sort}", route::VIDEOS);
    let answer = client.get(&path, None, Violation::FailedListing).await?;
    client.run.records().listings += 1;
    let page: Page<Video> = serde_json::from_slice(&answer.bytes).ok()?;
    let is_complete = |video: &&Video| video.state == VideoState::Ready && video.missing_qualities.is_none();
    let ready: Vec<_> = page.items.iter().filter(is_complete).collect();
    ready.choose(rng).map(|video| video.id)
}

/// Reads all files of a video. Files that were read before are sometimes read in ranges.
pub(crate) async fn watch(client: &FailoverClient, id: VideoId, rng: &mut StdRng) -> Option<()> {
    let path = |route: &str| route.replace("{id}", &id.to_string());
    for route in [route::DASH, route::POSTER, route::STORYBOARD, route::STORYBOARD_SPRITE] {
        client.read(&path(route)).await?;
    }
    let mut files = media_files(client, id).await?;
    if rng.random_bool(0.2) {
        files.push(path(route::DOWNLOAD));
    }
    for file in files {
        match client.first_read(&file).filter(|content| content.len_bytes >= 2 && rng.random_bool(0.3)) {
            Some(first) => client.read_in_halves(&file, first).await?,
            None => client.read(&file).await.map(drop)?,
        }
    }
    Some(())
}

/// The paths of the init segments and the segments of all renditions.
pub(super) async fn media_files(client: &FailoverClient, id: VideoId) -> Option<Vec<String>> {
    let (master, mut files) = (route::HLS.replace("{id}", &id.to_string()), Vec::new());
    for playlist in uris(&client.read(&master).await?).iter().map(|uri| resolve(&master, uri)) {
        let text = client.read(&playlist).await?;
        files.extend(uris(&text).iter().map(|uri| resolve(&playlist, uri)));
    }
    if files.is_empty() {
        client.run.violation(Violation::FailedRead, &format!("{master} contains no media"));
        return None;
    }
    Some(files)
}

/// The references in a playlist.
fn uris(playlist: &[u8]) -> Vec<String> {
    match m3u8_rs::parse_playlist_res(playlist) {
        Ok(Playlist::MasterPlaylist(master)) => {
            let audio = master.alternatives.into_iter().filter_map(|alternative| alternative.uri);
            master.variants.into_iter().map(|variant| variant.uri).chain(audio).collect()
        }
        Ok(Playlist::MediaPlaylist(media)) => {
            let segments = media.segments.into_iter();
            segments.flat_map(|segment| segment.map.map(|map| map.uri).into_iter().chain([segment.uri])).collect()
        }
        Err(_) => Vec::new(),
    }
}

/// Resolves a relative reference against `base`.
fn resolve(base: &str, uri: &str) -> String {
    let folder = base.rfind('/').and_then(|slash| base.get(..=slash)).unwrap_or("/");
    format!("{folder}{uri}")
}
