//! Uploads that keep their memory because they arrive very slowly.

use std::time::Duration;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::{
    io::AsyncWriteExt as _,
    net::TcpStream,
    time::{sleep, timeout},
};
use triton_api::rest::video::VideoState;
use triton_http::process_memory;
use triton_metadata::store::{Durability, Store};
use triton_records::PART_BYTES;
use triton_testkit::{WebService, clips, eventually};

use crate::SETTLE_DEADLINE;

/// Begins an upload with the first bytes of its file.
async fn begin_upload(web: &WebService) -> TcpStream {
    let address = web.origin.strip_prefix("http://").unwrap();
    let head = format!(
        "POST /api/v1/videos HTTP/1.1\r\nhost: {address}\r\ncontent-type: multipart/form-data; boundary=b\r\n\
         content-length: 1000000\r\n\r\n\
         --b\r\ncontent-disposition: form-data; name=\"file\"; filename=\"x.mp4\"\r\n\r\nslow"
    );
    let mut connection = TcpStream::connect(address).await.unwrap();
    connection.write_all(head.as_bytes()).await.unwrap();
    connection
}

/// Sends one byte of each upload.
async fn send_byte(uploads: &mut [TcpStream]) {
    for upload in uploads {
        // The service may have refused this upload already.
        upload.write_all(b".").await.ok();
    }
}

/// Sends one byte of each upload per second, for a minute.
async fn send_slowly(uploads: &mut [TcpStream]) {
    for _ in 0..60 {
        send_byte(uploads).await;
        sleep(Duration::from_secs(1)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_uploads_do_not_block_others() {
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }).unwrap();
    let (web, dir) = (WebService::start(&["--transcode-slots", "0"]).await, tempfile::tempdir().unwrap());
    let clip = clips::clip(dir.path(), "a.mp4", 1, "64x64");
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::Full).await.unwrap();
    // All uploads together may use an eighth of the memory, but at least 16 parts.
    let mut slow = Vec::new();
    let parts = process_memory::limit_bytes() / 8 / PART_BYTES;
    for number in 1..=parts + 16 {
        slow.push(begin_upload(&web).await);
        // Hundreds at the same moment would wait for the database of a busy machine, and not for memory.
        if number % 32 == 0 && number <= parts {
            let begun = async || store.videos_in_state(VideoState::Uploading, u32::MAX).await.unwrap().len();
            eventually(SETTLE_DEADLINE, async || begun().await >= slow.len()).await;
            send_byte(&mut slow).await;
        }
    }
    // The test proves nothing until another upload has to wait.
    eventually(SETTLE_DEADLINE, || async { timeout(Duration::from_secs(5), web.upload(&clip)).await.is_err() }).await;
    tokio::select! {
        _ = web.upload(&clip) => {}
        () = send_slowly(&mut slow) => panic!("the upload still waits"),
    }
}
