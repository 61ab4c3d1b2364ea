//! Text tracks, chapters and notices get from the uploaded file to the API and the manifests.

use triton_api::rest::file_notice::kind;
use triton_testkit::{WebService, clips};

use crate::READY_DEADLINE;

const METADATA: &str = ";FFMETADATA1\nlocation=+41.8902+012.4922/\n\
    [CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=1\ntitle=Inizio\n[CHAPTER]\nTIMEBASE=1/1\nSTART=1\nEND=3\ntitle=Fine\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_has_all_text_tracks_and_the_chapters_of_its_file() {
    let dir = tempfile::tempdir().unwrap();
    let mut arguments = "-f lavfi -i testsrc2=s=64x36:r=5:d=3".to_owned();
    let cue = |text: &str| format!("1\n00:00:01,000 --> 00:00:02,000\n{text}\n");
    for (name, text) in [("a.txt", METADATA.to_owned()), ("a.srt", cue("Che fatica")), ("b.srt", cue("Andiamo"))] {
        std::fs::write(dir.path().join(name), text).unwrap();
        arguments = format!("{arguments} -i {}", dir.path().join(name).display());
    }
    arguments += " -map 0 -map 2 -map 3 -map_metadata 1 -c:v libx264 -preset ultrafast -pix_fmt yuv420p -c:s srt \
                  -metadata:s:s language=ita -metadata:s:s:0 title=Commento -disposition:s:0 default";
    let file = dir.path().join("film.mkv");
    clips::generate(&file, &arguments.split_whitespace().collect::<Vec<_>>());

    let web = WebService::start(&[]).await;
    let video = web.ready(web.upload(&file).await.id, READY_DEADLINE).await;
    let captions: Vec<_> = video.captions.iter().map(|one| (one.language.as_str(), one.label.as_deref())).collect();
    assert_eq!(captions, [("it", None), ("it-x-2", Some("Commento"))]);
    assert!(web.text(&video.captions[0].url).await.ends_with("\nAndiamo\n"));
    assert!(web.text(&video.captions[1].url).await.ends_with("\nChe fatica\n"));
    let playback = video.playback.as_ref().unwrap();
    assert!(web.text(&playback.dash).await.contains("../captions/it-x-2.vtt"));
    let master = web.text(&playback.hls).await;
    let commentary = master.lines().find(|line| line.contains("captions/it-x-2.m3u8")).unwrap();
    assert!(commentary.contains(r#"NAME="Commento""#) && !commentary.contains("AUTOSELECT=YES"), "{master}");
    let chapters: Vec<_> = video.chapters.iter().map(|chapter| (chapter.start_ms, &*chapter.title)).collect();
    assert_eq!(chapters, [(0, "Inizio"), (1000, "Fine")]);
    assert_eq!(video.notices.iter().map(|notice| &*notice.kind).collect::<Vec<_>>(), [kind::LOCATION]);
}
