//! Tables of videos, as spreadsheets save them.

use std::fs;

use admin_cli::import::{
    by_table::{self, PlannedRow, template},
    files::SourceFile,
    formats::Defaults,
    plan::{Plan, PlannedVideo, Remarks},
};
use encoding_rs::{MACINTOSH, SHIFT_JIS, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252};
use jiff::tz::TimeZone;
use proptest::{prelude::*, test_runner::RngSeed};
use triton_api::{Language, rest::video::Visibility};

const OF_A_MAC: &str = "Cafe\u{301} 9.41\u{202f}AM.mov";
const FILES: [&str; 7] = ["a.mp4", "b, c.mp4", "in/a.mp4", OF_A_MAC, "a.de.srt", "a_en.vtt", "x, y.srt"];

/// Reads a table as with `--visibility public`. The text has its remarks, or its failure.
fn read(table: impl AsRef<[u8]>) -> (Vec<PlannedRow>, String) {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("in")).unwrap();
    for name in FILES {
        fs::write(dir.path().join(name), name).unwrap();
    }
    let path = dir.path().join("videos.csv");
    fs::write(&path, table).unwrap();
    let mut remarks = Remarks::default();
    let defaults = Defaults { visibility: Visibility::Public, language: Language::undetermined(), encode: None };
    match by_table::read(&path, Vec::new(), &defaults, &mut remarks) {
        Ok(table) => (table.rows, serde_json::to_string(&remarks).unwrap()),
        Err(failure) => (Vec::new(), format!("{failure:?}")),
    }
}

#[track_caller]
fn assert_refused(table: impl AsRef<[u8]>, cause: &str) {
    let (rows, remarks) = read(table);
    assert!(rows.is_empty() && remarks.contains(cause), "{rows:?} {remarks}");
}

/// The local times of a column of dates.
fn times(cells: &[&str]) -> Vec<String> {
    let rows: Vec<String> = cells.iter().zip(1..).map(|(cell, id)| format!("a.mp4;{id};{cell}")).collect();
    let (rows, _) = read(format!("file;old_id;recorded_at\n{}", rows.join("\n")));
    rows.iter().map(|row| TimeZone::system().to_datetime(row.video.recorded_at.unwrap()).to_string()).collect()
}

#[test]
fn encodings_and_separators_give_the_same_row() {
    for separator in [",", ";", "\t"] {
        let text = "Our videos\r\n\r\nFile|Title|Old ID|description|\r\na.mp4|Grüße für Jürgen|'007|\"a,b;\n\"\"c\"\"\"|\r\n||||";
        let text = text.replace('|', separator);
        let utf_16: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        for file in [text.as_bytes(), &utf_16, &WINDOWS_1252.encode(&text).0, &MACINTOSH.encode(&text).0] {
            let (rows, remarks) = read(file);
            let [row] = rows.as_slice() else { panic!("{remarks}") };
            assert_eq!(row.video.title, "Grüße für Jürgen");
            assert_eq!(row.video.description, "a,b;\n\"c\"");
            assert_eq!(row.cells.old_id.as_deref(), Some("007"));
        }
    }
}

#[test]
fn encodings_of_other_languages_are_refused() {
    for (encoding, title) in
        [(WINDOWS_1251, "Лекция по физике"), (WINDOWS_1250, "Přednáška z češtiny"), (SHIFT_JIS, "物理学の講義です")]
    {
        assert_refused(encoding.encode(&format!("file,title\r\na.mp4,{title}\r\n")).0, "CSV UTF-8");
    }
}

#[test]
fn damaged_tables_name_their_cause() {
    for (table, cause) in [
        ("PK\x03\x04", "not a CSV file"),
        ("name,title\na.mp4,A", "header `file`"),
        ("file,groups,Group\na.mp4,a,b", "twice"),
        ("file,title\na.mp4,Cells, part 1", "more cells"),
        ("file,title\na.mp4,\"Cells\nin/a.mp4,B\n", "not closed"),
        ("file,title\n,A", "names no file"),
        ("file,title\na.mp4,JÃ¼rgen", "wrong encoding"),
        ("file,title\na.mp4,Lecture: ??????\nin/a.mp4,Erdo?an", "in place of letters"),
        ("file,old_id\na.mp4,12-Mar\nin/a.mp4,03. Dez", "or a date"),
        ("file\ttitle\tvisibility\na.mp4\t\"Cells\tprivate\nin/a.mp4\tDisk 5\"\tpublic\n", "not closed"),
        ("file,old_id\na.mp4,#NAME?", "error of the spreadsheet"),
        ("file;old_id\na.mp4;1,23457E+11\nin/a.mp4;12.0\nb, c.mp4;1,234", "into a number"),
        ("file,old_id\na.mp4,1\nin/a.mp4,1", "repeat a video"),
        ("file,recorded_at\na.mp4,45352\nin/a.mp4,1/3/24", "four digits"),
        ("file,recorded_at\na.mp4,01/03/2024", "day or with the month"),
    ] {
        assert_refused(table, cause);
    }
}

