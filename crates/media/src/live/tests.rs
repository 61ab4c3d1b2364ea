//! The pure parts: the clock of a sender, the input of an encoder, and the joined file.

use bytes::Bytes;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

use super::{Container, Feed, FlvWriter, Joiner, Picture, Tag, Tracks, UnsupportedCodec, end_ms, flv, largest_size};

/// A sequence header with one SPS and one PPS.
const VIDEO_CONFIG: &[u8] = b"\x17\0\0\0\0\x01\x64\0\x1f\xff\xe1\0\x03SPS\x01\0\x03PPS";
/// Sequence headers of x264, for 320x180 and for interlaced 1920x1080.
const SMALL_CONFIG: &[u8] =
    b"\x17\0\0\0\0\x01\x64\0\x0c\xff\xe1\0\x0c\x67\x64\0\x0c\xac\xd9\x41\x41\x9f\x9f\x01\x10\x01\0\x02\x68\xeb";
const LARGE_CONFIG: &[u8] =
    b"\x17\0\0\0\0\x01\x64\0\x28\xff\xe1\0\x0c\x67\x64\0\x28\xac\xd9\x40\x78\x04\x4f\xde\x02\x01\0\x02\x68\xfb";
/// The beginning of an IDR picture for them.
const IDR: &[u8] = b"\x17\x01\0\0\0\0\0\0\x04\x65\x88\x84\x01";
const KEYFRAME: &[u8] = b"\x17\x01\0\0\0\0\0\0\x01e";
const FRAME: &[u8] = b"\x27\x01\0\0\0\0\0\0\x01a";
const AUDIO_CONFIG: &[u8] = b"\xaf\0\x11\x90";
const BLOCK: &[u8] = b"\xaf\x01\x21\x10";
/// The same block with an ADTS header.
const ADTS: &[u8] = b"\xaf\x01\xff\xf1\x4c\x80\x01\x3f\xfc\x21\x10";

fn tag(body: &[u8], time_ms: u32) -> Tag {
    Tag { is_video: body.first() != Some(&0xaf), time_ms, body: Bytes::copy_from_slice(body) }
}

fn configured() -> FlvWriter {
    let mut writer = FlvWriter::default();
    assert_eq!([VIDEO_CONFIG, AUDIO_CONFIG].map(|body| writer.take(tag(body, 0))), [Ok(vec![]), Ok(vec![])]);
    writer
}

fn times(sent: &[(&[u8], u32)]) -> Vec<Option<u32>> {
    let mut writer = configured();
    sent.iter().map(|(body, time_ms)| writer.take(tag(body, *time_ms)).unwrap().pop().map(|tag| tag.time_ms)).collect()
}

fn slice(tags: &[(&[u8], u32)]) -> Bytes {
    let mut out = flv::HEADER.to_vec();
    for (body, time_ms) in tags {
        tag(body, *time_ms).write(&mut out);
    }
    out.into()
}

fn joiner() -> Joiner {
    Joiner::new(Picture::in_slice(&slice(&[(VIDEO_CONFIG, 0), (KEYFRAME, 0)])))
}

/// A feed with the tracks of this slice.
fn feed_for(first: &Bytes) -> Feed {
    let mut tracks = Tracks::at(0);
    tracks.look_back(first);
    Feed::new(Container::flv(), tracks)
}

