//! Containers written by cameras, broadcasters, phones and messaging apps.

use triton_media::{Demuxer, PipelineError, SourceFault};

use crate::{
    fixture::{click_times, clicks, frame_numbers, make, numbered, run},
    test_bench::TestBench,
};

#[tokio::test]
async fn animated_pictures_play_once_with_their_own_timing() {
    let bench = TestBench::start().await;
    // Ten frames per second. From frame 300 on, each lasts three times as long. Longer than one chunk.
    let timing = "-vf scale=64:48:flags=neighbor,setpts=(N+2*max(N-300\\,0))*0.1/TB -fps_mode vfr";
    for (name, format, demuxer) in [("a.gif", "gif", Demuxer::Gif), ("a.png", "apng", Demuxer::Apng)] {
        make(&bench.path(name), &numbered("10", 400, "64:48"), &format!("{timing} -f {format}"));
        let published = bench.publish(name).await;
        let rate = published.plan.info.video.frame_rate;
        assert_eq!((published.plan.info.demuxer, rate.to_string().as_str()), (demuxer, "10"));
        assert!(published.plan.grid.chunks.len() > 1);
        let numbers = frame_numbers(&published.assembled(&published.video[0]));
        for (frame, second) in [(0, 0.0), (100, 10.0), (300, 30.0), (350, 45.0), (399, 59.7)] {
            let at = numbers.iter().position(|number| *number == frame).unwrap();
            assert!((rate.seconds(at as u64) - second).abs() < 0.05, "{name}: frame {frame} at {at}");
        }
    }
}

#[tokio::test]
async fn transparent_parts_of_animated_pictures_are_white() {
    let bench = TestBench::start().await;
    let shape = "color=red:s=64x48:r=5:d=2,format=rgba,geq=r=0:g=0:b=255:a=255*lt(X\\,16+N)*lt(Y\\,16)";
    let palette = ",split[a][b];[a]palettegen=reserve_transparent=1[p];[b][p]paletteuse";
    for (name, graph, options) in [("a.gif", format!("{shape}{palette}"), ""), ("a.png", shape.to_owned(), "-f apng")] {
        make(&bench.path(name), &["-f", "lavfi", "-i", &graph].map(str::to_owned), options);
        let published = bench.publish(name).await;
        let corner = "crop=8:8:56:40,scale=1:1:flags=area,format=gray";
        let file = published.assembled(&published.video[0]);
        let (gray, _) = run("ffmpeg", &["-v", "error", "-nostdin", "-i", &file, "-vf", corner, "-f", "rawvideo", "-"]);
        assert!(gray.iter().all(|gray| *gray > 225), "{name}: {gray:?}");
    }
}

#[tokio::test]
async fn quicktime_video_of_png_pictures_plays() {
    let bench = TestBench::start().await;
    make(&bench.path("a.mov"), &numbered("25", 30, "320:240"), "-c:v png -pix_fmt rgba");
    let published = bench.publish("a.mov").await;
    let numbers = frame_numbers(&published.assembled(&published.video[0]));
    assert_eq!(numbers, (0..30).collect::<Vec<_>>());
}

#[tokio::test]
async fn old_windows_video_plays() {
    let bench = TestBench::start().await;
    make(&bench.path("a.avi"), &numbered("25", 30, "320:240"), "-c:v msvideo1");
    let published = bench.publish("a.avi").await;
    assert_eq!(published.plan.info.video.codec, "msvideo1");
    let numbers = frame_numbers(&published.assembled(&published.video[0]));
    assert_eq!(numbers, (0..30).collect::<Vec<_>>());
}

#[tokio::test]
async fn audio_track_with_an_unsupported_codec_is_left_out() {
    let bench = TestBench::start().await;
    let options = "-map 0 -map 1 -map 1 -map 1 -c:a:0 adpcm_yamaha -c:a:1 aac -c:a:2 wavpack";
    make(&bench.path("a.mkv"), &[numbered("25", 50, "320:240"), clicks(2.0)].concat(), options);
    let published = bench.publish("a.mkv").await;
    let codecs: Vec<&str> = published.plan.info.audio.iter().map(|track| track.codec.as_str()).collect();
    assert_eq!(codecs, ["aac", "wavpack"]);
    for track in &published.audio {
        assert_eq!(click_times(&published.assembled(track)).len(), 2, "{}", track.name);
    }
}

