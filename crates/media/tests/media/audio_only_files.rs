//! Audio-only files get a generated image as their video. Everything else works as for other videos.

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use triton_media::{Demuxer, Growth, Limits, PipelineError, Plan, SourceFault, SourceInfo, Track, VideoStream};

use crate::{
    fixture::{click_times, clicks, make, numbered, run},
    test_bench::{Published, TestBench},
};

/// Long enough for several chunks.
const SECONDS: u32 = 22;
const FRAME_RATE: u32 = 25;

/// The mean brightness of each frame, from 0 to 255.
pub(crate) fn brightness(video: &str) -> Vec<u8> {
    let arguments = ["-v", "error", "-nostdin", "-i", video, "-vf", "scale=1:1:flags=area,format=gray"];
    let (frames, stderr) =
        run("ffmpeg", &[&arguments[..], &["-fps_mode", "passthrough", "-f", "rawvideo", "-"]].concat());
    assert_eq!(stderr, "", "{video}");
    frames
}

/// The plan with a moving waveform that version 0.3.0 has stored for an audio-only file.
pub(crate) fn with_waveform(info: SourceInfo) -> Plan {
    let video = VideoStream {
        frame_rate: FRAME_RATE.to_string().parse().unwrap(),
        frames: info.duration_ms() * u64::from(FRAME_RATE) / 1000,
        held: None,
        pixel_format: "rgba".to_owned(),
        ..info.video.clone()
    };
    Plan::new(SourceInfo { video, ..info })
}

/// Checks that every click is audible at its second, and that the video is as long as the audio.
pub(crate) fn assert_clicks_in_audio(name: &str, published: &Published, tolerance_seconds: f64) {
    assert!(published.plan.info.video.is_waveform);
    for track in &published.video {
        assert!((track.seconds() - f64::from(SECONDS)).abs() < 0.21, "{name}, {}: {} s", track.name, track.seconds());
    }
    let times = click_times(&published.assembled(&published.audio[0]));
    assert_eq!(times.len(), SECONDS as usize, "{name}: {times:?}");
    for (second, time) in times.iter().enumerate() {
        assert!((time - second as f64).abs() < tolerance_seconds, "{name}: click {second} at {time}");
    }
}

#[tokio::test]
async fn stored_plan_with_a_waveform_shows_every_click_in_every_rendition() {
    let bench = TestBench::start().await;
    let name = "a.mp3";
    make(&bench.path(name), &clicks(f64::from(SECONDS)), "-c:a libmp3lame -q:a 4");
    let published = bench.publish_plan(name, with_waveform(bench.probe(name).await.unwrap())).await;
    let names: Vec<&str> = published.video.iter().map(|track| track.name.as_str()).collect();
    assert_eq!(names, ["360p", "240p", "144p"]);
    for track in &published.video {
        let frames = brightness(&published.assembled(track));
        let expected = (SECONDS * FRAME_RATE) as usize;
        assert!(frames.len().abs_diff(expected) <= 5, "{name}, {}: {} frames", track.name, frames.len());
        assert_eq!(
            track.segments.iter().map(|segment| segment.number).collect::<Vec<_>>(),
            (1..=6).collect::<Vec<_>>()
        );
        for second in 0..SECONDS as usize {
            let click = second * FRAME_RATE as usize;
            let around = &frames[click.saturating_sub(3)..(click + 4).min(frames.len())];
            let silence = frames[(click + 12).min(frames.len() - 1)];
            // The brightness of a click can be spread over two frames.
            let visible: u32 = around.iter().map(|&frame| u32::from(frame.saturating_sub(silence))).sum();
            assert!(visible >= 3, "{name}, {}: click {second} is not visible: {around:?}, {silence}", track.name);
        }
    }
}

