//! Sources whose connection breaks or is slow. If it breaks, ffmpeg treats the bytes it has as the whole file, so the
//! pipeline has to detect it.

use std::sync::Mutex;
use std::time::Duration;

use futures_util::FutureExt;
use tokio_util::sync::CancellationToken;
use triton_media::{Break, Limits, PipelineError, Plan, RenditionOutput};

use crate::{
    fixture::{clicks, make, numbered},
    test_bench::TestBench,
};

/// Makes and plans a source of one minute. After that, connections break at 60 % of the file.
async fn plan_then_break(bench: &TestBench, name: &str, options: &str) -> Plan {
    plan_inputs_then_break(bench, name, &[numbered("25", 1500, "160:96"), clicks(60.0)].concat(), options).await
}

async fn plan_inputs_then_break(bench: &TestBench, name: &str, inputs: &[String], options: &str) -> Plan {
    make(&bench.path(name), inputs, options);
    let plan = Plan::new(bench.probe(name).await.unwrap());
    bench.server.break_at(Some(std::fs::metadata(bench.path(name)).unwrap().len() * 6 / 10));
    plan
}

fn assert_transient<T: std::fmt::Debug>(outcome: Result<T, PipelineError>) {
    let error = outcome.unwrap_err();
    assert!(matches!(error, PipelineError::Transient { .. }), "{error}");
    assert!(error.to_string().contains("could not be read to its end"), "{error}");
}

const MP4: &str = "-c:v libx264 -c:a aac -movflags +faststart";

#[tokio::test]
async fn missing_video_is_not_taken_for_the_end_of_the_source() {
    let bench = TestBench::start().await;
    for (name, options) in [("a.mp4", MP4), ("a.mkv", "-c:v libx264 -c:a aac"), ("a.ts", "-c:v mpeg2video -c:a mp2")] {
        bench.server.break_at(None);
        let plan = plan_then_break(&bench, name, options).await;
        assert!(plan.grid.chunks.len() >= 2);
        let (work, cancel) = (bench.directory.path(), CancellationToken::new());
        // For the other containers, the messages of ffmpeg are enough to detect the break.
        let source = if name == "a.mp4" { bench.server.watched_source(name) } else { bench.server.source(name) };
        let last = plan.grid.chunks.last().unwrap().index;
        assert_transient(bench.pipeline.encode_chunk(&plan, last, &source, work, |_| (), &cancel).await);
        // For every chunk, ffmpeg looks at the end of a transport stream. If the receive buffer of its socket is large,
        // it reads up to there instead of seeking, and meets the break.
        if name == "a.ts" {
            continue;
        }
        // The first chunk does not need the missing part, and its own source is not marked as broken.
        bench.encode_chunk(&plan, 0, &bench.server.source(name)).await;
    }
}

#[tokio::test]
async fn missing_audio_is_an_error_and_the_segments_before_it_are_correct() {
    for (name, options) in [("a.m4a", "-c:a aac -movflags +faststart"), ("a.flac", "-c:a flac")] {
        let bench = TestBench::start().await;
        // ffmpeg writes its output in large blocks, which quiet sound takes minutes to fill.
        let noise = ["-f", "lavfi", "-i", "anoisesrc=seed=1:a=0.2:d=70"].map(str::to_owned);
        let plan = plan_inputs_then_break(&bench, name, &noise, options).await;
        // Slow enough that some segments are delivered before the break.
        bench.server.limit_speed(std::fs::metadata(bench.path(name)).unwrap().len() / 6);
        let (broken, partial) = encode_audio(&bench, name, &plan).await;
        assert_transient(broken);
        bench.server.break_at(None);
        let (complete, all) = encode_audio(&bench, name, &plan).await;
        complete.unwrap();
        assert!(
            !partial.is_empty() && partial.len() < all.len() && all.starts_with(&partial),
            "{} of {}",
            partial.len(),
            all.len()
        );
    }
}

