//! Files that belong together: in archives, meetings and playlists.

use std::io::{Cursor, Write as _};

use triton_api::rest::video::Visibility;
use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

use super::{Entry, clip, file, plan_of, table};

fn packed(path: &str, names: &[&str]) -> Entry {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for name in names {
        writer.start_file(*name, SimpleFileOptions::default().compression_method(CompressionMethod::Stored)).unwrap();
        writer.write_all(b"content").unwrap();
    }
    file(path, writer.finish().unwrap().into_inner())
}

#[test]
fn parts_of_a_download_share_their_folders() {
    let (plan, remarks) = plan_of(&[
        packed("B-20250101T080000Z-1-001.zip", &["B/1.mp4", "B/3.mp4"]),
        packed("B-20250101T080000Z-1-002.zip", &["B/2.mp4", "B/1.en.srt"]),
    ]);
    assert_eq!((plan.playlists.len(), plan.videos[0].captions.len()), (1, 1), "{remarks}");
    assert_eq!(plan.videos[1].file.to_string(), "B-20250101T080000Z-1-002.zip/B/2.mp4");
    assert_eq!(plan_of(&[packed("B-001.zip", &["1.mp4"]), packed("B-002.zip", &["1.mp4"])]).0.playlists.len(), 2);
}

#[test]
fn unusual_archives_are_read_or_explained() {
    // The offsets of the name and of the method in an entry of the table of contents.
    for (name, offset, byte, reason) in [
        ("x", 46, b'/', ""),
        ("b.mp4", 46, b'a', "same name"),
        ("b.mp4", 46, 0x89, "Unicode"),
        ("b.mp4", 10, 98, "Deflate"),
        ("a.xmp", 10, 98, "so it is private"),
    ] {
        let (path, mut content) = packed("a.zip", &["a.mp4", name]);
        let last_entry = content.windows(4).rposition(|window| window == b"PK\x01\x02").unwrap();
        content[last_entry + offset] = byte;
        let (plan, remarks) = plan_of(&[(path, content)]);
        assert!(plan.videos.iter().any(|video| video.title == "a"), "{remarks}");
        assert!(remarks.contains(reason) && remarks.is_empty() == reason.is_empty(), "{remarks}");
    }
}

#[test]
fn archive_from_windows_has_deflate64_and_names_in_a_code_page() {
    // The second byte of the last letter is a backslash.
    let name = encoding_rs::SHIFT_JIS.encode("卒業式の発表.mp4").0;
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
    writer.start_file("x".repeat(name.len()), options).unwrap();
    // Without long repetitions, both methods write the same bytes.
    writer.write_all(b"content").unwrap();
    let mut content = writer.finish().unwrap().into_inner();
    let entry = content.windows(4).rposition(|window| window == b"PK\x01\x02").unwrap();
    for (method_at, name_at) in [(8, 30), (entry + 10, entry + 46)] {
        content[method_at] = 9;
        content[name_at..name_at + name.len()].copy_from_slice(&name);
    }
    let (plan, remarks) = plan_of(&[file("a.zip", content)]);
    assert!(remarks.contains("read as Shift_JIS"), "{remarks}");
    assert_eq!(plan.videos[0].title, "卒業式の発表");
    assert_eq!(plan.videos[0].file.text().unwrap(), "content");
}

#[test]
fn trimmed_meeting_shows_nothing_that_was_cut() {
    let (plan, _) = plan_of(&[
        file("GMT20250131-090012_Recording_640x360.mp4", "the whole meeting"),
        file("GMT20250131-090012_Recording.transcript.vtt", "all words"),
        file("GMT20250131-090012_Recording.cutfile.20250131120501123_640x360.mp4", "part"),
    ]);
    assert_eq!((plan.videos.len(), plan.videos[0].file.len_bytes, plan.videos[0].captions.len()), (1, 4, 0));
}

