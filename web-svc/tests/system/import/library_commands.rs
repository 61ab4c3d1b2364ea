//! `tritonctl collection`, and the commands for many videos.

use std::{fs, io::Read as _};

use reqwest::Method;
use serde_json::{Value, json};

use super::shell::{Shell, assert_fields, id, texts};

fn upload(shell: &Shell, title: &str, flags: &[&str]) -> Value {
    let file = shell.write(&format!("{title}.mp4"), shell.clip(1));
    shell.json(&[&["video", "upload", &file, "--no-wait"], flags].concat(), 0)
}

#[tokio::test]
async fn collection_is_created_ordered_and_shared() {
    let mut shell = Shell::start().await;
    let people = shell.sign_in().await;
    let created = shell.json(&["collection", "create", "Biology", "--share-with", "viewer", "--editor", "creator"], 0);
    assert_fields(&created, &json!({"visibility": "private", "editors": {"users": ["creator"], "groups": []}}));
    let course = id(&created);
    let [first, second] =
        ["First", "Second"].map(|title| upload(&shell, title, &["--collection", course, "--tag", "a, b"]));
    assert_fields(&first, &json!({"visibility": "private", "collection": course, "tags": ["a, b"]}));
    let other = upload(&shell, "Other", &[]);
    shell.run(&["collection", "order", course, id(&other)], 3);
    let shown = shell.run(&["collection", "add", course, id(&other), "--before", id(&second)], 0);
    assert!(shown.lines().any(|line| line.contains("Other") && line.contains("shortcut")), "{shown}");
    shell.run(&["collection", "order", course, id(&second)], 0);
    assert_eq!(shell.collection("Biology").await.1, ["Second", "First", "Other"]);
    let removed = shell.json(&["collection", "remove", course, id(&other)], 0);
    assert_eq!(texts(removed["videos"].as_array().unwrap(), "title"), ["Second", "First"]);
    assert!(shell.run(&["collection", "list"], 0).contains("Biology"));

    let guest = shell.json(&["collection", "share", course, "--name", "Grandma"], 0);
    let hand_in = shell.json(&["collection", "hand-in", course, "--quota", "2M", "--expires", "7d"], 0);
    assert_eq!(hand_in["quota_bytes"], 2 << 20);
    for link in [&guest, &hand_in] {
        let is_listed = || shell.run(&["collection", "links", course], 0).contains(link["url"].as_str().unwrap());
        assert!(is_listed());
        shell.run(&["collection", "end-link", course, id(link)], 0);
        assert!(!is_listed());
    }
    let address = format!("/api/v1/videos/{}", id(&first));
    assert_eq!(people.viewer.status(Method::GET, &address).await, 200);
    shell.run(&["collection", "edit", course, "--unshare"], 0);
    assert_eq!(people.viewer.status(Method::GET, &address).await, 404);
}

#[tokio::test]
async fn videos_are_edited_together_and_made_private_on_request() {
    let mut shell = Shell::start().await;
    shell.sign_in().await;
    let course = shell.json(&["collection", "create", "Biology"], 0);
    let [a, b] = ["A", "B"].map(|title| upload(&shell, title, &["--visibility", "public", "--tag", "old"]));
    let edit = |flags: &[&str], code| shell.run(&[&["video", "edit", id(&b), id(&a)], flags].concat(), code);
    for wrong in [&[][..], &["--title", "Same"], &["--recorded-at", "01/02/2024"], &["--make-private"]] {
        edit(wrong, 2);
    }
    assert!(edit(&["--collection", id(&course)], 0).contains("2 videos can be watched by more people"));
    assert_eq!(texts(&shell.videos().await, "visibility"), ["public"; 2]);
    edit(&["--collection", id(&course), "--make-private", "--tag", "new", "--remove-tag", "old"], 0);
    edit(&["--recorded-at", "2025-07-12", "--available-from", "2100-01-01"], 0);
    assert_eq!(shell.collection("Biology").await.1, ["B", "A"]);
    let times = json!({"recorded_at": "2025-07-12T12:00:00Z", "available_from": "2100-01-01T00:00:00Z"});
    assert_fields(&shell.video("A").await, &json!({"visibility": "private", "tags": ["new"]}));
    assert_fields(&shell.video("A").await, &times);
    for command in [&["video", "show", id(&a)][..], &["video", "list", "--tag", "new"]] {
        let output = shell.run(command, 0);
        assert!(["Biology", "2025-07-12", "new"].iter().all(|part| output.contains(part)), "{output}");
    }
    edit(&["--available-from", "none", "--clear-tags"], 0);
    assert_fields(&shell.video("B").await, &json!({"available_from": null, "tags": []}));
    assert_eq!(shell.json(&["video", "edit", id(&a), "--owner", "creator"], 0)["items"][0]["owner"], "creator");
}

#[tokio::test]
async fn originals_are_downloaded_without_replacing_a_file() {
    let shell = Shell::start().await;
    let course = shell.json(&["collection", "create", "Biology"], 0);
    let video = upload(&shell, "Übung", &["--collection", id(&course)]);
    let (file, folder) = (shell.path("Übung.mp4"), shell.path("out"));
    let again = shell.run(&["video", "upload", &file, "--no-wait"], 0);
    assert!(again.contains(&format!("is already there as {}", id(&video))), "{again}");
    let taken = shell.write("out/Übung.mp4", "mine");
    shell.run(&["video", "download", id(&video), "--output", &taken], 2);
    shell.run(&["video", "download", id(&video), "--output", &folder], 0);
    let original = fs::read(file).unwrap();
    assert_eq!(fs::read_to_string(taken).unwrap(), "mine");
    assert!(fs::read(shell.path("out/Übung (2).mp4")).unwrap() == original);
    for command in [&["video", "download", id(&video), "--zip"][..], &["collection", "download", id(&course)]] {
        let saved = shell.json(&[command, &["--output", &folder]].concat(), 0);
        let mut archive = zip::ZipArchive::new(fs::File::open(saved["path"].as_str().unwrap()).unwrap()).unwrap();
        let mut content = Vec::new();
        archive.by_index(0).unwrap().read_to_end(&mut content).unwrap();
        assert!(content == original);
    }
}
