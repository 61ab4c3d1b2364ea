//! The ports for encoders, with real senders.

use std::{path::Path, process::Output, time::Duration};

use reqwest::Method;
use serde_json::{Value, json};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
    process::Command,
    time::{Instant, timeout},
};
use triton_testkit::{WebService, clips, eventually, rtmp_argument};

use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::{
        callers::Caller,
        tls_site::{public_url, set_up},
    },
};

const SECONDS: u32 = 4;

async fn add_stream(owner: &Caller) -> Value {
    owner.send(Method::POST, "/api/v1/streams", json!({"title": "Hall", "visibility": "public"}), 201).await
}

fn address(stream: &Value, field: &str) -> String {
    [field, "key"].map(|field| stream[field].as_str().unwrap()).join("/")
}

async fn run(command: &mut Command) -> Output {
    timeout(READY_DEADLINE, command.kill_on_drop(true).output()).await.unwrap().unwrap()
}

async fn send_with_ffmpeg(dir: &Path, options: &[&str], url: &str) -> Output {
    let mut ffmpeg = Command::new("ffmpeg");
    ffmpeg.args(["-nostdin", "-v", "error", "-re", "-i"]).arg(clips::clip(dir, "clip.mp4", SECONDS, "320x180"));
    run(ffmpeg.args(["-c", "copy", "-f", "flv"]).args(options).arg(url)).await
}

/// Ends the broadcast, and checks that its video is complete and plays.
async fn check_video(web: &WebService, owner: &Caller, stream: &Value) {
    let stream = owner.json(&format!("/api/v1/streams/{}", stream["id"].as_str().unwrap())).await;
    let id = stream["video"].as_str().unwrap();
    let (video, master) = (format!("/api/v1/videos/{id}"), format!("/media/{id}/master.m3u8"));
    eventually(READY_DEADLINE, async || owner.status(Method::GET, &master).await == 200).await;
    assert!(owner.status(Method::POST, &format!("{video}/end")).await.is_success());
    eventually(READY_DEADLINE, async || owner.json(&video).await["state"] == "ready").await;
    let duration_ms = owner.json(&video).await["duration_ms"].as_u64().unwrap();
    assert!(duration_ms.abs_diff(u64::from(SECONDS) * 1000) < 300, "{duration_ms}");
    assert_eq!(clips::complaints(&format!("{}{master}", web.origin)), "");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ffmpeg_sends_over_tls_and_no_log_has_a_key() {
    let arguments = ["--tls=local", "--public-url", &public_url("localhost"), "--rtmp-listen=127.0.0.1:0"];
    let web = WebService::start_with(&arguments, |program| program.env("RUST_LOG", "trace")).await;
    let (admin, dir) = (set_up(&web.origin, &web.process.log()).await, tempfile::tempdir().unwrap());
    let (stream, authority) = (add_stream(&admin).await, dir.path().join("ca.pem"));
    std::fs::write(&authority, web.text("/ca.pem").await).unwrap();
    let verified = ["-tls_verify", "1", "-ca_file", authority.to_str().unwrap()];
    let sent = send_with_ffmpeg(dir.path(), &verified, &address(&stream, "rtmps_url")).await;
    assert!(sent.status.success(), "{sent:?}");

    // A mistyped key contains most of the real one.
    let refused = send_with_ffmpeg(dir.path(), &[], &format!("{}x", address(&stream, "rtmp_url"))).await;
    assert!(String::from_utf8_lossy(&refused.stderr).contains("Server error"), "{refused:?}");
    assert!(clips::complaints(&address(&stream, "rtmp_url")).contains("only receives broadcasts"));
    check_video(&web, &admin, &stream).await;
    let log = web.process.log();
    assert!(log.contains("TRACE") && log.contains("web-svc listens on rtmps://127.0.0.1:"));
    assert!(!log.contains(stream["key"].as_str().unwrap()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gstreamer_sends_a_video() {
    let web = WebService::start(&[&rtmp_argument()]).await;
    let (owner, dir) = (Caller::anonymous(&web.origin), tempfile::tempdir().unwrap());
    let (stream, clip) = (add_stream(&owner).await, clips::clip(dir.path(), "clip.mp4", SECONDS, "320x180"));
    let pipeline = format!(
        "filesrc location={} ! qtdemux name=file file.video_0 ! queue ! h264parse ! flvmux name=flv streamable=true \
         ! rtmp2sink location={} file.audio_0 ! queue ! aacparse ! flv.",
        clip.display(),
        address(&stream, "rtmp_url")
    );
    let sent = run(Command::new("gst-launch-1.0").args(pipeline.split(' '))).await;
    assert!(sent.status.success(), "{sent:?}");
    check_video(&web, &owner, &stream).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idle_connections_are_closed_and_do_not_delay_a_stop() {
    let argument = rtmp_argument();
    let mut web = WebService::start(&[&argument]).await;
    let connect = async || TcpStream::connect(argument.split_once('=').unwrap().1).await.unwrap();
    let (began, silent, mut after_handshake) = (Instant::now(), connect().await, connect().await);
    after_handshake.write_all(&[3; 1 + 2 * 1536]).await.unwrap();
    for mut connection in [silent, after_handshake] {
        timeout(SETTLE_DEADLINE, connection.read_to_end(&mut Vec::new())).await.unwrap().unwrap();
        assert!(began.elapsed() >= Duration::from_secs(10));
    }
    let mut waiting = connect().await;
    waiting.write_all(&[3; 1 + 1536]).await.unwrap();
    waiting.read_u8().await.unwrap();
    assert!(web.process.terminate(Duration::from_secs(8)).success());
}
