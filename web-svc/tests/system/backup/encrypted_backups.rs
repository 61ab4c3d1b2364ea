//! Encrypted backups, checked with the ordinary `age` program.

use std::{collections::BTreeMap, fs, path::PathBuf, process::Command};

use serde_json::{Value, json};
use triton_testkit::WebService;

use crate::{
    MIB, NO_ENCODING,
    support::backups::{Backups, assert_originals, walk},
};

const KEY_VARIABLE: &str = "TRITON_BACKUP_KEY_FILE";
const MARKER: &str = "tritontube-backup.json";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encrypted_backup_shows_nothing_and_stays_incremental() {
    let (mut backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let key = use_new_key(&mut backups);
    let (gone, clip) = backups.upload(&web, "Holiday.mp4", 200_000).await;
    // A plain backup would call this file `original.meier`.
    let interview = backups.dir.path().join("Interview with Dr.Meier");
    fs::copy(&clip, &interview).unwrap();
    let kept = (web.upload(&interview).await.id, interview);
    assert_eq!(backups.json(&web, "create")["copied_files"], 2);

    let before = files(&backups);
    for (path, content) in &before {
        let text = format!("{} {}", path.display(), String::from_utf8_lossy(content)).to_lowercase();
        assert!(["holiday", "interview", "meier", "ftypisom"].iter().all(|word| !text.contains(word)), "{path:?}");
        let is_age_file = content.starts_with(b"age-encryption.org/v1\n");
        assert!(is_age_file || content.is_empty() || path.ends_with(MARKER), "{path:?}");
    }
    assert!(decrypt(&backups, &key, &format!("videos/{gone}/original.mp4.age")) == fs::read(&clip).unwrap());
    let records = String::from_utf8(decrypt(&backups, &key, "backups/000001/records.jsonl.age")).unwrap();
    assert!(records.contains("Holiday"));

    assert_eq!(backups.json(&web, "create")["copied_files"], 0);
    let after = files(&backups);
    assert!(before.iter().all(|(path, content)| after[path] == *content));
    let listed = backups.json(&web, "list");
    assert!(
        listed["items"][1]["videos"] == 2 && listed["items"][0]["bytes"] == listed["items"][1]["bytes"],
        "{listed}"
    );

    let url = format!("{}/api/v1/videos/{gone}?now=true", web.origin);
    assert_eq!(reqwest::Client::new().delete(url).send().await.unwrap().status(), 204);
    backups.run(&web, "create", 0);
    assert_eq!(backups.json(&web, "prune --keep 1")["deleted"], json!([2, 1]));
    assert!(!backups.path(&format!("videos/{gone}")).exists() && !backups.path("backups/000001").exists());
    let new = WebService::start(NO_ENCODING).await;
    backups.run(&new, "restore", 0);
    assert_originals(&new, &[kept]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encrypted_backup_of_several_parts_restores_through_s3() {
    let Some(mut backups) = Backups::in_s3().await else { return };
    let (old, new) = tokio::join!(WebService::start(NO_ENCODING), WebService::start(NO_ENCODING));
    let key = use_new_key(&mut backups);
    let video = backups.upload(&old, "Holiday.mp4", 8 * MIB + 300_000).await;
    backups.run(&old, "create", 0);
    assert!(decrypt(&backups, &key, &format!("videos/{}/original.mp4.age", video.0)) == fs::read(&video.1).unwrap());
    assert_eq!(backups.json(&old, "create")["copied_files"], 0);
    assert_eq!(backups.json(&old, "prune --keep 1")["deleted"], json!([1]));
    backups.run(&new, "restore", 0);
    assert_originals(&new, &[video]).await;
    backups.variables.pop();
    backups.fails(&old, "create", "the key is missing");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encrypted_backup_refuses_a_missing_or_wrong_key_and_changes_nothing() {
    let (backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let [right, wrong] = ["right", "wrong"].map(|name| format!(" --key-file {}", new_key(&backups, name)));
    backups.upload(&web, "a.mp4", 1).await;
    for _ in 0..2 {
        backups.run(&web, &format!("create{right}"), 0);
    }
    let marker: Value = serde_json::from_slice(&backups.read(MARKER)).unwrap();
    assert_eq!(marker["content"]["v"], 2, "releases without encryption refuse this version");
    let assert_refused = || {
        assert_nothing_changes(&backups, &web, "", "the key is missing");
        assert_nothing_changes(&backups, &web, &wrong, "is the wrong key");
    };
    assert_refused();
    fs::write(backups.path(MARKER), "damaged").unwrap();
    assert_refused();
    fs::remove_file(backups.path(MARKER)).unwrap();
    assert_refused();
    assert_eq!(backups.json(&web, &format!("create --take-over{right}"))["copied_files"], 0);
    backups.run(&web, &format!("verify{right}"), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encrypted_backup_joins_neither_plain_ones_nor_its_key() {
    let (mut backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let key = format!(" --key-file {}", new_key(&backups, "key"));
    backups.run(&web, "create", 0);
    let marker: Value = serde_json::from_slice(&backups.read(MARKER)).unwrap();
    assert_eq!(marker["content"], json!({"v": 1, "installation": marker["content"]["installation"]}));
    assert_nothing_changes(&backups, &web, &key, "are not encrypted");
    fs::remove_file(backups.path(MARKER)).unwrap();
    assert_nothing_changes(&backups, &web, &key, "are not encrypted");

    backups.destination = backups.dir.path().to_str().unwrap().to_owned();
    backups.fails(&web, &format!("create{key}"), "The key file is inside");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encrypted_backup_with_a_cut_or_altered_file_is_damaged() {
    let (mut backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    use_new_key(&mut backups);
    let (id, _) = backups.upload(&web, "Holiday.mp4", 100_000).await;
    backups.run(&web, "create", 0);
    let mut encrypted = files(&backups);
    encrypted.retain(|path, _| path.extension().is_some_and(|extension| extension == "age"));
    assert_eq!(encrypted.len(), 4);
    for (path, content) in &encrypted {
        let mut altered = content.clone();
        altered[content.len() * 9 / 10] ^= 1;
        for damaged in [&altered, &content[..content.len() - 1], &[content, &b"\n"[..]].concat(), &[]] {
            fs::write(path, damaged).unwrap();
            backups.fails(&web, "verify", "damaged");
        }
        fs::write(path, content).unwrap();
    }
    let original = backups.path(&format!("videos/{id}/original.mp4.age"));
    fs::write(&original, &encrypted[&original][..70_000]).unwrap();
    assert_eq!(backups.json(&web, "create")["copied_files"], 1);
    fs::write(&original, vec![0; encrypted[&original].len()]).unwrap();
    backups.fails(&*WebService::start(NO_ENCODING).await, "restore", "Holiday");
    assert_eq!(backups.json(&web, "create --recheck")["copied_files"], 1);
    backups.run(&web, "verify", 0);
}

fn assert_nothing_changes(backups: &Backups, web: &WebService, key_flag: &str, message: &str) {
    let before = files(backups);
    for command in ["create", "create --take-over --recheck", "list", "verify", "prune --keep 1 --force", "restore"] {
        backups.fails(web, &format!("{command}{key_flag}"), message);
    }
    assert!(files(backups) == before);
}

fn new_key(backups: &Backups, name: &str) -> String {
    let file = backups.dir.path().join(name).to_str().unwrap().to_owned();
    assert!(Command::new("age-keygen").args(["-o", &file]).output().unwrap().status.success());
    file
}

fn use_new_key(backups: &mut Backups) -> String {
    let key = new_key(backups, "key");
    backups.variables.push((KEY_VARIABLE, key.clone()));
    key
}

fn decrypt(backups: &Backups, key: &str, file: &str) -> Vec<u8> {
    let copy = backups.dir.path().join("copy.age");
    fs::write(&copy, backups.read(file)).unwrap();
    let output = Command::new("age").args(["--decrypt", "--identity", key]).arg(copy).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

fn files(backups: &Backups) -> BTreeMap<PathBuf, Vec<u8>> {
    let files = walk(&backups.path("")).into_iter().filter(|path| path.is_file());
    files.map(|path| (path.clone(), fs::read(path).unwrap())).collect()
}
