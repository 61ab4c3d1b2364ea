//! The ladder of a video without movement, and the setting that turns it off.

use triton_testkit::{WebService, clips};

use crate::READY_DEADLINE;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slide_gets_fewer_renditions_unless_the_full_ladder_is_requested() {
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("slide.mp4");
    let slide = "-f lavfi -i testsrc2=s=640x360:r=25,trim=end_frame=1,loop=274:1 -c:v libx264 -preset veryfast";
    clips::generate(&clip, &slide.split(' ').collect::<Vec<_>>());
    let cases: [(&[&str], &[&str]); 2] = [(&[], &["360p", "144p"]), (&["--ladder", "full"], &["360p", "240p", "144p"])];
    for (arguments, expected) in cases {
        let web = WebService::start(arguments).await;
        let video = web.ready(web.upload(&clip).await.id, READY_DEADLINE).await;
        let names: Vec<&str> = video.renditions.iter().map(|rendition| rendition.name.as_str()).collect();
        assert_eq!(names, expected, "{arguments:?}");
        let playback = video.playback.unwrap();
        for manifest in [&playback.dash, &playback.hls] {
            assert_eq!(clips::complaints(&format!("{}{manifest}", web.origin)), "", "{manifest}");
        }
    }
}
