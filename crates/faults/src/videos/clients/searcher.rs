//! The searcher lists and searches videos on each web service in turn, and counts unfinished videos.

use std::{sync::Arc, time::Duration};

use rand::RngExt;
use triton_api::{
    Page,
    rest::video::{Video, VideoState, route},
};

use crate::{
    counts::UPLOADS,
    guarantee::Violation,
    videos::{clients::failover_client::FailoverClient, run_records::VideoRun},
};

const PAUSE: Duration = Duration::from_millis(250);

/// Searches until the end.
pub(crate) async fn search(run: VideoRun) {
    let mut rng = run.rng(200);
    let mut own_web = 0;
    while run.sleep(PAUSE).await {
        let client = FailoverClient { run: Arc::clone(&run), own_web };
        if let Some(videos) = all_videos(&client).await {
            let unfinished = videos.iter().filter(|video| is_unfinished(video)).count();
            run.records().unfinished = unfinished;
            if !videos.is_empty() {
                let video = videos.get(rng.random_range(0..videos.len()));
                find(&client, video).await;
            }
        }
        own_web = (own_web + 1) % run.fleet.webs.len().max(1);
    }
}

/// Returns true if a video is not finished yet.
pub(crate) fn is_unfinished(video: &Video) -> bool {
    matches!(video.state, VideoState::Queued | VideoState::Processing)
}

/// All pages of the list of videos.
pub(crate) async fn all_videos(client: &FailoverClient) -> Option<Vec<Video>> {
    let (mut videos, mut cursor) = (Vec::new(), String::new());
    loop {
        let path = format!("{}?limit=100&sort=oldest{cursor}", route::VIDEOS);
        let answer = client.get(&path, None, Violation::FailedListing).await?;
        client.run.records().listings += 1;
        let page: Page<Video> = serde_json::from_slice(&answer.bytes).ok()?;
        videos.extend(page.items);
        match page.next_cursor {
            Some(next) => cursor = format!("&cursor={next}"),
            None => return Some(videos),
        }
    }
}

/// Searches for a video by its title. Only titles from the upload are expected to be found.
async fn find(client: &FailoverClient, video: Option<&Video>) {
    let Some(video) = video else { return };
    let path = format!("{}?q={}", route::VIDEOS, video.title.replace(' ', "%20"));
    let Some(answer) = client.get(&path, None, Violation::FailedListing).await else { return };
    client.run.records().listings += 1;
    let found = serde_json::from_slice::<Page<Video>>(&answer.bytes)
        .is_ok_and(|page| page.items.iter().any(|found| found.id == video.id));
    // Editors may change titles between the list and the search.
    if !found && video.title.starts_with("upload ") {
        client.run.count(UPLOADS, "searches that did not find a video of the list");
    }
}
