//! Archives that are damaged, or made to do harm.

use serde_json::json;
use zip::write::SimpleFileOptions;

use super::shell::{Shell, archive, assert_remark, entry, texts};

/// The place of the unpacked size in an entry of the table of contents.
const SIZE_OFFSET: usize = 24;
/// The place of the checksum.
const CRC_OFFSET: usize = 16;

#[tokio::test]
async fn paths_that_leave_the_archive_are_refused() {
    let shell = Shell::start().await;
    let outside = shell.write("outside.mp4", shell.clip(1));
    let video = |name: &str, path: &str| json!({"name": name, "privacy": 1, "archiveFiles": {"videoFile": path}});
    let list = json!({"videos": [video("Relative", "../../outside.mp4"), video("Absolute", &outside)]}).to_string();
    let mut entries =
        ["../up.mp4", "/root.mp4", "a\\..\\..\\back.mp4", "good.mp4"].map(|name| entry(name, shell.clip(1))).to_vec();
    entries.push(entry("peertube/videos.json", list));
    let mut writer = archive(&entries);
    writer.add_symlink("link.mp4", &outside, SimpleFileOptions::default()).unwrap();
    let report = shell.json(&["import", &shell.write("a.zip", writer.finish().unwrap().into_inner())], 1);
    for source in ["up.mp4", "root.mp4", "back.mp4", "link.mp4", "Relative", "Absolute"] {
        assert_remark(&report, source, "the archive");
    }
    std::fs::create_dir(shell.path("folder")).unwrap();
    std::os::unix::fs::symlink(&outside, shell.path("folder/link.mp4")).unwrap();
    assert_remark(&shell.json(&["import", &shell.path("folder")], 1), "link.mp4", "a link");
    assert_eq!(texts(&shell.videos().await, "title"), ["good"]);
}

#[tokio::test]
async fn archives_that_unpack_without_end_and_damaged_ones_are_refused() {
    let shell = Shell::start().await;
    let padded = |bytes: usize| [shell.clip(1), vec![0; bytes]].concat();
    shell.zip("in/large.zip", &[entry("large.mp4", vec![0; 2 << 20])]);
    shell.zip("in/many.zip", &(0..17).map(|n| entry(format!("{n}.mp4"), vec![0; 1 << 20])).collect::<Vec<_>>());
    shell.zip(
        "in/outer.zip",
        &[entry("inner.zip", archive(&[entry("a.mp4", shell.clip(1))]).finish().unwrap().into_inner())],
    );
    let mut overlapping = archive(&[entry("a.mp4", shell.clip(1))]);
    overlapping.shallow_copy_file("a.mp4", "b.mp4").unwrap();
    shell.write("in/overlapping.zip", overlapping.finish().unwrap().into_inner());
    // The checksum is only known to be wrong at the end, when the upload is almost complete.
    let noise =
        std::fs::read(triton_testkit::clips::padded_clip(shell.path("").as_ref(), "noise.mp4", 9 << 20)).unwrap();
    for (name, content, offset) in [("lying", padded(1 << 20), SIZE_OFFSET), ("damaged", noise, CRC_OFFSET)] {
        let mut writer = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
        let method =
            if offset == CRC_OFFSET { zip::CompressionMethod::Stored } else { zip::CompressionMethod::Deflated };
        writer.start_file("a.mp4", SimpleFileOptions::default().compression_method(method)).unwrap();
        std::io::Write::write_all(&mut writer, &content).unwrap();
        let mut bytes = writer.finish().unwrap().into_inner();
        let field = bytes.windows(4).rposition(|window| window == b"PK\x01\x02").unwrap() + offset;
        bytes[field..field + 4].copy_from_slice(&100_000_u32.to_le_bytes());
        shell.write(&format!("in/{name}.zip"), bytes);
    }
    shell.write("in/cut.zip", "PK\x03\x04");
    let report = shell.json(&["import", &shell.path("in")], 1);
    for (source, reason) in [
        ("large.mp4", "200 times"),
        ("many.zip", "200 times"),
        ("inner.zip", "inside of another"),
        ("overlapping.zip", "overlap"),
        ("lying.zip", "Cannot read"),
        ("damaged.zip", "Cannot read"),
        ("cut.zip", "Cannot read"),
    ] {
        assert_remark(&report, source, reason);
    }
    assert!(shell.videos().await.iter().all(|video| video["state"] == "uploading"));
}
