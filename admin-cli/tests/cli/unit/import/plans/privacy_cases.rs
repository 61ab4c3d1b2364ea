//! In each case, exactly the videos with "Open" in their names may be seen by others.

use serde_json::json;
use triton_api::rest::video::Visibility;

use super::{Entry, clip, file, plan_of, plan_of_path, table, xmp};

#[track_caller]
fn check(reason: &str, entries: &[Entry]) {
    let mut entries = entries.to_vec();
    entries.push(clip("other/plain/Open house.mp4", 1));
    let (plan, remarks) = plan_of(&entries);
    for video in &plan.videos {
        let expected = if video.file.name.contains("Open") { Visibility::Public } else { Visibility::Private };
        assert_eq!(video.visibility, expected, "{}\n{remarks}", video.file);
    }
    assert!(!plan.videos.is_empty() && remarks.contains(reason), "{remarks}");
}

fn info(path: &str, id: &str, availability: &str) -> Entry {
    file(path, json!({"id": id, "availability": availability, "duration": 9.5, "extractor": "youtube"}).to_string())
}

#[test]
fn deleted_and_ignored_folders_are_not_published() {
    for bin in ["#recycle", "$Recycle.Bin/S-1", "@Recycle", "@Recently-Snapshot/1", "Recently Deleted"] {
        check("Recycle bins", &[clip(&format!("{bin}/a.mp4"), 1)]);
    }
    check("Hidden files", &[clip(".recycle/a.mp4", 1)]);
    for (marker, patterns) in [(".ignore", ""), (".nomedia", ""), (".plexignore", "*/_private/*")] {
        let entries = [file(&format!("d/{marker}"), patterns), clip("d/e/_private/a.mp4", 1)];
        check(marker, &entries);
        assert_eq!(plan_of(&entries).0.playlists[0].visibility, Visibility::Private);
    }
}

#[test]
fn patterns_of_the_shell_publish_nothing_that_is_deleted_or_ignored() {
    let entries = [clip("#recycle/a.mp4", 1), clip("d/a.mp4", 1), file("d/.nomedia", "")];
    for argument in ["#recycle", "#recycle/a.mp4", "d/a.mp4"] {
        assert_eq!(plan_of_path(&entries, argument).0.videos[0].visibility, Visibility::Private, "{argument}");
    }
}

