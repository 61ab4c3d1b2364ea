//! A file that plays cleanly from its start gives a clean video, however it reacts to seeks.

use tokio_util::sync::CancellationToken;
use triton_media::{PipelineError, Plan};

use crate::{
    fixture::{frame_numbers, input, make, numbered},
    test_bench::TestBench,
};

const X264: &str = "-c:v libx264 -preset ultrafast -g 25";

async fn assert_exact(bench: &TestBench, name: &str, plan: Plan, expected: impl Iterator<Item = u32>) {
    let published = bench.publish_plan(name, plan).await;
    assert_eq!(frame_numbers(&published.assembled(&published.video[0])), expected.collect::<Vec<_>>());
}

fn position(bytes: &[u8], wanted: &[u8]) -> Option<usize> {
    bytes.windows(wanted.len()).position(|window| window == wanted)
}

#[tokio::test]
async fn index_that_calls_every_frame_a_keyframe_does_no_harm() {
    let bench = TestBench::start().await;
    let hevc = "-c:v libx265 -preset ultrafast -x265-params log-level=none:scenecut=0:keyint=125:bframes=0";
    make(&bench.path("a.mp4"), &numbered("25", 375, "128:64"), hevc);
    let mut file = std::fs::read(bench.path("a.mp4")).unwrap();
    let keyframes = position(&file, b"stss").unwrap();
    file[keyframes..keyframes + 4].copy_from_slice(b"free");
    std::fs::write(bench.path("a.mp4"), file).unwrap();
    assert_exact(&bench, "a.mp4", bench.plan("a.mp4").await, 0..375).await;
}

#[tokio::test]
async fn stream_that_states_its_parameters_only_once_is_read_in_order() {
    let bench = TestBench::start().await;
    make(&bench.path("first.h264"), &numbered("25", 12, "128:64"), &format!("{X264} -coder cabac -8x8dct 1"));
    make(&bench.path("rest.h264"), &numbered("25", 200, "128:64"), &format!("{X264} -coder cabac"));
    let mut rest = std::fs::read(bench.path("rest.h264")).unwrap();
    // Later parameter sets become units of an unspecified type, which decoders ignore.
    for header in [[0, 0, 1, 0x67], [0, 0, 1, 0x68]] {
        while let Some(at) = position(&rest[100..], &header) {
            rest[100 + at + 3] = 24;
        }
    }
    std::fs::write(bench.path("a.h264"), [std::fs::read(bench.path("first.h264")).unwrap(), rest].concat()).unwrap();
    make(&bench.path("a.mp4"), &input(&bench.path("a.h264")), "-c copy");

    let plan = Plan::new(bench.probe("a.mp4").await.unwrap());
    let source = bench.server.source("a.mp4");
    let cancel = CancellationToken::new();
    let error =
        bench.pipeline.encode_chunk(&plan, 2, &source, bench.directory.path(), |_| (), &cancel).await.unwrap_err();
    assert!(matches!(error, PipelineError::SeekFailed(_)), "{error}");
    assert_exact(&bench, "a.mp4", error.avoiding_plan(plan).unwrap(), (0..12).chain(0..200)).await;
}

#[tokio::test]
async fn recording_that_has_lost_its_index_gets_a_coarse_one() {
    let bench = TestBench::start().await;
    make(&bench.path("whole.mkv"), &numbered("5", 310, "64:32"), X264);
    let file = std::fs::read(bench.path("whole.mkv")).unwrap();
    let index = file.windows(4).rposition(|id| id == [0x1C, 0x53, 0xBB, 0x6B]).unwrap();
    std::fs::write(bench.path("crashed.mkv"), &file[..index]).unwrap();
    assert!(bench.probe("whole.mkv").await.unwrap().video.entry_points.is_none());
    assert!(bench.probe("crashed.mkv").await.unwrap().video.entry_points.is_some());
}

#[tokio::test]
async fn late_chunk_of_a_recording_without_an_index_does_not_need_the_part_before() {
    let bench = TestBench::start().await;
    make(&bench.path("a.mkv"), &numbered("25", 1600, "64:32"), &format!("{X264} -live 1"));
    let mut plan = bench.plan("a.mkv").await;
    // The file now ends for a reader that begins with its first cluster: that contains nothing, up to the end.
    let mut file = std::fs::read(bench.path("a.mkv")).unwrap();
    let cluster = position(&file, &[0x1F, 0x43, 0xB6, 0x75]).unwrap();
    let void = [&[0xEC][..], &((1 << 56) | (file.len() - cluster - 9) as u64).to_be_bytes()].concat();
    file[cluster..cluster + 9].copy_from_slice(&void);
    std::fs::write(bench.path("a.mkv"), file).unwrap();
    plan.grid.chunks.drain(..plan.grid.chunks.len() - 1);
    plan.grid.chunks[0].index = 0;
    let first = u32::try_from(plan.grid.chunks[0].start_frame).unwrap();
    assert_exact(&bench, "a.mkv", plan, first..1600).await;
}
