//! Broken sound becomes audible, in the early audio as in the final one.

use tokio_util::sync::CancellationToken;
use triton_api::rest::file_notice::kind;
use triton_media::{EarlyPiece, EarlyTrack, PipelineError, Plan, SoundVerdict};

use crate::{
    fixture::{click_times, make, numbered, run, words},
    test_bench::{TestBench, publish_output},
};

/// A tone in the first 0.6 s of each second. In both channels, it has about -2 LUFS.
const VOICE: &str = "lt(mod(t,1),0.6)*sin(2*PI*1000*t)";

/// Makes `a.mkv` with these tracks, and plans it.
async fn plan(bench: &TestBench, seconds: u32, tracks: &[&str]) -> Plan {
    let mut inputs = numbered("5", 5 * seconds, "32:32");
    let mut options = "-c:v libx264 -c:a flac -map 0".to_owned();
    for (number, track) in (1..).zip(tracks) {
        let source = format!("aevalsrc='{}':s=8000:d={seconds}", track.replace("VOICE", VOICE));
        inputs.extend(["-f".to_owned(), "lavfi".to_owned(), "-i".to_owned(), source]);
        options = format!("{options} -map {number}");
    }
    make(&bench.path("a.mkv"), &inputs, &options);
    bench.plan("a.mkv").await
}

fn kinds(plan: &Plan) -> Vec<&str> {
    plan.info.notices.iter().map(|notice| notice.kind.as_str()).collect()
}

fn assert_lufs(file: &str, filter: &str, expected: f64) {
    let (_, report) = run("ffmpeg", &words(&format!("-i {file} -af {filter},ebur128=dualmono=1 -f null -")));
    let lufs: f64 = words(report.rsplit("I:").next().unwrap())[0].parse().unwrap();
    assert!((lufs - expected).abs() < 1.0, "{lufs} LUFS instead of {expected}");
}

#[tokio::test]
async fn quiet_voice_is_equally_loud_in_early_and_final_audio() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 12, &["0.01*VOICE"]).await;
    assert_eq!((kinds(&plan), plan.is_mono()), (vec![kind::SOUND_RAISED], true));
    let mut published = bench.publish_audio("a.mkv", plan).await;
    let piece = EarlyPiece { track: EarlyTrack::Audio(0), first: 3, count: 1 };
    let source = bench.server.source("a.mkv");
    let cancel = CancellationToken::new();
    let early = bench.pipeline.encode_early_audio(&published.plan, piece, &source, bench.directory.path(), &cancel);
    publish_output(&published.root, &early.await.unwrap().renditions[0], &mut published.audio);
    for track in &published.audio {
        assert_lufs(&published.assembled(track), "anull", -18.0);
    }
}

#[tokio::test]
async fn voice_in_opposite_phase_plays_on_one_speaker() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 4, &["0.1*VOICE|-0.1*VOICE"]).await;
    assert_eq!(kinds(&plan), [kind::SOUND_CENTRED]);
    let published = bench.publish_audio("a.mkv", plan).await;
    assert_lufs(&published.assembled(&published.audio[0]), "pan=mono|c0=0.5*c0+0.5*c1", -22.0);
}

#[tokio::test]
async fn centred_sound_stays_in_step() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 4, &["0|0.3*VOICE*gt(mod(t,1),0.3)"]).await;
    assert_eq!(kinds(&plan), [kind::SOUND_CENTRED]);
    let published = bench.publish_audio("a.mkv", plan).await;
    let starts = click_times(&published.assembled(&published.audio[0]));
    assert!(starts.len() == 4 && starts.iter().all(|start| (start.fract() - 0.3).abs() < 0.003), "{starts:?}");
}

#[tokio::test]
async fn microphone_plays_before_a_track_with_hiss() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 4, &["0.02*(random(0)-0.5)", "0.2*VOICE"]).await;
    assert_eq!((kinds(&plan), plan.audio[0].track.index), (vec![kind::SOUND_TRACK_CHANGED], 2));
}

#[tokio::test]
async fn quiet_middle_of_an_ordinary_recording_changes_nothing() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 130, &["if(between(t,0,90),0.01,0.2)*VOICE"]).await;
    assert_eq!((kinds(&plan).len(), plan.audio[0].track.mending), (0, None));
}