/// Encodes the first audio track. Returns the outcome and the content of all delivered segments.
async fn encode_audio(bench: &TestBench, name: &str, plan: &Plan) -> (Result<(), PipelineError>, Vec<Vec<u8>>) {
    let (source, work, cancel) = (bench.server.source(name), bench.directory.path(), CancellationToken::new());
    let segments = Mutex::new(Vec::new());
    let on_segments = |output: RenditionOutput| {
        let folder = output.segments[0].path.parent().unwrap();
        let files = std::fs::read_dir(folder).unwrap().count();
        assert_eq!(files, output.segments.len(), "earlier segments still take space");
        let contents = output.segments.iter().map(|segment| std::fs::read(&segment.path).unwrap());
        segments.lock().unwrap().extend(contents);
        std::future::ready(Ok::<_, PipelineError>(())).boxed()
    };
    let outcome = bench.pipeline.encode_audio(plan, 0, &source, work, |_| (), on_segments, &cancel).await.map(drop);
    (outcome, segments.into_inner().unwrap())
}

#[tokio::test]
async fn missing_audio_is_not_shown_as_a_silent_waveform() {
    let bench = TestBench::start().await;
    let plan = plan_then_break(&bench, "a.wav", "-vn -c:a pcm_s16le").await;
    let plan = crate::audio_only_files::with_waveform(plan.info);
    let (source, work, cancel) = (bench.server.source("a.wav"), bench.directory.path(), CancellationToken::new());
    let last = plan.grid.chunks.last().unwrap().index;
    assert_transient(bench.pipeline.encode_chunk(&plan, last, &source, work, |_| (), &cancel).await);
}

#[tokio::test]
async fn probe_fails_if_the_connection_breaks() {
    let bench = TestBench::start().await;
    for (name, options) in [("a.ts", "-c:v mpeg2video -c:a mp2"), ("a.aac", "-vn -c:a aac -f adts")] {
        bench.server.break_at(None);
        plan_then_break(&bench, name, options).await;
        let source = bench.server.watched_source(name);
        let error = bench.pipeline.probe(&source, &CancellationToken::new()).await.unwrap_err();
        assert!(matches!(error, PipelineError::Transient { .. }), "{name}: {error}");
    }
}

#[tokio::test]
async fn all_runs_end_when_their_source_is_marked_as_broken() {
    let bench = TestBench::start().await;
    let plan = plan_then_break(&bench, "a.mp4", MP4).await;
    bench.server.break_at(None);
    let (source, work, cancel) = (bench.server.source("a.mp4"), bench.directory.path(), CancellationToken::new());
    let breaker = source.clone();
    // The source breaks at the first report of progress.
    let progress = move |_| breaker.set_broken(Break::Other);
    assert_transient(bench.pipeline.encode_chunk(&plan, 0, &source, work, progress, &cancel).await);
    let poster = bench.pipeline.poster(&plan.info, &source, work, &cancel).await;
    assert!(matches!(poster, Err(PipelineError::Transient { .. })), "{poster:?}");
}

#[tokio::test]
async fn long_search_in_a_recording_without_an_index_is_not_a_stall() {
    let bench = TestBench::with_limits(Limits { stall_time_max: Duration::from_secs(5), ..Limits::default() }).await;
    let options = "-c:v libvpx -deadline realtime -g 25 -b:v 300k -live 1";
    make(&bench.path("a.webm"), &numbered("25", 500, "160:120"), options);
    let plan = Plan::new(bench.probe("a.webm").await.unwrap());
    // To find the last chunk, ffmpeg silently reads more than half of the file.
    bench.server.limit_speed(std::fs::metadata(bench.path("a.webm")).unwrap().len() / 15);
    let last = plan.grid.chunks.last().unwrap().index;
    bench.encode_chunk(&plan, last, &bench.server.source("a.webm")).await;
}
