//! Times as cameras, phones and programs write them.

use proptest::{prelude::*, test_runner::RngSeed};

use super::*;

fn shown(time: Option<Timestamp>) -> String {
    time.map_or_default(|time| time.strftime("%F %T").to_string())
}

#[test]
fn names_of_phones_and_meetings_have_a_time() {
    for (name, time) in [
        ("PXL_20250712_141213123.mp4", "2025-07-12 14:12:13"),
        ("VID-20250712-WA0003.mp4", "2025-07-12 12:00:00"),
        ("GMT20250131-090012_Recording_1920x1080.mp4", "2025-01-31 09:00:12"),
        ("Class 7-20250131_090012-Meeting Recording.mp4", "2025-01-31 09:00:12"),
        ("Screen Recording 2025-07-12 at 14.12.13.mov", "2025-07-12 14:12:13"),
        ("Screen Recording 2025-07-12 at 2.12.13\u{202f}PM.mov", "2025-07-12 14:12:13"),
        ("WhatsApp Video 2025-07-12 at 12.12.13 AM.mp4", "2025-07-12 00:12:13"),
        ("2025-07-12 12.12.13 am See.mp4", "2025-07-12 12:12:13"),
        ("Grabación de pantalla 2025-07-12 a la(s) 2.12.13 p.\u{a0}m..mov", "2025-07-12 14:12:13"),
        ("화면 기록 2025-07-12 오후 2.12.13.mov", "2025-07-12 14:12:13"),
        ("Screencast from 07-24-2025 02_12_13 PM.webm", "2025-07-24 14:12:13"),
        ("ScreenRecording_07-24-2025 11-02-13_1.MP4", "2025-07-24 11:02:13"),
        ("ScreenRecording_07-12-2025 11-02-13_1.MP4", ""),
        ("signal-2025-07-12-141213.mp4", "2025-07-12 14:12:13"),
        ("signal-2025-07-12-14-12-13-718-2.mp4", "2025-07-12 14:12:13"),
        ("CallRecord_20250712-141213_+15550100.m4a", "2025-07-12 14:12:13"),
        ("2025_0712_141213_F.MP4", "2025-07-12 14:12:13"),
        ("Sommerfest 12.07.2025.mp4", "2025-07-12 12:00:00"),
        ("20250712141213.m2ts", "2025-07-12 14:12:13"),
        ("1998-12-24 Christmas.avi", "1998-12-24 12:00:00"),
        ("1970-12-24 Christmas.avi", "1970-12-24 12:00:00"),
        ("1965-12-24 Christmas.avi", "1965-12-24 12:00:00"),
        ("Cam_01_01_2025-07-12_14-12-13.mkv", "2025-07-12 14:12:13"),
        ("2025-07-12 10.00.00 PMO meeting.mp4", "2025-07-12 10:00:00"),
        ("About 1944-06-06, lesson of 2025-03-10.mp4", "2025-03-10 12:00:00"),
        ("Demo_1920_1024.mp4", ""),
        ("IMG_1234.MOV", ""),
        ("20251345.mp4", ""),
        ("19700101_000000.mp4", ""),
        ("19700309_041200.mp4", ""),
        ("91230712.mp4", ""),
    ] {
        assert_eq!(shown(chosen_time(None, name, &TimeZone::UTC)), time, "{name}");
    }
}

