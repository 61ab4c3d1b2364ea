//! Imports by a table.

use std::{fs, os::unix::fs::symlink};

use reqwest::Method;
use serde_json::json;

use super::shell::{SRT, Shell, assert_fields, assert_remark, entry, id, languages, new_videos, texts};
use crate::support::{callers::PASSWORD, test_app::TestApp};

const TABLE: &str = "file;title;owner;collection;groups;captions;old_id\n\
                     1.mp4;Cells;owner;Biology;7b;1.de.srt;007\n\
                     2.mp4;Genes;owner;Biology;7b, 7c;;8\n\
                     3.mp4;Plants;owner;Biology;7b;;\n\
                     1.mp4;Copy;;;;;9\n";

fn write_table(shell: &Shell, table: &str) -> String {
    for name in ["1.mp4", "2.mp4", "3.mp4"] {
        shell.write(name, shell.clip(1));
    }
    shell.write("1.de.srt", SRT);
    shell.write("videos.csv", table)
}

#[tokio::test]
async fn second_run_from_another_machine_completes_rows_and_keeps_edits() {
    let mut shell = Shell::start().await;
    let people = shell.sign_in().await;
    shell.run(&["login", "admin", "--password-file", &shell.write("password", PASSWORD)], 0);
    people.admin.add_person("ida", "viewer", &["7b"]).await;
    let import = ["import", &write_table(&shell, TABLE)];
    let report = shell.json(&import, 1);
    assert_eq!(new_videos(&report), 4);
    assert_remark(&report, "row 3", "There is no group 7c. The video stays private");
    let cells = shell.video("Cells").await;
    assert_eq!(languages(&cells), ["de"]);
    let addresses = fs::read_to_string(shell.path("videos-addresses.csv")).unwrap();
    assert!(addresses.contains(&format!("/old/007\";\"{}/v/{}", shell.web.origin, id(&cells))), "{addresses}");

    shell.run(&["video", "captions", "delete", id(&cells), "de"], 0);
    shell.run(&["video", "edit", id(&cells), "--title", "Tissue", "--unshare"], 0);
    shell.run(&["collection", "edit", id(&shell.collection("Biology").await.0), "--title", "Life"], 0);
    let pupil = people.admin.add_person("tom", "viewer", &["7c"]).await;
    people.admin.add_person("second", "admin", &[]).await;
    shell.run(&["login", "second", "--password-file", &shell.path("password")], 0);
    fs::remove_dir_all(shell.path("state")).unwrap();
    let report = shell.json(&import, 0);
    assert_eq!((new_videos(&report), &report["completed"]), (0, &json!(1)));
    assert_eq!(shell.collection("Life").await.1, ["Tissue", "Genes", "Plants"]);
    assert_fields(&shell.video("Tissue").await, &json!({"captions": [], "shared_with": {"users": [], "groups": []}}));
    assert_eq!(pupil.status(Method::GET, "/old/8").await, 200);
}

#[tokio::test]
async fn no_file_is_added_twice_after_a_stop_or_a_change_of_its_id() {
    let shell = Shell::start().await;
    let import = ["import", &write_table(&shell, "file,old_id\n1.mp4,007\n2.mp4,\n3.mp4,3\n3.mp4,4")];
    shell.me.upload(shell.path("3.mp4").as_ref(), "private").await;
    assert_eq!(new_videos(&shell.json(&import, 0)), 3);
    shell.write("videos.csv", "file,old_id\n1.mp4,7\n2.mp4,2\n");
    assert_remark(&shell.json(&import, 1), "row 2", "imported with the old_id 007");
    assert_eq!(shell.videos().await.len(), 4);
    assert_eq!(shell.video("2").await["old_id"], "2");
    assert_eq!(fs::read_to_string(shell.path("videos-addresses.csv")).unwrap().matches("/v/").count(), 4);
}

#[tokio::test]
async fn permanently_deleted_video_comes_back_only_on_request() {
    let shell = Shell::start().await;
    let table = write_table(&shell, "file,old_id\n1.mp4,1");
    shell.run(&["import", &table], 0);
    let video = format!("/api/v1/videos/{}?now=true", id(&shell.video("1").await));
    assert_eq!(shell.me.status(Method::DELETE, &video).await, 204);
    assert_remark(&shell.json(&["import", &table], 0), "row 2", "was deleted");
    assert_eq!(new_videos(&shell.json(&["import", &table, "--include-deleted"], 0)), 1);
    assert_eq!(shell.me.status(Method::GET, "/old/1").await, 200);
}

#[tokio::test]
async fn dry_run_of_an_archive_writes_a_table_that_imports_it() {
    let shell = Shell::start().await;
    let first = shell.zip("takeout-001.zip", &[entry("Trip/=1+1.mp4", shell.clip(1))]);
    let second = shell.zip("takeout-002.zip", &[entry("Trip/Sea.mp4", shell.clip(1)), entry("Trip/Sea.en.srt", SRT)]);
    let table = shell.path("videos.csv");
    let write = ["import", &first, &second, "--dry-run", "--write-table", &table];
    shell.run(&write, 0);
    assert!(fs::read_to_string(&table).unwrap().contains("\"takeout-001.zip/Trip/=1+1.mp4\",\"'=1+1\""));
    assert!(shell.run(&write, 1).contains("exists"));
    shell.run(&["import", &table, "--dry-run"], 0);
    assert!(shell.videos().await.is_empty() && shell.collections().await.is_empty());
    shell.run(&["import", &table], 0);
    assert_eq!(texts(&shell.videos().await, "title"), ["=1+1", "Sea"]);
    assert_eq!(languages(&shell.video("Sea").await), ["en"]);
}

