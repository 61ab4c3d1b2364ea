//! The owner can undo the mending of the sound.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::WebService;

use super::edited_video::EditedVideo;
use crate::support::{
    callers::Caller,
    fixture::{click_times, make, numbered},
};

/// The number of tones that are loud in the audio that plays.
async fn loud_tones(video: &EditedVideo) -> usize {
    let renditions = video.renditions().await;
    let audio = &renditions.iter().find(|(name, _)| name == "audio-0").unwrap().1;
    click_times(&video.save(&video.owner, audio).await).len()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn choice_of_the_sound_holds_with_and_without_cuts() {
    let web = WebService::start(&[]).await;
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("quiet.mkv");
    let tones =
        ["-f", "lavfi", "-i", "aevalsrc='0.03*between(mod(t,1),0.4,0.5)*sin(2*PI*1000*t)':d=4"].map(str::to_owned);
    make(&clip, &[numbered("25", 100, "160:90"), tones.to_vec()].concat(), "-c:v libx264 -preset ultrafast -c:a flac");
    let video = EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await;
    assert_eq!(video.cut(&[1000..3000]).await["notices"][0]["kind"], "sound-raised");
    assert_eq!(loud_tones(&video).await, 2);

    let queued = video.send(Method::PUT, "/sound", json!({"mended": false}), 202).await;
    assert_eq!((&queued["playable"], &queued["notices"][0]["kind"]), (&json!(true), &json!("sound-pending")));
    assert_eq!(video.owner.ready(&video.id).await["notices"][0]["kind"], "sound-as-recorded");
    video.assert_shows(&[25..75]).await;
    assert_eq!(loud_tones(&video).await, 0);

    assert_eq!(video.send(Method::DELETE, "/cuts", Value::Null, 200).await["state"], "ready");
    assert_eq!(loud_tones(&video).await, 0);
    video.send(Method::PUT, "/sound", json!({"mended": true}), 202).await;
    video.owner.ready(&video.id).await;
    assert_eq!(loud_tones(&video).await, 4);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_track_is_mended_after_its_encoding_has_heard_it() {
    let web = WebService::start(&[]).await;
    let dir = tempfile::tempdir().unwrap();
    let clip = dir.path().join("two.mkv");
    let tones = |level: f32| {
        let source = format!("aevalsrc='{level}*between(mod(t,1),0.4,0.5)*sin(2*PI*1000*t)':d=4");
        ["-f", "lavfi", "-i", &source].map(str::to_owned).to_vec()
    };
    let inputs = [numbered("25", 100, "160:90"), tones(0.8), tones(0.03)].concat();
    make(&clip, &inputs, "-map 0 -map 1 -map 2 -c:v libx264 -preset ultrafast -c:a flac");
    let video = EditedVideo::upload(&Caller::anonymous(&web.origin), dir, &clip).await;
    assert_eq!(video.owner.ready(&video.id).await["notices"][0]["kind"], "sound-raised");
    let renditions = video.renditions().await;
    let audio = &renditions.iter().find(|(name, _)| name == "audio-1").unwrap().1;
    assert_eq!(click_times(&video.save(&video.owner, audio).await).len(), 4);
}
