//! Captions of a video whose first transcode fails.

use std::path::Path;

use triton_api::rest::{caption::CaptionOrigin, video::VideoState};
use triton_testkit::{WebService, eventually};

use crate::{
    READY_DEADLINE,
    api::videos::caption_files::{UPLOADED, blobs, listed, put, video_with_captions},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retry_keeps_uploaded_captions_and_reads_embedded_ones_again() {
    let dir = tempfile::tempdir().unwrap();
    let broken = dir.path().join("broken");
    std::fs::write(&broken, "").unwrap();
    let path = failing_ffmpeg(dir.path(), &broken);
    let web = WebService::start_with(&[], |program| program.env("PATH", &path)).await;
    let id = web.upload(&video_with_captions(dir.path())).await.id;
    let client = web.client();
    put(&web, id, "en", UPLOADED).await;
    eventually(READY_DEADLINE, || async { client.video(id).await.unwrap().state == VideoState::Failed }).await;
    assert_eq!(listed(&web, id).await, [("en".to_owned(), CaptionOrigin::Uploaded)]);

    std::fs::remove_file(&broken).unwrap();
    client.retry(id).await.unwrap();
    let video = web.ready(id, READY_DEADLINE).await;
    assert!(video.playback.is_some());
    assert_eq!(
        listed(&web, id).await,
        [("de".to_owned(), CaptionOrigin::Embedded), ("en".to_owned(), CaptionOrigin::Uploaded)]
    );
    assert!(web.text(&video.captions[1].url).await.contains("uploaded"));
    client.delete_permanently(id).await.unwrap();
    web.tidy_until(|| async { blobs(&web).await == 0 }).await;
}

/// Returns a `PATH` with a fake ffmpeg that fails to encode while the file `broken` exists.
pub(crate) fn failing_ffmpeg(dir: &Path, broken: &Path) -> String {
    use std::os::unix::fs::PermissionsExt as _;
    let bin = dir.join("bin");
    std::fs::create_dir(&bin).unwrap();
    let path = std::env::var("PATH").unwrap();
    let script = format!(
        "#!/bin/sh\nPATH='{path}'\ncase \"$*\" in *-crf*) if [ -e '{}' ]; then echo 'Invalid data found' >&2; exit 1; fi;; esac\n\
         exec ffmpeg \"$@\"\n",
        broken.display()
    );
    std::fs::write(bin.join("ffmpeg"), script).unwrap();
    std::fs::set_permissions(bin.join("ffmpeg"), std::fs::Permissions::from_mode(0o755)).unwrap();
    format!("{}:{path}", bin.display())
}
