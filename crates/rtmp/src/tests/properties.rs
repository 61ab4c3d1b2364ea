//! Seeded random conversations.

use std::collections::VecDeque;

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};

use super::sender::{KEY, Sender, tag};
use crate::{
    COMMAND_BYTES_MAX, Kind, MESSAGE_BYTES_MAX, Message, RtmpError,
    amf::Value,
    publisher::READ_BYTES,
    session::{AGGREGATE, AUDIO, Event, Session, VIDEO},
};

/// The longest header of a chunk.
const HEADER_BYTES_MAX: usize = 18;

#[test]
fn any_chunking_and_splitting_gives_the_same_messages() {
    for seed in 0..300 {
        let mut random = StdRng::seed_from_u64(seed);
        let (wire, sent) = broadcast(&mut random);
        let received = receive(&wire, &mut random).unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        assert!(received == sent, "seed {seed}");
    }
}

#[test]
fn damaged_and_random_input_stays_within_the_limits() {
    let mut refused = 0;
    for seed in 0..300 {
        let mut random = StdRng::seed_from_u64(seed);
        let (original, _) = broadcast(&mut random);
        for _ in 0..10 {
            let mut wire = original.clone();
            for _ in 0..random.random_range(1..8) {
                // The commands are at the beginning.
                let end = if random.random() { wire.len().min(200) } else { wire.len() };
                let start = random.random_range(0..end);
                let removed = start..wire.len().min(start + random.random_range(0..3));
                let length = *[0, 1, 1, 2, 500].choose(&mut random).unwrap();
                wire.splice(removed, bytes(length, &mut random));
            }
            refused += usize::from(receive(&wire, &mut random).is_err());
        }
    }
    assert!(refused > 300, "the damage reaches the guards: {refused}");
}

/// The bytes of a broadcast, and its messages in the order of their last chunks.
fn broadcast(random: &mut StdRng) -> (Vec<u8>, Vec<Message>) {
    let (mut sender, mut sent) = (Sender::publishing("live", KEY), Vec::new());
    sender.repeats_extended_time = random.random();
    let mut time_ms = *[0, 0xFF_FFFF - 80, 0x1234_5678, u32::MAX - 80].choose(random).unwrap();
    let ids = *[[4, 6], [63, 64], [319, 320], [5, 65_599]].choose(random).unwrap();
    for _ in 0..12 {
        if random.random_ratio(1, 4) {
            sender.set_chunk_bytes(*[1, 7, 128, 4096, 0x7FFF_FFFF].choose(random).unwrap());
        }
        time_ms = time_ms.wrapping_add(*[0, 40, 40, 40, 0xFF_FFFF].choose(random).unwrap());
        let mut open = Vec::new();
        for (id, kind, type_id) in [(ids[0], Kind::Audio, AUDIO), (ids[1], Kind::Video, VIDEO)] {
            let payload = bytes(*[1, 128, 128, 129, 300].choose(random).unwrap(), random);
            let mut messages = vec![Message { kind, timestamp_ms: time_ms, payload: payload.clone().into() }];
            let (type_id, data) = if random.random_ratio(1, 6) {
                messages.push(Message { timestamp_ms: time_ms.wrapping_add(20), ..messages[0].clone() });
                let tags = [tag(type_id, 0xFF_FFF0, &payload), tag(18, 0, b"data"), tag(type_id, 0x100_0004, &payload)];
                (AGGREGATE, tags.concat())
            } else {
                (type_id, payload)
            };
            let format_max = random.random_range(0..6);
            open.push((VecDeque::from(sender.chunks(id, format_max, type_id, time_ms, &data)), messages));
        }
        while !open.is_empty() {
            let index = random.random_range(0..open.len());
            sender.wire.extend(open[index].0.pop_front().unwrap());
            if open[index].0.is_empty() {
                sent.extend(open.remove(index).1);
            }
        }
    }
    sender.command("deleteStream", &[Value::Null]);
    (sender.wire, sent)
}

fn bytes(length: usize, random: &mut StdRng) -> Vec<u8> {
    let mut bytes = vec![0; length];
    random.fill(&mut bytes[..]);
    bytes
}

/// Feeds the bytes in pieces of random lengths, and checks the memory after each one.
fn receive(mut wire: &[u8], random: &mut StdRng) -> Result<Vec<Message>, RtmpError> {
    let (mut session, mut messages, mut bytes_max) = (Session::new(), Vec::new(), COMMAND_BYTES_MAX);
    let piece_bytes_max = *[4, 100, READ_BYTES].choose(random).unwrap();
    while !wire.is_empty() {
        let length = random.random_range(1..=piece_bytes_max).min(wire.len());
        session.input.extend_from_slice(wire.split_off(..length).unwrap());
        while let Some(event) = session.next_event()? {
            match event {
                Event::Publish { .. } => {
                    session.admit();
                    bytes_max = MESSAGE_BYTES_MAX;
                }
                Event::Media(message) => {
                    assert!((1..=bytes_max).contains(&message.payload.len()));
                    messages.push(message);
                }
                Event::Play | Event::Goodbye => {}
            }
        }
        assert!(session.input.len() < HEADER_BYTES_MAX && session.chunks.reserved_bytes() <= 2 * bytes_max);
    }
    Ok(messages)
}