async fn assert_plays(name: &str, options: &str, tolerance_seconds: f64) {
    let bench = TestBench::start().await;
    make(&bench.path(name), &clicks(f64::from(SECONDS)), options);
    let published = bench.publish(name).await;
    assert_clicks_in_audio(name, &published, tolerance_seconds);
    let presentation = published.presentation(Growth::Complete);
    assert!(presentation.dash_manifest().contains(r#"contentType="audio""#), "{name}");
    assert!(presentation.hls_master().contains("AUDIO"), "{name}");
}

#[tokio::test]
async fn generated_image_takes_less_than_a_quarter_of_the_space_of_its_sound() {
    let bench = TestBench::with_default_preset().await;
    let noise = ["-f", "lavfi", "-i", "anoisesrc=d=13:a=0.1"].map(str::to_owned);
    make(&bench.path("a.wav"), &noise, "-c:a pcm_s16le");
    let plan = bench.pipeline.plan_without_passthrough(bench.probe("a.wav").await.unwrap());
    let published = bench.publish_plan("a.wav", plan).await;
    let bytes = |tracks: &[Track]| -> u64 {
        tracks.iter().flat_map(|track| &track.segments).map(|segment| segment.bytes_len).sum()
    };
    assert!(bytes(&published.video) * 4 < bytes(&published.audio), "{:?}", published.video);
    let frames = brightness(&published.assembled(&published.video[0]));
    assert_eq!(frames.len(), 130);
    assert!(frames.iter().all(|mean| (30..100).contains(mean) && mean.abs_diff(frames[0]) <= 1), "{frames:?}");
}

#[tokio::test]
async fn audio_in_mp4_plays() {
    assert_plays("a.m4a", "-c:a aac", 0.02).await;
}

#[tokio::test]
async fn mp3_plays() {
    assert_plays("a.mp3", "-c:a libmp3lame -q:a 4", 0.02).await;
}

#[tokio::test]
async fn wav_plays() {
    assert_plays("a.wav", "-c:a pcm_s16le", 0.02).await;
}

#[tokio::test]
async fn flac_plays() {
    assert_plays("a.flac", "-c:a flac", 0.02).await;
}

#[tokio::test]
async fn aac_in_adts_plays() {
    // ADTS cannot store the delay of the encoder, which is two blocks of 1024 samples.
    assert_plays("a.aac", "-c:a aac -f adts", 0.06).await;
}

/// An empty `ID3v2` tag of the given length, with or without a footer.
fn tag(len_bytes: u32, has_footer: bool) -> Vec<u8> {
    let len = [21, 14, 7, 0].map(|shift| u8::try_from(len_bytes >> shift & 0x7F).unwrap());
    let header = |name: &[u8]| [name, &[4, 0, if has_footer { 0x10 } else { 0 }], &len].concat();
    let footer = if has_footer { header(b"3DI") } else { Vec::new() };
    [header(b"ID3"), vec![0; len_bytes as usize], footer].concat()
}

#[tokio::test]
async fn audio_files_may_begin_with_id3_tags() {
    let bench = TestBench::start().await;
    let kinds = [
        ("a.flac", "-c:a flac", Demuxer::Flac),
        ("a.aac", "-c:a aac -f adts", Demuxer::Aac),
        ("a.wav", "-c:a pcm_s16le", Demuxer::Wav),
        ("a.mp3", "-c:a libmp3lame", Demuxer::Mp3),
    ];
    for (name, options, demuxer) in kinds {
        make(&bench.path(name), &clicks(2.0), options);
        let audio = std::fs::read(bench.path(name)).unwrap();
        // The length of a tag is stored with seven bits per byte.
        let two = [tag(200, false), tag(20_000, true)].concat();
        for tags in [tag(300, false), tag(300, true), two, tag(200_000, false)] {
            std::fs::write(bench.path(name), [&tags[..], &audio].concat()).unwrap();
            let info = bench.probe(name).await.unwrap();
            assert_eq!(info.demuxer, demuxer, "{name}");
            assert!(info.duration().abs_diff(Duration::from_secs(2)) < Duration::from_millis(100), "{name}: {info:?}");
        }
    }
}

#[tokio::test]
async fn audio_in_webm_and_ogg_plays() {
    assert_plays("a.webm", "-c:a libopus", 0.02).await;
    assert_plays("a.ogg", "-c:a libvorbis", 0.02).await;
}

#[tokio::test]
async fn audio_only_file_has_a_poster() {
    let bench = TestBench::start().await;
    make(&bench.path("a.mp3"), &clicks(3.0), "-c:a libmp3lame");
    let info = bench.probe("a.mp3").await.unwrap();
    assert!(info.video.is_waveform && info.video.index == info.audio[0].index);
    let (source, cancel) = (bench.server.source("a.mp3"), CancellationToken::new());
    let poster = bench.pipeline.poster(&info, &source, bench.directory.path(), &cancel).await.unwrap();
    assert!(poster.starts_with(&[0xFF, 0xD8]));
}

#[tokio::test]
async fn file_with_only_subtitles_is_refused() {
    let bench = TestBench::start().await;
    std::fs::write(bench.path("a.srt"), "1\n00:00:00,000 --> 00:00:01,000\nHello\n").unwrap();
    let inputs = ["-i".to_owned(), bench.path("a.srt").to_str().unwrap().to_owned()];
    make(&bench.path("a.mkv"), &inputs, "-c:s srt");
    let error = bench.probe("a.mkv").await.unwrap_err();
    assert!(matches!(error, PipelineError::Source(SourceFault::NoTracks)), "{error}");
}

/// Changes the number of samples in the header of a FLAC file to that of many hours.
fn claim_hours(flac: &mut [u8]) {
    assert!(flac.starts_with(b"fLaC"));
    flac[22..26].copy_from_slice(&[0x40, 0, 0, 0]);
}

#[tokio::test]
async fn duration_is_measured_if_the_header_is_wrong() {
    let bench = TestBench::start().await;
    make(&bench.path("a.flac"), &clicks(10.0), "-c:a flac");
    let mut flac = std::fs::read(bench.path("a.flac")).unwrap();
    claim_hours(&mut flac);
    std::fs::write(bench.path("hours.flac"), flac).unwrap();
    let info = bench.probe("hours.flac").await.unwrap();
    assert_eq!(info.video.frames, 100);
}

#[tokio::test]
async fn samples_are_not_counted_as_frames() {
    // QuickTime counts samples: 48,000 per second, in about 47 packets.
    let bench = TestBench::with_limits(Limits { frames_max: 1_000, ..Limits::default() }).await;
    make(&bench.path("a.mov"), &clicks(2.0), "-c:a pcm_s16le");
    assert_eq!(bench.probe("a.mov").await.unwrap().video.frames, 20);
}

#[tokio::test]
async fn undecodable_audio_is_refused() {
    let bench = TestBench::start().await;
    make(&bench.path("a.m4a"), &clicks(3.0), "-c:a aac");
    let mut mp4 = std::fs::read(bench.path("a.m4a")).unwrap();
    let kind = mp4.windows(4).position(|kind| kind == b"mdat").unwrap();
    let len_bytes = u32::from_be_bytes(mp4[kind - 4..kind].try_into().unwrap()) as usize;
    mp4[kind + 4..kind - 4 + len_bytes].fill(0xFF);
    std::fs::write(bench.path("noise.m4a"), mp4).unwrap();
    let error = bench.probe("noise.m4a").await.unwrap_err();
    assert!(matches!(error, PipelineError::Source(_)), "{error}");
    assert_eq!(error.to_string(), "No sound could be decoded: the aac data is damaged");
}

#[tokio::test]
async fn wrong_audio_rate_in_an_avi_header_is_ignored() {
    let bench = TestBench::start().await;
    let inputs = [numbered("25", 250, "160:120"), clicks(10.0)].concat();
    make(&bench.path("a.avi"), &inputs, "-c:v mpeg4 -q:v 3 -c:a libmp3lame -ar 44100");
    let whole = std::fs::read(bench.path("a.avi")).unwrap();
    // The stream header: the type, 16 other bytes, the scale and the rate.
    let at = whole.windows(4).position(|kind| kind == b"auds").unwrap() + 24;
    let rate = u32::from_le_bytes(whole[at..at + 4].try_into().unwrap());
    for wrong in [rate * 100, rate / 2, rate] {
        let mut avi = whole.clone();
        avi[at..at + 4].copy_from_slice(&wrong.to_le_bytes());
        std::fs::write(bench.path("wrong.avi"), avi).unwrap();
        let plan = Plan::new(bench.probe("wrong.avi").await.unwrap());
        // The MP3 decoder may add a frame of silence.
        assert!((250..=251).contains(&plan.info.video.frames), "{wrong} for {rate}: {}", plan.info.video.frames);
        let published = bench.publish_audio("wrong.avi", plan).await;
        let times = click_times(&published.assembled(&published.audio[0]));
        assert_eq!(times.len(), 10, "{wrong} for {rate}: {times:?}");
        // The MP3 encoder has a delay of 1105 samples, which AVI cannot store.
        assert!(times.iter().enumerate().all(|(second, time)| (time - second as f64).abs() < 0.05), "{times:?}");
    }
}

#[tokio::test]
async fn absurd_sampling_rate_is_refused() {
    let bench = TestBench::start().await;
    make(&bench.path("a.wav"), &clicks(1.0), "-c:a pcm_u8");
    let mut wav = std::fs::read(bench.path("a.wav")).unwrap();
    wav[24..28].copy_from_slice(&1_u32.to_le_bytes());
    std::fs::write(bench.path("slow.wav"), wav).unwrap();
    let error = bench.probe("slow.wav").await.unwrap_err();
    assert!(matches!(error, PipelineError::Source(_)), "{error}");
    assert_eq!(error.to_string(), "Sound with a sampling rate of 1 Hz is not supported.");
}
