//! Files with flipped bits, as caused by faulty memory and cables.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use triton_media::{Limits, PipelineError, Plan};

use crate::{
    fixture::{clicks, make, numbered},
    test_bench::TestBench,
};

/// Nine for each clip.
const SEEDS: u64 = 90;
/// Generous, because the machine may be busy. One clip normally takes a fraction of a second.
const TIME_MAX: Duration = Duration::from_secs(60);
const CONCURRENT_MAX: usize = 4;

/// Containers with their usual codecs, as small as possible.
const CLIPS: [(&str, &str); 10] = [
    ("clip.mp4", "-c:v libx264 -preset ultrafast -c:a aac -shortest -movflags +faststart"),
    ("clip.webm", "-c:v libvpx -deadline realtime -cpu-used 16 -c:a libvorbis -shortest"),
    ("clip.ts", "-c:v mpeg2video -c:a mp2 -shortest"),
    ("clip.avi", "-c:v mpeg4 -c:a libmp3lame -shortest"),
    ("clip.flv", "-c:v flv -an"),
    ("clip.mp3", "-vn -c:a libmp3lame"),
    ("clip.wav", "-vn -c:a pcm_s16le"),
    ("clip.flac", "-vn -c:a flac"),
    ("clip.aac", "-vn -c:a aac -f adts"),
    ("clip.m4a", "-vn -c:a aac"),
];

/// Flips 1 to 64 bits of a clip. For half of the seeds they are in its first part, where containers keep their
/// structure.
fn flipped(clip: &[u8], seed: u64) -> Vec<u8> {
    let (mut bytes, mut random) = (clip.to_vec(), StdRng::seed_from_u64(seed));
    let within = if random.random() { bytes.len() } else { bytes.len().min(1500) };
    for _ in 0..random.random_range(1..=64) {
        bytes[random.random_range(0..within)] ^= 1 << random.random_range(0..8);
    }
    bytes
}

/// Probes, plans and encodes one file.
async fn process(bench: &TestBench, name: &str, with_audio: bool) -> Result<(), PipelineError> {
    let (source, cancel, work) = (bench.server.source(name), CancellationToken::new(), bench.path("work"));
    let plan = bench.pipeline.plan(bench.probe(name).await?, &source, &cancel).await?;
    let (encoded, plan) = match bench.pipeline.encode_chunk(&plan, 0, &source, &work, |_| (), &cancel).await {
        Err(PipelineError::PassthroughFailed(_)) => {
            let plan = Plan::new(plan.info);
            (bench.pipeline.encode_chunk(&plan, 0, &source, &work, |_| (), &cancel).await, plan)
        }
        encoded => (encoded, plan),
    };
    encoded?;
    for position in 0..if with_audio { plan.audio.len() } else { 0 } {
        let on_segments = |_| std::future::ready(Ok::<_, PipelineError>(())).boxed();
        bench.pipeline.encode_audio(&plan, position, &source, &work, |_| (), on_segments, &cancel).await?;
    }
    Ok(())
}

/// Returns a description of the outcome if it is not acceptable.
fn complaint(outcome: &Result<(), PipelineError>) -> Option<String> {
    match outcome {
        // The service retries these errors, and shows its own message in the end.
        Ok(()) | Err(PipelineError::Transient { .. }) => None,
        // The uploader reads this text. It must be a sentence, without details of this machine.
        Err(PipelineError::Source(fault)) => {
            let text = fault.to_string();
            let is_sentence = text.chars().next().is_some_and(char::is_uppercase) && text.contains(' ');
            (!is_sentence || text.contains("127.0.0.1") || text.contains("/tmp")).then_some(text)
        }
        Err(other) => Some(other.to_string()),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn flipped_bits_lead_to_a_video_or_a_reason_and_leave_no_files() {
    let limits = Limits {
        encode_time_base: Duration::from_secs(20),
        probe_time_max: Duration::from_secs(20),
        duration_max: Duration::from_secs(60),
        ..Limits::default()
    };
    let bench = Arc::new(TestBench::with_limits(limits).await);
    std::fs::create_dir(bench.path("work")).unwrap();
    let clips = CLIPS.map(|(name, options)| {
        let inputs = [numbered("25", 25, "160:120"), clicks(1.0)].concat();
        make(&bench.path(name), &inputs, &format!("-pix_fmt yuv420p {options}"));
        std::fs::read(bench.path(name)).unwrap()
    });
    let (mut running, mut outcomes) = (JoinSet::new(), Vec::new());
    for (seed, clip) in (0..SEEDS).zip(clips.iter().cycle()) {
        if running.len() >= CONCURRENT_MAX {
            outcomes.extend(running.join_next().await.map(Result::unwrap));
        }
        std::fs::write(bench.path(&format!("{seed}")), flipped(clip, seed)).unwrap();
        let bench = Arc::clone(&bench);
        running.spawn(async move {
            let began = Instant::now();
            // Only a quarter of the files, because starting ffmpeg takes most of the time.
            let with_audio = (seed / CLIPS.len() as u64).is_multiple_of(4);
            let ended = tokio::time::timeout(TIME_MAX, process(&bench, &format!("{seed}"), with_audio)).await;
            (seed, ended.unwrap_or_else(|_| panic!("seed {seed} does not finish")), began.elapsed())
        });
    }
    outcomes.extend(running.join_all().await);
    for (seed, outcome, took) in &outcomes {
        assert_eq!(complaint(outcome), None, "seed {seed} after {took:?}");
    }
    let count = |predicate: fn(&Result<(), PipelineError>) -> bool| {
        outcomes.iter().filter(|(_, outcome, _)| predicate(outcome)).count()
    };
    let (fine, faults) = (count(Result::is_ok), count(|outcome| matches!(outcome, Err(PipelineError::Source(_)))));
    for (seed, outcome, _) in &outcomes {
        if matches!(outcome, Err(PipelineError::Transient { .. })) {
            println!("seed {seed}: {outcome:?}");
        }
    }
    println!("{fine} became videos, {faults} were refused, {} others", outcomes.len() - fine - faults);
    // Otherwise there are too many or too few flips for a meaningful test.
    assert!(fine > 10 && faults > 10, "{fine} videos, {faults} refusals");
    assert_eq!(std::fs::read_dir(bench.path("work")).unwrap().count(), 0);
}
