//! The memory of the service does not depend on the size of a request.

use serde_json::Value;
use triton_testkit::WebService;

use crate::{
    NO_ENCODING,
    support::{sized_clip::clip, slow_upload::SlowUpload, tus_client::Tus},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn data_between_form_fields_takes_no_memory() {
    const FILLER_BYTES: usize = 48 << 20;
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    let send = |before: &'static str, after: &'static str| {
        let chunk = bytes::Bytes::from(vec![b'x'; 64 << 10]);
        let filler =
            futures_util::stream::iter(std::iter::repeat_n(chunk, FILLER_BYTES >> 16).map(Ok::<_, std::io::Error>));
        let text = |text: &'static str| futures_util::stream::iter([Ok(bytes::Bytes::from(text))]);
        let body = futures_util::StreamExt::chain(futures_util::StreamExt::chain(text(before), filler), text(after));
        let request = reqwest::Client::new().post(format!("{}/api/v1/videos", web.origin));
        let request = request.header("content-type", "multipart/form-data; boundary=b");
        request.body(reqwest::Body::wrap_stream(body)).send()
    };
    let before = peak_mib(&web);
    let answers = futures_util::future::join_all([
        send("", ""),
        send("--b\r\ncontent-disposition: form-data; name=\"title\"; x=\"", ""),
        send("", "\r\n--b\r\ncontent-disposition: form-data; name=\"title\"\r\n\r\nt\r\n--b--\r\n"),
        send("--b\r\ncontent-disposition: form-data; name=\"title\"\r\n\r\nt\r\n--b--\r\n", ""),
    ]);
    for answer in answers.await {
        let answer = answer.unwrap();
        assert_eq!(answer.status(), 400);
        let problem: Value = answer.json().await.unwrap();
        assert!(problem["detail"].as_str().unwrap().contains("boundary"), "{problem}");
    }
    let growth_mib = peak_mib(&web) - before;
    assert!(growth_mib < 32, "{growth_mib} MiB more after four forms");
}

/// The peak memory of a process, in MiB.
fn peak_mib(web: &WebService) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", web.process.pid())).unwrap();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    peak.trim().trim_end_matches(" kB").parse::<u64>().unwrap() / 1024
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn memory_does_not_grow_with_the_upload() {
    assert_size_costs_no_memory(async |web, content| {
        let answer = SlowUpload::begin(web, content).await.finish().await;
        assert!(answer.starts_with("HTTP/1.1 202"), "{answer}");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn memory_does_not_grow_with_a_resumable_upload() {
    assert_size_costs_no_memory(async |web, content| {
        let tus = Tus::new(web);
        let path = tus.create(content.len(), &[]).await;
        assert_eq!(tus.begin_patch(&path, 0, content.len()).await.status(content).await, 204);
    })
    .await;
}

/// The smaller file fills all buffers, so 256 MiB more may hardly raise the peak.
async fn assert_size_costs_no_memory(upload: impl AsyncFn(&WebService, &[u8])) {
    // The allocator would keep freed buffers for each thread, so the peak would depend on the order of their work.
    let web = WebService::start_with(NO_ENCODING, |program| program.env("MALLOC_MMAP_THRESHOLD_", "65536")).await;
    upload(&web, &clip(64 << 20)).await;
    let small_mib = peak_mib(&web);
    upload(&web, &clip(320 << 20)).await;
    let large_mib = peak_mib(&web);
    assert!(large_mib < small_mib + 48, "the peak grew from {small_mib} to {large_mib} MiB");
}