#[test]
fn marks_of_photo_libraries_find_their_videos() {
    let long = "a".repeat(50);
    let (long_video, cut_sidecar) = (format!("p/{long}.mp4"), format!("p/{}.json", &long[..46]));
    for (video, sidecar, mark) in [
        ("p/a.mp4", "p/a.mp4.supplemental-metadata.json", "inLockedFolder"),
        ("Bin/a.mp4", "Bin/a.mp4.json", "trashed"),
        ("p/a.mp4", "p/a.mp4.json", "archived"),
        ("p/a.mp4", "p/a.mp4.s.json", "trashed"),
        ("p/a(1).mp4", "p/a.mp4.supplemental-meta(1).json", "trashed"),
        ("p/a-edited.mp4", "p/a.supplemental-metadata.json", "trashed"),
        ("p/a.MP4", "p/a.HEIC.json", "trashed"),
        ("Takeout 2/Photos/p/a.mp4", "Takeout/Photos/p/a.mp4.json", "trashed"),
        (long_video.as_str(), cut_sidecar.as_str(), "trashed"),
    ] {
        check("marks it as hidden", &[clip(video, 1), file(sidecar, format!("{{\"{mark}\": true}}"))]);
    }
    check("marks it as hidden", &[clip("a.MOV", 1), xmp("a.MOV.xmp", "><xmp:Rating>-1</xmp:Rating>")]);
    check("not JSON", &[clip("a.mp4", 1), file("a.mp4.json", "{\"trashed\": tr")]);
    check("complete XMP", &[clip("a.mp4", 1), file("a.xmp", "<rdf:RDF><xmp:Rat")]);
    let open = file("Takeout/p/Open.mp4.json", r#"{"photoTakenTime": {}, "archived": false}"#);
    check("no details of it", &[clip("Takeout/p/a.mp4", 1), clip("Takeout/p/Open.mp4", 1), open]);
    let copy = file("Album/b.mp4", clip("Bin/a.mp4", 1).1);
    check("A copy", &[copy, clip("Bin/a.mp4", 1), file("Bin/a.mp4.json", r#"{"trashed": true}"#)]);
}

#[test]
fn table_of_icloud_survives_spreadsheets_or_fails_closed() {
    let text = "imgName,hidden,deleted\nOpen.MOV,no,no\na.MOV,yes,no\nb.HEIC,no,yes\n";
    let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    let path = "p/Photo Details-1.csv";
    for details in [
        file(path, text),
        file(path, text.replace('\n', "\r").to_uppercase()),
        file(path, format!("\u{feff}sep=;\r\n;;\r\n{}", text.replace(',', ";").replace('\n', "\r\n"))),
        file(path, utf16(&format!("\u{feff}{}", text.replace(',', "\t")))),
    ] {
        check("marks it as hidden", &[details, clip("p/Open.MOV", 1), clip("p/a.MOV", 1), clip("p/b.MOV", 1)]);
    }
    check("byte order mark", &[file(path, utf16(text)), clip("p/a.MOV", 1)]);
    check("no column", &[file(path, text.replace(',', "|")), clip("p/a.MOV", 1)]);
}

#[test]
fn downloads_are_no_more_public_than_any_of_their_details() {
    for (video, seconds, details, availability, reason) in [
        ("d/a [video-id-01].mp4", 9, "meta/b.info.json", "private", ""),
        ("d/a-video-id-01.mp4", 9, "meta/b.json", "private", ""),
        ("d/a.mp4", 9, "d/a.mp4.info.json", "", "not known"),
        ("d/a.f401.mp4", 9, "meta/a.info.json", "private", "narrower"),
        ("chapters/a - 001 Intro [video-id-01].mp4", 1, "d/a [video-id-01].info.json", "private", "another length"),
        ("d/a.mp4", 90, "d/a.info.json", "public", "another length"),
        ("d/a [video-id-02].mp4", 9, "d/a [video-id-02].info.json", "public", "or id"),
        ("d/My notes on video-id-01.avi", 9, "meta/a.info.json", "public", "no length"),
        ("d/b.mp4", 9, "d/a.info.json", "public", "has no .info.json"),
        ("d/Open [video-id-01].mp4", 1, "d/Open [video-id-01].info.json", "public", ""),
        ("d/Open.mp4", 90, "meta/Open.info.json", "private", ""),
    ] {
        check(reason, &[clip(video, seconds), info(details, "video-id-01", availability)]);
    }
    check("another file", &[clip("a.mp4", 9), clip("a.mkv", 9), info("a.info.json", "video-id-01", "private")]);
    let later = table("YouTube/m/videos.csv", "video-id-01,9000,b,Private");
    check("narrower", &[clip("d/a.mp4", 9), info("d/a.info.json", "video-id-01", "public"), later]);
}

#[test]
fn files_of_exports_need_a_row_that_fits() {
    for (video, rows, reason) in [
        ("Takeout/YouTube/v/Open.mp4", "video-id-01,5000,Open,Public", ""),
        ("Open-002.mp4", "video-id-01,4000,Open,Public", ""),
        ("a-002.mp4", "video-id-01,4000,a,Private", ""),
        ("a-002.avi", "video-id-01,4000,a,Public", "no length"),
        ("b-002.mp4", "video-id-01,4000,a,Public", "No table"),
        ("moved/a.mp4", "video-id-01,4000,a,Private", "narrower"),
        ("Takeout/YouTube/v/a.mp4", "video-id-01,95000,a,Public", "another length"),
        ("Takeout/YouTube/v/a.mp4", "video-id-01,\"95.000,00\",a,Public", "another length"),
        ("Takeout/YouTube/v/a(1).avi", "video-id-01,4000,a,Public", "same title"),
        ("Takeout/YouTube/v/a.mp4", "video-id-01,4000,a,Public\nvideo-id-01,4000,b,Private", "narrower"),
    ] {
        check(reason, &[clip(video, 4), table("Takeout/YouTube/m/videos.csv", rows)]);
    }
    check("Name all parts", &[clip("Takeout 2/YouTube/v/a.mp4", 1)]);
    check("No table", &[clip("YouTube y YouTube Music/v/a.mp4", 1)]);
    let list = file("peertube/videos.json", r#"{"videos": [{"uuid": "1f-2e", "name": "a", "privacy": 3}]}"#);
    check("narrower", &[clip("moved/1f-2e.mp4", 1), list]);
    check("PeerTube", &[clip("files/videos/video-files/a.mp4", 1)]);
    for (video, reason) in [("Canal/v/Claustro.mp4", "No table"), ("moved/Examen.mp4", "narrower")] {
        let translated = "a,b,c,d,e\nvideo-id-01,4000,UCaaaaaaaaaaaaaaaaaaaaaa,Examen,Privado";
        check(reason, &[clip(video, 4), file("Canal/m/vídeos.csv", translated)]);
    }
}
