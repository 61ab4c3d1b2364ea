//! ffmpeg as the client.

use std::{path::Path, process::Stdio};

use tokio::{
    net::TcpListener,
    process::{Child, Command},
};

use super::sender::{KEY, tag};
use crate::{
    Kind, Publisher, RtmpError, accept,
    session::{AUDIO, VIDEO},
};

const SOURCE: &str = "-f lavfi -i testsrc2=s=320x240:r=25 -f lavfi -i sine -c:v libx264 -preset ultrafast -c:a aac";

fn ffmpeg(arguments: &str) -> Child {
    let mut command = Command::new("ffmpeg");
    command.args(["-nostdin", "-y", "-v", "error"]).args(arguments.split(' '));
    command.stderr(Stdio::piped()).kill_on_drop(true).spawn().unwrap()
}

/// Starts ffmpeg with our address in the place of `URL`.
async fn connect(arguments: &str) -> (Child, Result<Publisher, RtmpError>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let child = ffmpeg(&arguments.replace("URL", &format!("rtmp://{}/live/{KEY}", listener.local_addr().unwrap())));
    (child, accept(Box::new(listener.accept().await.unwrap().0)).await)
}

async fn complaints(child: Child) -> String {
    String::from_utf8(child.wait_with_output().await.unwrap().stderr).unwrap()
}

#[tokio::test]
async fn messages_equal_the_tags_of_a_file_also_beyond_24_bits_of_time() {
    let folder = tempfile::tempdir().unwrap();
    let [clip, copy] = ["clip.flv", "copy.flv"].map(|name| folder.path().join(name).display().to_string());
    assert_eq!(complaints(ffmpeg(&format!("{SOURCE} -t 2 {clip}"))).await, "");
    // The limit is at 16,777 s. With the last offset, the first frame has an extended time in each of its chunks.
    for offset_s in [0, 16_776, 20_000] {
        let output = format!("-c copy -output_ts_offset {offset_s} -flvflags no_duration_filesize -f flv");
        let (child, publisher) = connect(&format!("-i {clip} {output} {copy} {output} URL")).await;
        let mut publisher = publisher.unwrap();
        assert_eq!(publisher.key(), KEY);
        publisher.admit().await.unwrap();
        let (mut tags, mut last_ms) = (Vec::new(), 0);
        while let Some(message) = publisher.next().await.unwrap() {
            let type_id = if message.kind == Kind::Audio { AUDIO } else { VIDEO };
            tags.extend(tag(type_id, message.timestamp_ms, &message.payload));
            last_ms = last_ms.max(message.timestamp_ms);
        }
        assert_eq!(complaints(child).await, "");
        assert!(last_ms > offset_s * 1000 + 1900, "{last_ms}");
        assert!(tags == media_tags(copy.as_ref()), "offset {offset_s}");
    }
}

/// An FLV file without its header and its metadata.
fn media_tags(path: &Path) -> Vec<u8> {
    let file = std::fs::read(path).unwrap();
    let metadata_bytes = usize::from(u16::from_be_bytes([file[15], file[16]]));
    file[13 + 15 + metadata_bytes..].to_vec()
}

#[tokio::test]
async fn ffmpeg_prints_a_refusal_before_and_during_a_broadcast() {
    for messages in [0, 20] {
        let (child, publisher) = connect(&format!("{SOURCE} -f flv URL")).await;
        let mut publisher = publisher.unwrap();
        if messages > 0 {
            publisher.admit().await.unwrap();
        }
        for _ in 0..messages {
            publisher.next().await.unwrap();
        }
        publisher.refuse(&format!("The room is closed.{}", " Très long.".repeat(100))).await;
        let complaints = complaints(child).await;
        assert!(complaints.contains("Server error: The room is closed."), "{complaints}");
    }
}

#[tokio::test]
async fn a_player_is_told_where_to_watch() {
    let (child, refused) = connect("-i URL -f null -").await;
    assert!(matches!(refused, Err(RtmpError::Player)));
    let complaints = complaints(child).await;
    assert!(complaints.contains("open its page"), "{complaints}");
}
