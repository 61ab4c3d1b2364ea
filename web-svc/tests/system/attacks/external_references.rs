//! Playlists, scripts and images that are named like videos and refer to other files or servers.

use triton_testkit::{WebService, clips};

use super::{
    connection_detector::ConnectionDetector,
    outcome::{Outcome, assert_nothing_left, assert_readable, memory_kib, outcome},
};

/// Files that refer to `target`, each with a word that the failure reason must contain.
fn files_that_refer_to(target: &str) -> Vec<(&'static str, String, &'static str)> {
    let hls = format!("#EXTM3U\n#EXT-X-TARGETDURATION:10\n#EXTINF:10,\n{target}\n#EXT-X-ENDLIST\n");
    let key = format!(
        "#EXTM3U\n#EXT-X-TARGETDURATION:10\n#EXT-X-KEY:METHOD=AES-128,URI=\"{target}\"\n#EXTINF:10,\n{target}\n#EXT-X-ENDLIST\n"
    );
    let dash = format!(
        "<?xml version=\"1.0\"?>\n<MPD xmlns=\"urn:mpeg:dash:schema:mpd:2011\" type=\"static\" mediaPresentationDuration=\"PT9S\"><Period>\
         <AdaptationSet mimeType=\"video/mp4\"><Representation id=\"1\" bandwidth=\"1\"><BaseURL>{target}</BaseURL>\
         </Representation></AdaptationSet></Period></MPD>"
    );
    let sdp = "v=0\no=- 0 0 IN IP4 127.0.0.1\ns=x\nc=IN IP4 127.0.0.1\nt=0 0\nm=video 9999 RTP/AVP 96\na=rtpmap:96 H264/90000\n";
    let svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" xmlns:xlink=\"http://www.w3.org/1999/xlink\" width=\"99\" height=\"99\">\
         <image xlink:href=\"{target}\" width=\"99\" height=\"99\"/></svg>"
    );
    vec![
        ("hls.mp4", hls.clone(), "HLS playlist"),
        ("key.mp4", key, "HLS playlist"),
        ("concat.mp4", format!("ffconcat version 1.0\nfile '{target}'\n"), "ffconcat"),
        ("dash.mp4", dash, "DASH"),
        ("sdp.mp4", sdp.to_owned(), "SDP"),
        ("svg.mp4", svg, "SVG"),
        // The same playlist after the first bytes of a container, which hide it from content sniffing.
        ("head.mp4", format!("\0\0\0\x14ftypisom\0\0\0\0isom\n{hls}"), "damaged"),
        ("head.flv", format!("FLV\x01\x05\0\0\0\t\0\0\0\0\n{hls}"), ""),
        ("head.ogv", format!("OggS\n{hls}"), ""),
        ("head.mp3", format!("ID3\x04\0\0\0\0\0\0\n{hls}"), ""),
        ("head.wav", format!("RIFF\0\0\0\0WAVE\n{hls}"), ""),
        ("head.flac", format!("fLaC\0\0\0\x22\n{hls}"), ""),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn external_references_are_refused_and_never_opened() {
    let (dir, detector) = (tempfile::tempdir().unwrap(), ConnectionDetector::start());
    // A real video, so that opening the reference would succeed.
    let local = clips::clip(dir.path(), "local.mp4", 1, "320x180");
    let web = WebService::start(&["--sandbox", "required"]).await;
    let memory_before_kib = memory_kib(&web);
    let (path, remote) = (local.display().to_string(), format!("{}/x.ts", detector.url()));
    for target in [format!("file://{path}"), path, remote] {
        for (name, content, word) in files_that_refer_to(&target) {
            let Outcome::Failed(reason) = outcome(&web, name, content.into_bytes()).await else {
                panic!("{name} became a video")
            };
            assert!(reason.contains(word), "{name}: {reason}");
            assert_readable(name, &reason);
        }
    }
    assert!(!detector.was_connected(), "the service opened a reference");
    assert_nothing_left(&web, memory_before_kib).await;
}
