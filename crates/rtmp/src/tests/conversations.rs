//! Single rules, through the public interface.

use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream};

use super::sender::{KEY, Sender};
use crate::{
    COMMAND_BYTES_MAX, MESSAGE_BYTES_MAX, Publisher, RtmpError, accept,
    amf::{self, Value},
    publisher::{HANDSHAKE_BYTES, VERSION},
    session::{ABORT, ACKNOWLEDGEMENT, AUDIO, COMMAND, SET_CHUNK_SIZE, USER_CONTROL, VIDEO, WINDOW_SIZE},
};

async fn connect(wire: &[u8]) -> (DuplexStream, Result<Publisher, RtmpError>) {
    let (mut client, server) = tokio::io::duplex(2 * MESSAGE_BYTES_MAX);
    client.write_all(&[&[VERSION][..], &[7; 2 * HANDSHAKE_BYTES], wire].concat()).await.unwrap();
    (client, accept(Box::new(server)).await)
}

async fn admitted(wire: &[u8]) -> (DuplexStream, Publisher) {
    let (client, publisher) = connect(wire).await;
    let mut publisher = publisher.unwrap();
    publisher.admit().await.unwrap();
    (client, publisher)
}

#[tokio::test]
async fn the_key_is_found_wherever_an_encoder_puts_it() {
    for (app, name) in [
        ("live", "KEY"),
        ("live/", " KEY \r\n"),
        ("live?user=a/b", "KEY?token=c/d"),
        ("live/_definst_", "/KEY/"),
        ("", "live/KEY"),
        ("live/KEY", ""),
        ("live/KEY /", "stream1"),
    ] {
        let sender = Sender::publishing(&app.replace("KEY", KEY), &name.replace("KEY", KEY));
        let publisher = connect(&sender.wire).await.1.unwrap();
        assert_eq!(publisher.key(), KEY, "{app} {name}");
        assert!(!format!("{publisher:?}").contains(KEY));
    }
}

#[tokio::test]
async fn only_a_goodbye_ends_a_broadcast_without_an_error() {
    for goodbye in ["FCUnpublish", "deleteStream", "closeStream", "other"] {
        let mut sender = Sender::publishing("live", KEY);
        sender.send(4, AUDIO, 0, b"");
        sender.send(4, AUDIO, 5, b"last");
        sender.command(goodbye, &[Value::Null]);
        let (client, mut publisher) = admitted(&sender.wire).await;
        drop(client);
        assert_eq!(publisher.next().await.unwrap().unwrap().payload, "last");
        match publisher.next().await {
            Ok(None) => assert_ne!(goodbye, "other"),
            ended => assert!(goodbye == "other" && matches!(ended, Err(RtmpError::Closed)), "{ended:?}"),
        }
    }
}

#[tokio::test]
async fn a_cancelled_wait_loses_nothing() {
    let mut sender = Sender::publishing("live", KEY);
    let (mut client, mut publisher) = admitted(&sender.wire).await;
    for byte in sender.chunks(6, 0, VIDEO, 0, &[9; 130]).concat() {
        tokio::time::timeout(Duration::ZERO, publisher.next()).await.unwrap_err();
        client.write_u8(byte).await.unwrap();
    }
    assert_eq!(publisher.next().await.unwrap().unwrap().payload, [9; 130][..]);
}

#[tokio::test]
async fn pings_get_answers_and_only_requested_acknowledgements_are_sent() {
    for asks in [false, true] {
        let mut sender = Sender::publishing("live", KEY);
        sender.send(2, USER_CONTROL, 0, b"\0\x06ping");
        if asks {
            sender.send(2, WINDOW_SIZE, 0, &100_000_u32.to_be_bytes());
        }
        sender.send(6, VIDEO, 0, &vec![1; 100_000]);
        let (mut client, mut publisher) = admitted(&sender.wire).await;
        publisher.next().await.unwrap();
        drop(publisher);
        let mut answers = Vec::new();
        client.read_to_end(&mut answers).await.unwrap();
        let contains = |part: &[u8]| answers.windows(part.len()).any(|window| window == part);
        assert!(contains(b"\0\x07ping"));
        assert_eq!(contains(&[2, 0, 0, 0, 0, 0, 4, ACKNOWLEDGEMENT]), asks);
    }
}

#[tokio::test]
async fn an_aborted_message_is_dropped() {
    let mut sender = Sender::publishing("live", KEY);
    let chunks = sender.chunks(6, 0, VIDEO, 0, &[1; 200]);
    sender.wire.extend(&chunks[0]);
    sender.send(2, ABORT, 0, &6_u32.to_be_bytes());
    sender.send(6, VIDEO, 40, b"next");
    assert_eq!(admitted(&sender.wire).await.1.next().await.unwrap().unwrap().payload, "next");
}

#[tokio::test]
async fn only_an_admitted_sender_may_send_long_messages() {
    let mut stranger = Sender::new();
    stranger.send(6, VIDEO, 0, &[0; COMMAND_BYTES_MAX + 1]);
    assert!(matches!(connect(&stranger.wire).await.1, Err(RtmpError::TooLong { .. })));
    for (type_id, bytes, is_allowed) in
        [(VIDEO, MESSAGE_BYTES_MAX, true), (VIDEO, MESSAGE_BYTES_MAX + 1, false), (COMMAND, 9000, false)]
    {
        let mut sender = Sender::publishing("live", KEY);
        sender.set_chunk_bytes(1 << 20);
        sender.send(6, type_id, 0, &vec![0; bytes]);
        let received = admitted(&sender.wire).await.1.next().await;
        assert_eq!(received.is_ok(), is_allowed, "{bytes}");
    }
}

#[tokio::test]
async fn a_stranger_cannot_reserve_memory_or_stall_the_reader() {
    let mut senders = [(); 3].map(|()| Sender::new());
    (2..100).for_each(|id| senders[0].send(id, VIDEO, 0, b"x"));
    for id in 4..8 {
        let chunks = senders[1].chunks(id, 0, VIDEO, 0, &[0; COMMAND_BYTES_MAX]);
        senders[1].wire.extend(&chunks[0]);
    }
    senders[2].send(2, SET_CHUNK_SIZE, 0, &[0; 4]);
    for (sender, reason) in senders.iter().zip(["chunk streams", "unfinished messages", "chunk size"]) {
        let error = connect(&sender.wire).await.1.unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
    let (mut browser, server) = tokio::io::duplex(100);
    browser.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
    assert!(matches!(accept(Box::new(server)).await, Err(RtmpError::NotRtmp)));
}

#[test]
fn values_cannot_nest_deeply_or_refer_to_each_other() {
    let (array_of_one, null, reference) = ([10, 0, 0, 0, 1], [5], [7, 0, 0]);
    let nested = |depth: usize| amf::read(&[array_of_one.repeat(depth), null.into()].concat()).len();
    assert_eq!((nested(3), nested(1000)), (1, 0));
    assert_eq!(amf::read(&[&null[..], &reference, &null].concat()).len(), 1);
}