/// Clips of one size that differ only in the middle.
fn clips_with_equal_ends(shell: &Shell) -> [Vec<u8>; 2] {
    const PADDING_BYTES: u32 = 200_000;
    let clip = shell.clip(1);
    [1, 2].map(|mark| {
        let mut padding = [&PADDING_BYTES.to_be_bytes()[..], b"free"].concat();
        padding.resize(PADDING_BYTES as usize, 0);
        padding[100_000] = mark;
        [clip.clone(), padding].concat()
    })
}

#[tokio::test]
async fn files_that_differ_only_in_the_middle_become_two_videos() {
    let shell = Shell::start().await;
    let [first, second] = clips_with_equal_ends(&shell);
    shell.write("1.mp4", &first);
    let import = ["import", &shell.write("videos.csv", "file\n1.mp4")];
    assert_eq!(new_videos(&shell.json(&import, 0)), 1);
    shell.write("1.mp4", &second);
    assert_eq!(new_videos(&shell.json(&import, 0)), 1);

    shell.write("2.mp4", &first);
    shell.write("videos.csv", "file\n1.mp4\n2.mp4");
    fs::remove_dir_all(shell.path("state")).unwrap();
    let report = shell.json(&import, 0);
    assert_eq!(texts(report["videos"].as_array().unwrap(), "outcome"), ["present", "present"]);
    assert_ne!(report["videos"][0]["id"], report["videos"][1]["id"]);
}

#[tokio::test]
async fn old_id_refuses_a_file_that_differs_only_in_the_middle() {
    let shell = Shell::start().await;
    let [first, second] = clips_with_equal_ends(&shell);
    shell.write("1.mp4", first);
    let import = ["import", &shell.write("videos.csv", "file,old_id\n1.mp4,7")];
    shell.run(&import, 0);
    shell.write("1.mp4", second);
    assert_remark(&shell.json(&import, 1), "row 2", "Another file was imported with this old_id");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn row_does_not_share_a_later_file() {
    let shell = Shell::of(TestApp::start(&[]).await);
    let import = ["import", &write_table(&shell, "file,title\n1.mp4,Cells")];
    shell.run(&import, 0);
    let video = shell.video("Cells").await;
    shell.me.ready(id(&video)).await;
    shell.run(&["video", "replace", id(&video), &shell.path("2.mp4")], 0);
    shell.me.ready(id(&video)).await;
    shell.write("videos.csv", "file,title,visibility\n1.mp4,Cells,public");
    assert_remark(&shell.json(&import, 0), "row 2", "the row no longer applies");
    assert_eq!(shell.video("Cells").await["visibility"], "private");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replaced_file_does_not_return_without_the_records_of_an_import() {
    let shell = Shell::of(TestApp::start(&[]).await);
    let table = write_table(&shell, "file,visibility\n1.mp4,public");
    let video = shell.json(&["video", "upload", &shell.path("1.mp4")], 0);
    shell.me.ready(id(&video)).await;
    shell.run(&["video", "replace", id(&video), &shell.path("2.mp4")], 0);
    shell.me.ready(id(&video)).await;
    for path in [table, shell.path("1.mp4")] {
        assert_remark(&shell.json(&["import", &path], 0), "1.mp4", "Its video has another file now");
    }
    assert_eq!(shell.videos().await.len(), 1);
}

#[tokio::test]
async fn path_from_windows_loses_its_quotes_and_a_drive_gets_a_remark() {
    let shell = Shell::start().await;
    let table = write_table(&shell, "file\n\"\"\"1.mp4\"\"\"\n\"\"\"D:\\Videos\\2.mp4\"\"\"");
    let report = shell.json(&["import", &table, "--dry-run"], 1);
    assert_eq!(new_videos(&report), 1);
    assert_remark(&report, "row 3", "names a drive");
}

#[tokio::test]
async fn rows_reach_another_folder_only_if_the_command_names_it() {
    let shell = Shell::start().await;
    let [_, absolute, linked, _] =
        ["1", "2", "3", "4"].map(|name| shell.write(&format!("home/{name}.mp4"), shell.clip(1)));
    shell.zip("home/5.zip", &[entry("5.mp4", shell.clip(1))]);
    shell.write("home/6.en.srt", SRT);
    shell.write("sent/6.mp4", shell.clip(1));
    symlink(linked, shell.path("sent/3.mp4")).unwrap();
    symlink(shell.path("home"), shell.path("sent/more")).unwrap();
    let rows = format!("../home/1.mp4,\n{absolute},\n3.mp4,\nmore/4.mp4,\nmore/5.zip/5.mp4,\n6.mp4,../home/6.en.srt");
    let table = shell.write("sent/videos.csv", format!("file,captions\n{rows}"));
    let report = shell.json(&["import", &table], 1);
    for row in 2..=7 {
        assert_remark(&report, &format!("row {row}"), "outside of the table's folder");
    }
    assert!(shell.videos().await.is_empty());
    assert!(shell.run(&["import", &table, "--allow-folder", &table], 2).contains("not a directory"));
    assert_eq!(new_videos(&shell.json(&["import", &table, "--allow-folder", &shell.path("home")], 0)), 6);
}