#[test]
fn meeting_on_a_computer_keeps_its_videos_and_is_named_after_its_folder() {
    let names = ["video1846.mp4", "zoom_1.mp4", "audio1846.m4a", "audio_only.m4a", "Audio Record/audioIda11846.m4a"];
    let (plan, _) = plan_of(&names.map(|name| clip(&format!("2025-01-31 09.00.12 Biology 7 81234567890/{name}"), 1)));
    let found: Vec<String> =
        plan.videos.iter().map(|video| format!("{} {}", video.title, video.recorded_at.unwrap())).collect();
    assert_eq!(found, ["Biology 7 2025-01-31T09:00:12Z"; 2]);
}

#[test]
fn video_gets_both_kinds_of_its_captions_and_none_of_a_longer_title() {
    let names = ["Day.mp4", "Day.en.hi.srt", "Day.English.srt", "Day. Bob.en.srt", "Day.Briefing.de.srt"];
    let (plan, _) = plan_of(&names.map(|name| file(name, "content")));
    let captions = plan.videos[0].captions.iter();
    let found: Vec<String> = captions.map(|caption| format!("{} {}", caption.language, caption.file.name)).collect();
    assert_eq!(found, ["en Day.English.srt", "en-x-sdh Day.en.hi.srt"]);
}

#[test]
fn playlist_is_found_whatever_follows_its_title() {
    for ending in ["-videos", " videos", "-two words"] {
        let (plan, _) = plan_of(&[
            table("YouTube/m/videos.csv", "video-id-01,1000,a,Public"),
            file("YouTube/p/playlists.csv", "Id,Title,Visibility\nPL1,Our warm-ups,Public\nPL1,Our warm-ups,Unlisted"),
            file(&format!("YouTube/p/Our warm-ups{ending}.csv"), "Video ID,Time\nvideo-id-01,2023-03-04"),
        ]);
        assert_eq!(
            (plan.playlists[0].title.as_str(), plan.playlists[0].visibility),
            ("Our warm-ups", Visibility::Unlisted)
        );
    }
}

#[test]
fn parts_of_a_camera_recording_follow_each_other() {
    let names = ["Beach", "GOPR0007", "GP010007", "GOPR0008", "GX010041", "GX020041", "GH010042", "GX010043", "Zoo"];
    let (plan, _) = plan_of(&names.map(|name| clip(&format!("{name}.MP4"), 1)));
    let titles: Vec<&str> = plan.playlists[0].videos.iter().map(|index| plan.videos[*index].title.as_str()).collect();
    assert_eq!(titles, names);
}

fn planned_names(entries: &[Entry]) -> Vec<String> {
    plan_of(entries).0.videos.into_iter().map(|video| video.file.name).collect()
}

#[test]
fn files_with_one_name_and_one_length_are_one_recording() {
    let entries = [clip("a.3gp", 9), clip("a.m4a", 9), clip("a.mp4", 9), clip("b.mov", 9), clip("b.mp4", 10)];
    assert_eq!(planned_names(&entries), ["a.mp4", "b.mov", "b.mp4"]);
    assert_eq!(planned_names(&[clip("1/a.mov", 9), clip("2/a.mp4", 9)]), ["a.mov", "a.mp4"]);
}

#[test]
fn unknown_length_joins_only_an_unfinished_matroska_file() {
    assert_eq!(planned_names(&[file("a.mkv", "no length"), clip("a.mp4", 9)]), ["a.mp4"]);
    assert_eq!(planned_names(&[file("a.avi", "no length"), clip("a.mp4", 9)]), ["a.mp4", "a.avi"]);
}

#[test]
fn intermediate_files_of_a_download_are_left_out() {
    let planned = |names: &[&str]| planned_names(&names.iter().map(|name| clip(name, 9)).collect::<Vec<_>>());
    assert!(planned(&["a [video-id-01].f137.mp4"]).is_empty());
    assert!(planned(&["a.f137.mp4", "a.f140.m4a.part"]).is_empty());
    assert_eq!(planned(&["a.f137.mp4", "a.temp.mp4", "a.mp4"]), ["a.mp4"]);
    assert_eq!(planned(&["Race.f1.mp4"]), ["Race.f1.mp4"]);
}
