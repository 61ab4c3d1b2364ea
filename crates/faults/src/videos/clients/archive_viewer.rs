//! Watches videos that wait for viewers: a copied one, and one whose segments are encoded when somebody asks for them.

use std::{sync::Arc, time::Duration};

use anyhow::Context as _;
use bytes::Bytes;
use tokio::time::sleep;
use triton_api::{VideoId, rest::video::VideoState};
use triton_testkit::clips;

use super::{
    failover_client::FailoverClient,
    form_upload::{UploadOutcome, post_with},
    viewer::media_files,
};
use crate::{guarantee::Violation, videos::run_records::VideoRun};

/// The section of the report.
pub(crate) const ARCHIVE: &str = "Reads of videos that wait for viewers";
/// The input and the options of each clip. Shorter ones would get all their qualities at once.
const CLIPS: [(&str, &str, &str); 2] = [
    ("copied.mp4", "testsrc2=size=640x360:rate=5:duration=12", "-preset veryfast -g 10 -b:v 200k"),
    ("on-request.mkv", "testsrc2=size=160x90:rate=2:duration=240", "-preset ultrafast -g 4"),
];
/// With this pause, a short run never runs out of segments that nobody has watched.
const PAUSE: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Uploads both videos, and waits until every web service has them ready.
pub(crate) async fn upload_archive(run: &VideoRun) -> anyhow::Result<Vec<VideoId>> {
    let mut ids = Vec::new();
    for (name, input, options) in CLIPS {
        let file = tokio::task::block_in_place(|| clip(name, input, options))?;
        let outcome = post_with(&run.http, run.origin(0), "?encode=when-watched", name, file).await;
        let UploadOutcome::Acknowledged(id) = outcome else {
            anyhow::bail!("the upload of {name} has failed: {outcome:?}");
        };
        for web in 0..run.fleet.webs.len() {
            while !run.web(web).video(id).await.is_ok_and(|video| video.state == VideoState::Ready) {
                sleep(POLL_INTERVAL).await;
            }
        }
        let missing =
            run.web(0).video(id).await?.missing_qualities.with_context(|| format!("{name} has all qualities"))?;
        anyhow::ensure!(missing.on_request == name.starts_with("on-request"), "{name} has {missing:?}");
        ids.push(id);
    }
    Ok(ids)
}

/// Reads one file after the other until the end, each through another web service.
pub(crate) async fn watch_slowly(run: VideoRun, id: VideoId) {
    let client = |own_web| FailoverClient { run: Arc::clone(&run), own_web };
    let files = media_files(&client(0), id).await.unwrap_or_default();
    for (number, path) in files.iter().cycle().enumerate() {
        // A segment that could not be stored may have other bytes the next time.
        let answer = client(number).get(path, None, Violation::FailedRead).await;
        if answer.is_some_and(|answer| !answer.bytes.windows(4).any(|name| name == b"mdat" || name == b"moov")) {
            run.violation(Violation::WrongBytes, &format!("{path} is no part of an MP4 file"));
        }
        run.count(ARCHIVE, if path.contains("/early/") { "files that are encoded on request" } else { "copied files" });
        if !run.sleep(PAUSE).await {
            return;
        }
    }
}

fn clip(name: &str, input: &str, options: &str) -> anyhow::Result<Bytes> {
    let dir = tempfile::tempdir()?;
    let file = dir.path().join(name);
    let arguments = ["-f", "lavfi", "-i", input, "-c:v", "libx264", "-pix_fmt", "yuv420p"];
    clips::generate(&file, &arguments.into_iter().chain(options.split(' ')).collect::<Vec<_>>());
    Ok(std::fs::read(file)?.into())
}
