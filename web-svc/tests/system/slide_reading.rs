//! Slides, with ffmpeg and tesseract in the sandbox.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::rest::slides::{Slide, SlideSupport, Slides, SlidesState};
use triton_testkit::{SlideShow, WebService, clips, eventually};

use crate::{
    READY_DEADLINE,
    support::{
        backups::Backups,
        callers::{Caller, People},
    },
};

const ON: &[&str] = &["--slides", "on"];

/// Waits until the video at this path has been read.
async fn slides(caller: &Caller, video: &str) -> Vec<Slide> {
    let path = format!("{video}/slides");
    eventually(READY_DEADLINE, async || caller.json(&path).await["state"] != "reading").await;
    let slides: Slides = serde_json::from_value(caller.json(&path).await).unwrap();
    assert_eq!(slides.state, SlidesState::Done);
    slides.items
}

/// Compares the slides with these numbers in the slide show, and with their starts.
fn assert_slides(slides: &[Slide], expected: &[(usize, u64)]) {
    assert_eq!(slides.len(), expected.len(), "{slides:#?}");
    for (slide, &(number, start_ms)) in slides.iter().zip(expected) {
        assert!((start_ms..=start_ms + 1000).contains(&slide.start_ms), "{slide:?}");
        assert!(SlideShow::words_found(number, &slide.text) >= 21, "{slide:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guest_gets_the_slides_of_a_lecture_unless_they_are_hidden_or_cut_out() {
    let web = WebService::start(ON).await;
    let dir = tempfile::tempdir().unwrap();
    let People { anonymous, owner, .. } = People::of(&web).await;
    let clip = dir.path().join("lecture.mp4");
    SlideShow { seconds: &[6, 3, 3], height: 360, speaker_percent: 41 }.generate(&clip);
    let id = owner.upload(&clip, "private").await;
    let video = format!("/api/v1/videos/{id}");
    owner.ready(&id).await;
    assert_slides(&slides(&owner, &video).await, &[(0, 0), (1, 6000), (2, 9000)]);

    let link = owner.send(Method::POST, &format!("{video}/links"), json!({}), 201).await;
    let token = link["url"].as_str().unwrap().rsplit('/').next().unwrap();
    let opened = anonymous.send(Method::POST, &format!("/api/v1/links/{token}"), json!({}), 200).await;
    assert_eq!(opened["slide_count"], 3);
    let (grant, _) = opened["playback"]["hls"].as_str().unwrap().split_once("/media/").unwrap();
    let granted = format!("{grant}{video}");
    let picture = slides(&anonymous, &granted).await.remove(0).picture;
    let (_, jpeg) = anonymous.get(&picture).await;
    assert!(jpeg.starts_with(b"\xFF\xD8") && jpeg.ends_with(b"\xFF\xD9"));
    assert_eq!(anonymous.status(Method::GET, picture.strip_prefix(grant).unwrap()).await, 404);
    assert_eq!(anonymous.status(Method::POST, &format!("{granted}/slides")).await, 404, "a grant only plays");

    let hidden = owner.send(Method::PATCH, &video, json!({"slides_hidden": true}), 200).await;
    assert_eq!((&hidden["slides_hidden"], &hidden["slide_count"]), (&json!(true), &Value::Null));
    assert_eq!(anonymous.status(Method::GET, &picture).await, 404);
    owner
        .send(Method::PUT, &format!("{video}/cuts"), json!({"keep": [{"start_ms": 9000, "end_ms": 12_000}]}), 202)
        .await;
    owner.ready(&id).await;
    assert_slides(&slides(&owner, &video).await, &[]);
    owner.send(Method::PATCH, &video, json!({"slides_hidden": false}), 200).await;
    assert_slides(&slides(&anonymous, &granted).await, &[(2, 0)]);
    assert_eq!(anonymous.status(Method::GET, &picture).await, 404);

    assert_eq!(owner.status(Method::DELETE, &format!("{video}/links/{}", link["id"].as_str().unwrap())).await, 204);
    assert_eq!(anonymous.status(Method::GET, &format!("{granted}/slides")).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_existing_video_is_read_in_pieces_despite_a_kill_and_its_slides_are_backed_up() {
    let (mut web, backups) = (WebService::start(&[]).await, Backups::in_directory());
    let (caller, clip) = (Caller::anonymous(&web.origin), backups.dir.path().join("long.mp4"));
    let text = |word: &str, when: &str| format!("drawtext=text={word}:fontsize=16:x=20:y=30:enable='{when}'");
    let texts = [text("Morning", "lt(t,290)"), text("Afternoon", "between(t,290,304)"), text("Evening", "gt(t,304)")];
    let graph = format!("color=white:s=160x90:r=1:d=310,{}", texts.join(","));
    clips::generate(&clip, &["-f", "lavfi", "-i", &graph, "-pix_fmt", "yuv420p"]);
    let id = web.ready(web.upload(&clip).await.id, READY_DEADLINE).await.id;
    let video = format!("/api/v1/videos/{id}");
    assert_eq!(web.client().slides(id).await.unwrap().state, SlidesState::Unread);
    assert_eq!(caller.status(Method::POST, &format!("{video}/slides")).await, 409);

    web.process.restart_with("--slides=on");
    let readiness = format!("{}/readyz", web.origin);
    web.process.wait_ready(&readiness, READY_DEADLINE).await;
    web.client().read_slides(id).await.unwrap();
    eventually(READY_DEADLINE, async || web.client().slides(id).await.unwrap().progress > 0.0).await;
    web.restart().await;
    let found = slides(&Caller::anonymous(&web.origin), &video).await;
    let texts: Vec<_> = found.iter().map(|slide| (slide.start_ms / 5000 * 5, slide.text.as_str())).collect();
    assert_eq!(texts, [(0, "Morning"), (290, "Afternoon"), (305, "Evening")]);

    let restored = WebService::start(&[]).await;
    backups.run(&web, "create --renditions", 0);
    backups.run(&restored, "restore", 0);
    assert_eq!(restored.client().slides(id).await.unwrap().items, found);
    assert_eq!(Caller::anonymous(&restored.origin).status(Method::GET, &found[2].picture).await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn titles_are_read_in_any_colour_on_any_band() {
    let web = WebService::start(ON).await;
    let dir = tempfile::tempdir().unwrap();
    let caller = Caller::anonymous(&web.origin);
    let clip = dir.path().join("bands.mp4");
    let shown = [
        ("Deserts", "white", "0x5b9bd5", "Dunes wander with the wind"),
        ("Glaciers", "black", "0x4472c4", "Snow turns into dense ice"),
        ("Volcanoes", "0xffc000", "white", "Magma rises through cracks"),
    ];
    let filters = shown.iter().enumerate().map(|(at, (title, ink, band, line))| {
        let when = format!("enable='eq(floor(t/4),{at})'");
        format!(
            "drawbox=0:0:iw:74:{band}:fill:{when},drawtext=text={title}:fontsize=30:fontcolor={ink}:x=30:y=22:{when},\
             drawtext=text={line}:fontsize=20:x=30:y=120:{when}"
        )
    });
    let graph = format!("color=white:s=480x360:r=2:d=12,{}", filters.collect::<Vec<_>>().join(","));
    clips::generate(&clip, &["-f", "lavfi", "-i", &graph, "-pix_fmt", "yuv420p"]);
    let video = format!("/api/v1/videos/{}", web.ready(web.upload(&clip).await.id, READY_DEADLINE).await.id);
    let texts: Vec<String> = slides(&caller, &video).await.into_iter().map(|slide| slide.text).collect();
    assert_eq!(texts, shown.map(|(title, _, _, line)| format!("{title}\n{line}")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_without_slides_keeps_its_etag() {
    let web = WebService::start(ON).await;
    let dir = tempfile::tempdir().unwrap();
    let (caller, clip) = (Caller::anonymous(&web.origin), dir.path().join("bars.mp4"));
    clips::generate(&clip, &["-f", "lavfi", "-i", "smptebars=s=160x90:d=3"]);
    let video = format!("/api/v1/videos/{}", web.ready(web.upload(&clip).await.id, READY_DEADLINE).await.id);
    let etag = async || caller.request(Method::GET, &video).send().await.unwrap().headers()["etag"].clone();
    let before = etag().await;
    assert_slides(&slides(&caller, &video).await, &[]);
    assert_eq!(etag().await, before);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_without_tesseract_works_and_says_so() {
    let dir = tempfile::tempdir().unwrap();
    for tool in ["ffmpeg", "ffprobe"] {
        std::os::unix::fs::symlink(clips::installed(tool), dir.path().join(tool)).unwrap();
    }
    let web = WebService::start_with(ON, |program| program.env("PATH", dir.path())).await;
    assert_eq!(web.client().health().await.unwrap().slides, Some(SlideSupport::Missing));
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    web.ready(id, READY_DEADLINE).await;
    assert_eq!(web.client().slides(id).await.unwrap().state, SlidesState::Unread);
    assert!(web.client().read_slides(id).await.unwrap_err().to_string().contains("tesseract"));
}
