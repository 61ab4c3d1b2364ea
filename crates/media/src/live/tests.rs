//! The pure parts: the clock of a sender, the input of an encoder, and the joined file.

use bytes::Bytes;
use rand::{Rng as _, SeedableRng as _, rngs::StdRng};

use super::{Container, Feed, FlvWriter, Joiner, Sound, Tag, UnsupportedCodec, end_ms, flv};

/// A sequence header with one SPS and one PPS.
const VIDEO_CONFIG: &[u8] = b"\x17\0\0\0\0\x01\x64\0\x1f\xff\xe1\0\x03SPS\x01\0\x03PPS";
const KEYFRAME: &[u8] = b"\x17\x01\0\0\0\0\0\0\x01K";
const FRAME: &[u8] = b"\x27\x01\0\0\0\0\0\0\x01P";
const AUDIO_CONFIG: &[u8] = b"\xaf\0\x11\x90";
const BLOCK: &[u8] = b"\xaf\x01\x21\x10";

fn tag(body: &[u8], time_ms: u32) -> Tag {
    Tag { is_video: body.first() != Some(&0xaf), time_ms, body: Bytes::copy_from_slice(body) }
}

fn configured() -> FlvWriter {
    let mut writer = FlvWriter::default();
    assert_eq!([VIDEO_CONFIG, AUDIO_CONFIG].map(|body| writer.take(tag(body, 0))), [Ok(None), Ok(None)]);
    writer
}

fn times(sent: &[(&[u8], u32)]) -> Vec<Option<u32>> {
    let mut writer = configured();
    sent.iter().map(|(body, time_ms)| writer.take(tag(body, *time_ms)).unwrap().map(|tag| tag.time_ms)).collect()
}

fn slice(tags: &[(&[u8], u32)]) -> Bytes {
    let mut out = flv::HEADER.to_vec();
    for (body, time_ms) in tags {
        tag(body, *time_ms).write(&mut out);
    }
    out.into()
}

#[test]
fn clock_begins_at_the_first_keyframe_and_survives_its_overflow() {
    let before = |ms: u32| 0_u32.wrapping_sub(ms);
    let sent =
        [(FRAME, before(90)), (BLOCK, before(70)), (KEYFRAME, before(50)), (BLOCK, before(60)), (BLOCK, 3), (FRAME, 9)];
    assert_eq!(times(&sent), [None, None, Some(0), None, Some(53), Some(59)]);
}

#[test]
fn jumps_are_left_out_and_both_tracks_stay_in_sync() {
    for after in [0, 9_000_000] {
        let sent = [(KEYFRAME, 50_000), (BLOCK, 55_000), (FRAME, 55_000), (FRAME, after), (BLOCK, after + 7)];
        assert_eq!(times(&sent), [0, 5000, 5000, 5020, 5027].map(Some));
    }
    let own_clocks = [(KEYFRAME, 0), (BLOCK, 700_000), (FRAME, 40), (BLOCK, 700_021), (FRAME, 80)];
    assert_eq!(times(&own_clocks), [0, 20, 40, 41, 80].map(Some));
}

#[test]
fn other_codecs_are_refused() {
    // Enhanced RTMP, the unofficial HEVC, and Sorenson.
    for body in [&b"\x90hvc1\0"[..], b"\x1c\0\0\0\0\0", b"\x12\0\0\0\0\0"] {
        assert_eq!(configured().take(tag(body, 0)), Err(UnsupportedCodec::Video));
    }
    assert_eq!(configured().take(Tag { is_video: false, ..tag(b"\x90Opus", 0) }), Err(UnsupportedCodec::Audio));
}

#[test]
fn encoder_is_replaced_when_sound_begins_changes_or_stops() {
    let with = |config| slice(&[(VIDEO_CONFIG, 0), (config, 0), (FRAME, 0), (BLOCK, 0)]);
    let (sound, other, silent) = (with(AUDIO_CONFIG), with(b"\xaf\0\x12\x10"), slice(&[(AUDIO_CONFIG, 0), (FRAME, 0)]));
    let restarts = |first: &Bytes, slices: &[&Bytes]| {
        let mut feed = Feed::new(Container::flv(), Sound::in_slice(first));
        let at = slices.iter().position(|slice| {
            feed.take(slice);
            feed.end_slice()
        });
        at.map(|at| (at, feed.heard().is_some()))
    };
    assert_eq!(restarts(&sound, &[&sound, &silent, &sound, &silent, &sound]), None);
    assert_eq!(restarts(&silent, &[&silent; 6]), None);
    assert_eq!(restarts(&silent, &[&silent, &sound]), Some((1, true)));
    assert_eq!(restarts(&sound, &[&sound, &other]), Some((1, true)));
    assert_eq!(restarts(&sound, &[&sound, &silent, &silent, &silent]), Some((3, false)));
}