#[tokio::test]
async fn gif_with_a_single_frame_is_refused() {
    let bench = TestBench::start().await;
    make(&bench.path("a.gif"), &numbered("10", 1, "64:48"), "");
    let error = bench.probe("a.gif").await.unwrap_err();
    assert!(matches!(&error, PipelineError::Source(SourceFault::NotAVideo(_))), "{error}");
}

#[tokio::test]
async fn mxf_and_dv_files_play() {
    let bench = TestBench::start().await;
    let kinds = [
        ("a.mxf", "-c:v mpeg2video -q:v 2 -g 12 -bf 2 -c:a pcm_s16le -ar 48000", Demuxer::Mxf),
        (
            "a.dv",
            "-vf scale=720:576:flags=neighbor -pix_fmt yuv420p -c:v dvvideo -c:a pcm_s16le -ar 48000 -ac 2",
            Demuxer::Dv,
        ),
    ];
    for (name, options, demuxer) in kinds {
        make(&bench.path(name), &[numbered("25", 225, "320:240"), clicks(9.0)].concat(), options);
        let published = bench.publish(name).await;
        assert_eq!(published.plan.info.demuxer, demuxer);
        let numbers = frame_numbers(&published.assembled(&published.video[0]));
        assert_eq!(numbers, (0..225).collect::<Vec<_>>(), "{name}");
        let times = click_times(&published.assembled(&published.audio[0]));
        assert_eq!(times.len(), 9, "{name}: {times:?}");
        assert!(
            times.iter().enumerate().all(|(second, time)| (time - second as f64).abs() < 0.02),
            "{name}: {times:?}"
        );
    }
}

#[tokio::test]
async fn aiff_caf_amr_mp2_and_long_wav_files_play() {
    let bench = TestBench::start().await;
    let kinds = [
        ("a.aiff", "-c:a pcm_s16be", Demuxer::Aiff),
        ("a.caf", "-c:a pcm_s24le", Demuxer::Caf),
        ("alac.caf", "-c:a alac", Demuxer::Caf),
        ("a.wav", "-c:a pcm_s16le -rf64 always", Demuxer::Wav),
        ("a.mp2", "-c:a mp2", Demuxer::Mp3),
    ];
    for (name, options, demuxer) in kinds {
        make(&bench.path(name), &clicks(5.0), options);
        let published = bench.publish(name).await;
        assert_eq!(published.plan.info.demuxer, demuxer);
        let times = click_times(&published.assembled(&published.audio[0]));
        assert_eq!(times.len(), 5, "{name}: {times:?}");
        assert!(
            times.iter().enumerate().all(|(second, time)| (time - second as f64).abs() < 0.02),
            "{name}: {times:?}"
        );
    }
    // Debian's ffmpeg cannot write AMR, so this file is made by hand: 150 frames with 20 ms of noise each.
    let frame =
        |number: u8| [vec![0x3C], (0..31).map(|byte: u8| byte.wrapping_mul(number) ^ number).collect()].concat();
    let amr: Vec<u8> = [b"#!AMR\n".to_vec(), (0..150).flat_map(frame).collect()].concat();
    std::fs::write(bench.path("a.amr"), amr).unwrap();
    let published = bench.publish("a.amr").await;
    assert_eq!((published.plan.info.demuxer, published.plan.info.duration_ms()), (Demuxer::Amr, 3000));
}

#[tokio::test]
async fn song_that_begins_within_a_frame_plays() {
    let bench = TestBench::start().await;
    for (name, options) in [("a.mp3", "-c:a libmp3lame -id3v2_version 0"), ("a.aac", "-c:a aac")] {
        make(&bench.path(name), &clicks(5.0), options);
        let whole = std::fs::read(bench.path(name)).unwrap();
        std::fs::write(bench.path(name), &whole[700..]).unwrap();
        let published = bench.publish(name).await;
        let times = click_times(&published.assembled(&published.audio[0]));
        assert!(times.len() >= 4, "{name}: {times:?}");
    }
}
