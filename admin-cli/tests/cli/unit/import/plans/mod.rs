//! Plans for small folders and archives, without a server.

mod layouts;
mod privacy_cases;
mod saved_tables;
mod sidecar_dates;

use std::fs;

use admin_cli::import::{
    files,
    formats::{self, Defaults},
    plan::{Plan, Remarks},
};
use triton_api::{Language, rest::video::Visibility};

/// The path and the content of a file.
type Entry = (String, Vec<u8>);

fn file(path: &str, content: impl Into<Vec<u8>>) -> Entry {
    (path.to_owned(), content.into())
}

/// The header of an MP4 file. Its path makes it differ from all others.
fn clip(path: &str, seconds: u32) -> Entry {
    let times = [0, 0, 0, 1, seconds].map(u32::to_be_bytes).concat();
    file(path, [&b"\0\0\0\x09mdat-\0\0\0\x24moov\0\0\0\x1cmvhd"[..], &times, path.as_bytes()].concat())
}

/// The `videos.csv` of a Takeout.
fn table(path: &str, rows: &str) -> Entry {
    file(path, format!("Video ID,Approx Duration (ms),Video Title (Original),Privacy\n{rows}"))
}

fn xmp(path: &str, description: &str) -> Entry {
    file(path, format!("<rdf:RDF><rdf:Description {description}</rdf:Description></rdf:RDF>"))
}

/// Plans the folder `in` as with `--visibility public`. The text has a line for each remark.
fn plan_of(entries: &[Entry]) -> (Plan, String) {
    plan_of_path(entries, "")
}

/// The same for one path inside of that folder.
fn plan_of_path(entries: &[Entry], argument: &str) -> (Plan, String) {
    let dir = tempfile::tempdir().unwrap();
    let root = dir.path().join("in");
    for (path, content) in entries {
        fs::create_dir_all(root.join(path).parent().unwrap()).unwrap();
        fs::write(root.join(path), content).unwrap();
    }
    let mut remarks = Remarks::default();
    let found = files::list(&[root.join(argument)], &mut remarks).unwrap();
    let defaults = Defaults { visibility: Visibility::Public, language: Language::undetermined(), encode: None };
    let plan = formats::plan(found, &defaults, &mut remarks);
    let lines: Vec<String> = remarks.0.iter().map(|remark| format!("{}: {}", remark.source, remark.reason)).collect();
    (plan, lines.join("\n"))
}
