//! Recordings whose sender is gone become videos, and those whose sender only pauses do not.

use std::time::Duration;

use triton_testkit::{WebService, Work, clips};

use crate::{
    SETTLE_DEADLINE,
    api::tus::{assert_download, ended_uploads::edit},
    support::{
        fixture::{run, words},
        sized_clip::clip,
        tus_client::{Tus, UPLOADS, id_of},
    },
};

const PART: usize = 8 << 20;
const WEBM: &str = "-c:v libvpx -deadline realtime -c:a libopus -live 1";
const MP4: &str = "-preset ultrafast -g 30 -movflags frag_keyframe+empty_moov+default_base_moof";

/// Begins an upload of unknown length with these bytes.
async fn begin(tus: &Tus, metadata: &str, content: &[u8]) -> String {
    let headers = [("upload-defer-length", "1"), ("upload-metadata", metadata)];
    let created = tus.send("POST", UPLOADS, &headers, Vec::new()).await;
    let path = created.header("location").unwrap().to_owned();
    assert_eq!(tus.patch(&path, 0, content).await.status, 204);
    path
}

/// The first three quarters of a recording of 8 seconds that states no duration, as browsers write it.
fn cut_off(name: &str, options: &str) -> Vec<u8> {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join(name);
    let inputs = "-f lavfi -i testsrc2=size=160x90:rate=30:duration=8 -f lavfi -i sine=duration=8";
    clips::generate(&file, &inputs.split(' ').chain(options.split(' ')).collect::<Vec<_>>());
    let mut content = std::fs::read(file).unwrap();
    content.truncate(content.len() / 4 * 3);
    content
}

const ABANDONED_AFTER: Duration = Duration::from_secs(300);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn abandoned_recordings_become_videos_with_all_stored_bytes() {
    let (webm, mp4, long) = (cut_off("live.webm", WEBM), cut_off("live.mp4", MP4), clip(PART + 1_000));
    let web = WebService::start(&[]).await;
    let tus = Tus::new(&web);
    // These two begin first, so the janitor would also end them first.
    let paused = begin(&tus, "recording", &webm[..10_000]).await;
    let unmarked = begin(&tus, "", &webm).await;
    let empty = begin(&tus, "recording", &[]).await;
    let cut_off = [(begin(&tus, "recording", &webm).await, &webm), (begin(&tus, "recording", &mp4).await, &mp4)];
    // As after a crash between storing the first part and committing it.
    let behind = begin(&tus, "recording", &long[..PART]).await;
    edit(&web, &behind, |record| record.offset_bytes = 0).await;

    web.round(Work::Janitor).await;
    web.pass(ABANDONED_AFTER / 2).await;
    assert_eq!(tus.patch(&paused, 10_000, &[]).await.status, 204);
    web.pass(ABANDONED_AFTER / 2).await;
    web.round(Work::Janitor).await;
    for path in [&behind, &cut_off[0].0, &cut_off[1].0] {
        web.ready(id_of(path).parse().unwrap(), SETTLE_DEADLINE).await;
    }

    assert_download(&web, id_of(&behind), &long[..PART]).await;
    for (path, content) in &cut_off {
        assert_download(&web, id_of(path), content).await;
        let sent = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&sent, content).unwrap();
        let sent = frames(sent.path().to_str().unwrap());
        let played = frames(&format!("{}/media/{}/master.m3u8", web.origin, id_of(path)));
        // The last fragment of an MP4 file names all of its 30 frames, also if some have not arrived.
        let named = if *content == &mp4 { sent.next_multiple_of(30) } else { sent };
        assert!(sent > 150 && (sent..=named + 1).contains(&played), "{played} of {sent} frames");
        assert_eq!(tus.head(path).await.header("upload-length"), Some(&*content.len().to_string()));
    }
    web.tidy_until(|| async { tus.head(&empty).await.status == 410 }).await;
    for path in [&paused, &unmarked] {
        assert_eq!(tus.head(path).await.header("upload-defer-length"), Some("1"));
    }
}

/// The number of frames that can be decoded.
fn frames(source: &str) -> u32 {
    let options = words("-v quiet -select_streams v:0 -count_frames -show_entries stream=nb_read_frames -of json");
    let answer: serde_json::Value =
        serde_json::from_slice(&run("ffprobe", &[&options[..], &[source]].concat()).0).unwrap();
    answer["streams"][0]["nb_read_frames"].as_str().unwrap().parse().unwrap()
}