#[tokio::test]
async fn unusable_track_makes_way_for_the_next() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 1, &["0.2*VOICE", "0.2*VOICE|0"]).await;
    let plan = PipelineError::UnusableAudio { position: 0, detail: String::new() }.avoiding_plan(plan).unwrap();
    assert_eq!(kinds(&plan), [kind::AUDIO_TRACK_LEFT_OUT]);
    assert_eq!((plan.audio.len(), plan.audio[0].name.as_str(), plan.audio[0].track.index), (1, "audio-0", 2));
}

/// Makes and plans a track of this many channels without names, of which one has a fifth of [`VOICE`].
async fn plan_with_channels(bench: &TestBench, count: usize, channel: usize) -> Plan {
    let (voice, _) = run("ffmpeg", &words(&format!("-f lavfi -i aevalsrc='0.2*{VOICE}':s=8000:d=4 -f s16le -")));
    let mut samples = vec![0; voice.len() * count];
    for (frame, sample) in samples.chunks_mut(2 * count).zip(voice.chunks(2)) {
        frame[2 * channel..][..2].copy_from_slice(sample);
    }
    std::fs::write(bench.path("a.raw"), samples).unwrap();
    let raw = format!("-guess_layout_max 0 -f s16le -ar 8000 -ac {count} -i {}", bench.path("a.raw").display());
    let inputs = [numbered("5", 20, "32:32"), raw.split(' ').map(str::to_owned).collect()].concat();
    make(&bench.path("a.mkv"), &inputs, "-c:v libx264 -c:a pcm_s16le");
    bench.plan("a.mkv").await
}

#[tokio::test]
async fn voice_plays_from_any_channel_without_a_name() {
    for (count, channel, lufs) in [(3, 2, -19.0), (6, 3, -19.0), (12, 9, -16.0)] {
        let bench = TestBench::start().await;
        let plan = plan_with_channels(&bench, count, channel).await;
        assert_eq!(kinds(&plan), [""; 0], "{count}");
        let published = bench.publish_audio("a.mkv", plan).await;
        assert_lufs(&published.assembled(&published.audio[0]), "anull", lufs);
    }
}

#[tokio::test]
async fn owner_is_told_if_only_two_of_many_channels_play() {
    let bench = TestBench::start().await;
    let plan = plan_with_channels(&bench, 12, 0).await;
    assert!(kinds(&plan).contains(&kind::CHANNELS_LEFT_OUT));
}

#[tokio::test]
async fn loud_passage_that_the_samples_miss_ends_the_mending() {
    let bench = TestBench::start().await;
    let plan = plan(&bench, 160, &["if(between(t,138,142),0.4,0.02)*VOICE"]).await;
    assert_eq!(kinds(&plan), [kind::SOUND_RAISED]);
    let Some(SoundVerdict::Needs(plan)) = bench.judge_audio("a.mkv", plan).await.1.pop() else { panic!() };
    let track = &plan.audio[0].track;
    assert_eq!((kinds(&plan).len(), track.mending, track.is_sampled), (0, None, false));
}

#[tokio::test]
async fn trouble_in_a_part_gets_a_notice_with_its_time() {
    let speech = "lt(mod(t,0.4),0.2)*sin(2*PI*1000*t)";
    for (track, expected) in [
        ("if(lt(t,8),0.3,0.01)*SPEECH", Some((kind::SOUND_PARTLY_QUIET, 8000))),
        ("0.2*SPEECH*lt(t,4)|0.2*SPEECH", Some((kind::SOUND_PARTLY_ONE_SIDED, 4000))),
        ("0.4*sin(2*PI*1500*t)|0.1*SPEECH", Some((kind::SOUND_DROWNED, 0))),
        // Soft music, and a short pause on one side.
        ("if(lt(t,8),0.3,0.01)*(2+sin(t))/2*sin(2*PI*440*t)", None),
        ("0.2*SPEECH*gt(t,4)|0.2*SPEECH", None),
    ] {
        let bench = TestBench::start().await;
        let plan = plan(&bench, 24, &[&track.replace("SPEECH", speech)]).await;
        let Some(SoundVerdict::Fits(notices)) = bench.judge_audio("a.mkv", plan).await.1.pop() else {
            panic!("{track}")
        };
        let found: Vec<_> = notices.iter().map(|notice| (notice.kind.as_str(), notice.at_ms.unwrap())).collect();
        assert_eq!(found, expected.as_slice(), "{track}");
    }
}