#[test]
fn time_of_the_recording_wins_over_that_of_the_file() {
    const CONVERTED: &str = "2025-08-01T09:00:00.000000Z";
    for (created, (tag, text), name, time) in [
        (CONVERTED, (TAGS[0], "2025-07-12T14:12:13+0200"), "", "2025-07-12 12:12:13"),
        (CONVERTED, ("date", "20190712"), "", "2019-07-12 12:00:00"),
        (CONVERTED, ("date", "2025-08-01"), "", "2025-08-01 09:00:00"),
        (CONVERTED, ("date", "2025"), "", "2025-08-01 09:00:00"),
        (CONVERTED, ("DATE_RECORDED", "2019-07-12 14:12:13.250"), "", "2019-07-12 14:12:13"),
        ("", ("creationdate", "Sat Jul 12 14:12:13 2008\n"), "", "2008-07-12 14:12:13"),
        ("14:12:13", ("date", "2019-07-12"), "", "2019-07-12 14:12:13"),
        ("2008-07-12 14:12:13", ("", ""), "", "2008-07-12 14:12:13"),
        (CONVERTED, ("", ""), "1959-08-01 Harvest.mp4", "1959-08-01 09:00:00"),
        (CONVERTED, ("", ""), "IMG_1959.MOV", "2025-08-01 09:00:00"),
        ("2035-08-01T09:00:00Z", ("", ""), "Harvest 1969.mp4", "1969-07-31 09:00:00"),
        ("1970-01-01T01:00:00Z", ("", ""), "20250712.mp4", "2025-07-12 12:00:00"),
        ("1904-01-01T00:00:00Z", ("date", "yesterday"), "", ""),
    ] {
        let tags = [("creation_time", created), (tag, text)].map(|(name, text)| (name.to_owned(), text.to_owned()));
        let in_file = time_in_tags(&tags.into(), &TimeZone::UTC);
        assert_eq!(shown(chosen_time(in_file, name, &TimeZone::UTC)), time, "{created} {text} {name}");
    }
}

#[test]
fn times_without_a_zone_are_local() {
    for (hours, tag, name, time) in [
        (-8, "", "2025-12-25 07-30-12.mkv", "2025-12-25 15:30:12"),
        (-8, "", "PXL_20251225_073012123.mp4", "2025-12-25 07:30:12"),
        (-8, "", "GMT20251225-073012_Recording.mp4", "2025-12-25 07:30:12"),
        (-8, "", "VID-20251225-WA0003.mp4", "2025-12-25 12:00:00"),
        (13, "", "VID-20251225-WA0003.mp4", "2025-12-24 23:00:00"),
        (13, "20251225", "", "2025-12-24 23:00:00"),
        (-8, "2025-12-25 07:30:12", "", "2025-12-25 15:30:12"),
        (-8, "2025-12-25T07:30:12Z", "", "2025-12-25 07:30:12"),
        (13, "1970-01-01 00:00:00", "", ""),
    ] {
        let zone = TimeZone::fixed(jiff::tz::offset(hours));
        let in_file = time_in_tags(&[("date".to_owned(), tag.to_owned())].into(), &zone);
        assert_eq!(shown(chosen_time(in_file, name, &zone)), time, "{hours} {tag} {name}");
    }
}

/// A transport stream in which the camcorder's block follows `before` other bytes.
fn stream(prefix: &[u8], before: usize, block: &[u8]) -> Vec<u8> {
    let content = [&vec![1; before], &b"\x20\x0c\x9a\x66MDPM"[..], block, &[1; 800]].concat();
    content.chunks(184).flat_map(|payload| [prefix, &[0x47, 0x10, 0x11, 0x10], payload].concat()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn time_is_found_between_any_words(second in 40_000_000_i64..1_700_000_000, before in "\\PN{0,9}", after in "\\PN.{0,9}") {
        let time = Timestamp::from_second(second).unwrap();
        for format in ["%Y%m%d_%H%M%S", "%Y-%m-%d %H.%M.%S", "%Y-%m-%d at %-I.%M.%S %p ", "%d.%m.%Y %H-%M-%S"] {
            prop_assert_eq!(time_in_text(&format!("{before}{}{after}", time.strftime(format))), Some(time));
        }
    }

    #[test]
    fn time_of_a_camcorder_is_found_across_packets(before in 0..400_usize, noise: [u8; 11]) {
        let block = b"\x03\x13\0\0\x03\0\x05\x18\x2a\x20\x11\x07\x19\x12\x14\x12\x13";
        for prefix in [&[][..], &[0; 4]] {
            let read = |block| camcorder::time_in_stream(&stream(prefix, before, block), &TimeZone::UTC);
            prop_assert_eq!(shown(read(block)), "2011-07-12 19:12:13");
            prop_assert_eq!(read(&noise), None);
        }
    }
}