#[test]
fn ids_that_only_resemble_numbers_are_kept() {
    for id in ["1234", "12e45", "1_ab3", "4.2", "-dQw4w9", "2024.001"] {
        assert_eq!(read(format!("file,old_id\na.mp4,{id}")).0[0].cells.old_id.as_deref(), Some(id));
    }
}

#[test]
fn times_are_read_in_local_forms() {
    let cells = ["2024-03-01 21:30", "1.3.2024 21:30:00", "2024/3/1 21:30", "Mar 1, 2024 9:30 PM", "1-Mar-2024 21:30"];
    assert_eq!(times(&cells), ["2024-03-01T21:30:00"; 5]);
}

#[test]
fn other_rows_decide_between_day_and_month() {
    assert_eq!(times(&["1/3/2024 9:00", "13/3/2024"])[0], "2024-03-01T09:00:00");
    assert_eq!(times(&["1/3/2024 9:00", "3/13/2024"])[0], "2024-01-03T09:00:00");
    assert_eq!(times(&["1/3/2024", "3/13/2024", "13/3/2024"]).len(), 2);
}

#[test]
fn files_are_found_as_windows_and_a_mac_name_them() {
    let (rows, _) = read("file\nIN\\A.MP4\nCafé 9.41 AM.mov\nb, c.mp4\nin\nnone.mp4");
    let sizes: Vec<u64> = rows.iter().map(|row| row.video.file.len_bytes).collect();
    assert_eq!(sizes, ["in/a.mp4", OF_A_MAC, "b, c.mp4", "", ""].map(|name| name.len() as u64));
}

#[test]
fn captions_get_the_language_of_their_name_or_their_cell() {
    let (rows, _) = read("file,captions\na.mp4,\"a.de.srt; a_en.vtt\nfr=x, y.srt\"");
    let languages: Vec<&str> = rows[0].video.captions.iter().map(|caption| caption.language.as_str()).collect();
    assert_eq!(languages, ["de", "en", "fr"]);
}

#[test]
fn default_visibility_skips_rows_that_may_have_their_own_audience() {
    let (rows, _) = read("file,old_id,visibility,groups,Gruppen\na.mp4,1,,\na.mp4,2,,7b\na.mp4,3\na.mp4,4,,,7b");
    let words: Vec<&str> = rows.iter().filter_map(|row| row.cells.visibility.as_deref()).collect();
    assert_eq!(words, ["public", "private", "private", "private"]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn written_table_is_read_again(text in "[-=+@'0-9aé,;][-=+@'\"0-9aé,;|]{0,12}[a0]", id in "[-0-9a_]{1,14}") {
        let dir = tempfile::tempdir().unwrap();
        let folder = dir.path().canonicalize().unwrap();
        let mut video = PlannedVideo::of(SourceFile::new(folder.join("a.mp4"), 1, None));
        video.title.clone_from(&text);
        video.description = format!("{text}\n\n{text}");
        video.listed_as = Some(id.clone());
        video.downloads_off = true;
        let plan = Plan { videos: vec![video], ..Plan::default() };
        template::write(&folder.join("t.csv"), &plan, &mut Remarks::default()).unwrap();
        let (rows, _) = read(fs::read(folder.join("t.csv")).unwrap());
        prop_assert_eq!(&rows[0].video.title, &text);
        prop_assert_eq!(&rows[0].video.description, &plan.videos[0].description);
        prop_assert_eq!(&rows[0].cells.old_id, &Some(id));
        prop_assert!(rows[0].video.downloads_off && rows[0].video.file.exists());
    }

    #[test]
    fn any_date_is_read_or_refused(cell in "[0-9]{1,4}[-./ é][0-9]{1,2}[-./][0-9]{1,4}( [0-9:é]{1,5})?") {
        let (rows, remarks) = read(format!("file,recorded_at\na.mp4,{cell}"));
        prop_assert!(rows.first().map_or(remarks.contains("YYYY"), |row| row.video.recorded_at.is_some()));
    }
}