#[test]
fn index_of_twelve_hours_fits_into_the_head_and_points_at_keyframes() {
    let (mut joiner, mut body) = (Joiner::default(), Vec::new());
    for second in 0..12 * 3600 {
        body.extend(joiner.take(&slice(&[(VIDEO_CONFIG, second * 1000), (KEYFRAME, second * 1000)])));
    }
    let file = Bytes::from([joiner.head(), body].concat());
    assert_eq!((flv::tags(&file).count(), end_ms(&file)), (2 + 12 * 3600 - 1, 43_199_040));
    let list = &file[file.windows(13).position(|name| name == b"filepositions").unwrap() + 14..];
    let count = u32::from_be_bytes(*list.first_chunk().unwrap()) as usize;
    assert!((2048..=4096).contains(&count), "{count}");
    for number in list[4..].chunks(9).take(count) {
        let position: usize = f64::from_be_bytes(number[1..].try_into().unwrap()).to_string().parse().unwrap();
        assert!(flv::tags(&file.slice(position..)).next().unwrap().is_keyframe());
    }
}

#[test]
fn keyframes_after_a_new_sequence_header_contain_it() {
    let (mut joiner, other) = (Joiner::default(), VIDEO_CONFIG.to_ascii_lowercase());
    joiner.take(&slice(&[(VIDEO_CONFIG, 0), (KEYFRAME, 0)]));
    let out = Bytes::from(joiner.take(&slice(&[(&other, 9), (KEYFRAME, 9), (FRAME, 49)])));
    let bodies: Vec<_> = flv::tags(&out).map(|tag| tag.body).collect();
    assert_eq!(bodies, [&other[..], b"\x17\x01\0\0\0\0\0\0\x03sps\0\0\0\x03pps\0\0\0\x01K", FRAME]);
}

#[test]
fn any_messages_give_slices_whose_times_never_go_back() {
    for seed in 0..300 {
        let (mut rng, mut writer, mut out) = (StdRng::seed_from_u64(seed), configured(), Vec::new());
        let (mut time_ms, mut written) = (rng.random::<u32>(), Vec::new());
        for _ in 0..100 {
            let mut body = [VIDEO_CONFIG, KEYFRAME, FRAME, AUDIO_CONFIG, BLOCK, BLOCK][rng.random_range(0..6)].to_vec();
            if rng.random_ratio(1, 5) {
                let at = rng.random_range(0..body.len());
                body[at] = rng.random();
                body.truncate(rng.random_range(0..30));
            }
            time_ms =
                if rng.random_ratio(1, 20) { rng.random() } else { time_ms.wrapping_add(rng.random_range(0..50)) };
            if let Ok(Some(tag)) = writer.take(tag(&body, time_ms.wrapping_sub(rng.random_range(0..60)))) {
                writer.write(&tag, &mut out);
                written.push(tag);
            }
        }
        let (out, of) = (Bytes::from(out), |is_video| written.iter().filter(move |tag| tag.is_video == is_video));
        assert!(flv::tags(&out).collect::<Vec<_>>().ends_with(&written), "seed {seed}");
        assert!(
            [true, false].into_iter().all(|is_video| of(is_video).is_sorted_by_key(|tag| tag.time_ms)),
            "seed {seed}"
        );
        assert!(writer.elapsed_ms() < 100_000, "seed {seed}");
        let (mut joiner, cut) = (Joiner::default(), out.slice(..rng.random_range(0..=out.len())));
        joiner.take(&cut);
        Feed::new(Container::flv(), Sound::in_slice(&cut)).take(&cut);
        assert_eq!(joiner.head().len(), Joiner::HEAD_BYTES);
    }
}