/// The bodies in the slice that these messages become.
fn written(sent: &[&[u8]]) -> Vec<Bytes> {
    let mut writer = FlvWriter::default();
    let mut out = Vec::new();
    for body in sent {
        writer.take(tag(body, 0)).unwrap().iter().for_each(|tag| writer.write(tag, &mut out));
    }
    flv::tags(&out.into()).map(|tag| tag.body).collect()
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
fn channel_orders_and_further_tracks_are_skipped() {
    for body in [&b"\x94mp4a\x01\x06\0\0\0\x3f"[..], b"\x95\x01mp4a\x01\x21\x10"] {
        assert_eq!(configured().take(Tag { is_video: false, ..tag(body, 0) }), Ok(vec![]));
    }
    assert_eq!(configured().take(tag(b"\x96\0avc1\x01", 0)), Ok(vec![]));
}

#[test]
fn keyframe_without_its_mark_counts() {
    assert_eq!(written(&[SMALL_CONFIG, &[b"\x27", &IDR[1..]].concat()]), [SMALL_CONFIG, IDR]);
}

#[test]
fn parameter_sets_outside_of_a_sequence_header_become_one() {
    let head = &IDR[..5];
    let sps = &SMALL_CONFIG[13..25];
    let pps = &SMALL_CONFIG[28..];
    let picture = &IDR[9..];
    let [sps_unit, pps_unit] = [[b"\0\0\0\x0c", sps].concat(), [b"\0\0\0\x02", pps].concat()];
    let whole = [head, &sps_unit, &pps_unit, &IDR[5..]].concat();
    let annex_b = [head, b"\0\0\0\x01", sps, b"\0\0\0\x01", pps, b"\0\0\x01", picture].concat();
    let apart = [[head, &sps_unit].concat(), [head, &pps_unit].concat()];
    for sent in [&[&whole[..]][..], &[&annex_b], &[&apart[0], &apart[1], IDR], &[LARGE_CONFIG, &whole]] {
        assert_eq!(written(sent), [SMALL_CONFIG, &whole]);
    }
}

#[test]
fn adts_header_becomes_a_sequence_header() {
    assert_eq!(written(&[SMALL_CONFIG, IDR, ADTS, ADTS])[2..], [AUDIO_CONFIG, BLOCK, BLOCK]);
}

#[test]
fn sound_alone_begins_with_its_first_block_and_waits_longer_for_an_announced_picture() {
    for (configs, blocks) in [(&[AUDIO_CONFIG][..], 6), (&[AUDIO_CONFIG, VIDEO_CONFIG], 16)] {
        let mut writer = FlvWriter::default();
        for config in configs {
            writer.take(tag(config, 0)).unwrap();
        }
        let mut due = (0..20).map(|second| writer.take(tag(BLOCK, 70_000 + second * 1000)).unwrap());
        let first = due.find(|tags| !tags.is_empty()).unwrap();
        assert_eq!((first.len(), first[0].time_ms), (blocks, 0));
    }
}

#[test]
fn encoder_is_replaced_when_a_track_begins_or_the_sound_changes() {
    let sound = |config, time_ms| slice(&[(config, time_ms), (BLOCK, time_ms)]);
    let picture = |time_ms| slice(&[(SMALL_CONFIG, time_ms), (IDR, time_ms)]);
    let is_replaced = |first: Bytes, next: Bytes| {
        let mut feed = feed_for(&first);
        feed.take(&first);
        feed.take(&next);
        feed.wanted().is_some()
    };
    assert!(is_replaced(picture(0), sound(AUDIO_CONFIG, 2000)));
    assert!(is_replaced(sound(AUDIO_CONFIG, 0), picture(2000)));
    assert!(is_replaced(sound(AUDIO_CONFIG, 0), sound(b"\xaf\0\x12\x10", 2000)));
    assert!(!is_replaced(sound(AUDIO_CONFIG, 0), sound(AUDIO_CONFIG, 2000)));
    assert!(!is_replaced([picture(0), sound(AUDIO_CONFIG, 0).slice(13..)].concat().into(), picture(9000)));
}

/// The times of the tags that a feed adds to these, which follow a keyframe and a block.
fn made_up(sent: &[(&[u8], u32)]) -> Vec<u32> {
    let first = slice(&[(SMALL_CONFIG, 0), (AUDIO_CONFIG, 0), (IDR, 0), (BLOCK, 0)]);
    let mut feed = feed_for(&first);
    feed.take(&first);
    let out = feed.take(&slice(sent));
    flv::tags(&out).filter(|tag| tag.body != IDR && tag.body != BLOCK).map(|tag| tag.time_ms).collect()
}

#[test]
fn missing_track_follows_the_other_one() {
    assert_eq!(made_up(&[(BLOCK, 500), (BLOCK, 700), (BLOCK, 730)]), [40, 80, 120]);
    assert_eq!(made_up(&[(IDR, 500), (IDR, 900)]), [100, 200, 300]);
}

#[test]
fn tracks_that_come_in_turns_are_filled_only_at_first() {
    let turn = |start_ms: u32| [IDR, BLOCK].map(|body| (1..=20).map(move |step| (body, start_ms + step * 100)));
    let sent: Vec<_> = (0..10).flat_map(|number| turn(number * 2000)).flatten().collect();
    assert!(made_up(&sent).iter().all(|time_ms| *time_ms < 4000), "{:?}", made_up(&sent));
}

#[test]
fn joined_file_states_its_largest_picture() {
    for (configs, expected) in
        [([SMALL_CONFIG, LARGE_CONFIG], Some([1920, 1080])), ([LARGE_CONFIG, SMALL_CONFIG], None)]
    {
        let mut joiner = joiner();
        joiner.take(&slice(&[(configs[0], 0), (IDR, 0), (configs[1], 40), (IDR, 40), (SMALL_CONFIG, 80), (IDR, 80)]));
        assert_eq!(largest_size(&joiner.head()), expected);
    }
}

#[test]
fn joined_file_begins_with_a_picture_or_has_no_video() {
    let sound = slice(&[(SMALL_CONFIG, 0), (AUDIO_CONFIG, 0), (BLOCK, 0)]);
    let late = Picture::in_slice(&slice(&[(SMALL_CONFIG, 900_000), (IDR, 900_000)]));
    for (picture, flags, expected) in
        [(late, 5, &[SMALL_CONFIG, AUDIO_CONFIG, IDR, BLOCK][..]), (None, 4, &[AUDIO_CONFIG, BLOCK])]
    {
        let mut joiner = Joiner::new(picture);
        let body = joiner.take(&sound);
        let file = Bytes::from([joiner.head(), body].concat());
        assert_eq!(flv::tags(&file).collect::<Vec<_>>(), expected.iter().map(|body| tag(body, 0)).collect::<Vec<_>>());
        assert_eq!(file[4], flags);
    }
}

#[test]
fn index_of_twelve_hours_fits_into_the_head_and_points_at_keyframes() {
    let mut joiner = joiner();
    let mut body = Vec::new();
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
    let mut joiner = joiner();
    let other = VIDEO_CONFIG.to_ascii_lowercase();
    joiner.take(&slice(&[(VIDEO_CONFIG, 0), (KEYFRAME, 0)]));
    let out = Bytes::from(joiner.take(&slice(&[(&other, 9), (KEYFRAME, 9), (FRAME, 49)])));
    let bodies: Vec<_> = flv::tags(&out).map(|tag| tag.body).collect();
    assert_eq!(bodies, [&other[..], b"\x17\x01\0\0\0\0\0\0\x03sps\0\0\0\x03pps\0\0\0\x01e", FRAME]);
}

#[test]
fn any_messages_give_slices_whose_times_never_go_back() {
    let annex_b = [&IDR[..5], b"\0\0\0\x01", &SMALL_CONFIG[13..25], b"\0\0\x01\x68\xeb\0\0\x01", &IDR[9..]].concat();
    for seed in 0..300 {
        let (mut rng, mut writer, mut out) = (StdRng::seed_from_u64(seed), configured(), Vec::new());
        let (mut time_ms, mut written) = (rng.random::<u32>(), Vec::new());
        for _ in 0..100 {
            let bodies = [SMALL_CONFIG, LARGE_CONFIG, IDR, FRAME, AUDIO_CONFIG, BLOCK, BLOCK, ADTS, &annex_b];
            let mut body = bodies[rng.random_range(0..bodies.len())].to_vec();
            if rng.random_ratio(1, 5) {
                let at = rng.random_range(0..body.len());
                body[at] = rng.random();
                body.truncate(rng.random_range(0..30));
            }
            time_ms =
                if rng.random_ratio(1, 20) { rng.random() } else { time_ms.wrapping_add(rng.random_range(0..50)) };
            for tag in writer.take(tag(&body, time_ms.wrapping_sub(rng.random_range(0..60)))).unwrap_or_default() {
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
        let mut joiner = Joiner::new(Picture::in_slice(&out));
        let cut = out.slice(..rng.random_range(0..=out.len()));
        joiner.take(&cut);
        feed_for(&out).take(&cut);
        assert_eq!(joiner.head().len(), Joiner::HEAD_BYTES);
    }
}
