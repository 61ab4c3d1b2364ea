//! `backup keygen`, key files that cannot be used, and the request for private keys.

use std::{fs, os::unix::fs::PermissionsExt as _, process::Command};

use serde_json::json;
use triton_api::{ProblemType, rest::backup::route};

use crate::{run, run_with, scripted_server::Server};

#[tokio::test]
async fn keygen_writes_a_private_age_identity_and_never_overwrites_one() {
    let (server, dir) = (Server::start().await, tempfile::tempdir().unwrap());
    let file = dir.path().join("backup.key");
    let keygen = ["backup", "keygen", file.to_str().unwrap()];
    let made = run(&server.url, &keygen).await;
    assert!(made.code == 0 && made.stdout.contains("Keep a copy elsewhere"), "{}{}", made.stdout, made.stderr);
    assert!(!format!("{}{}", made.stdout, made.stderr).contains("AGE-SECRET-KEY"));
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let key = fs::read_to_string(&file).unwrap();
    let public = String::from_utf8(Command::new("age-keygen").arg("-y").arg(&file).output().unwrap().stdout).unwrap();
    assert!(public.starts_with("age1") && key.contains(&public), "{public}");

    let again = run(&server.url, &keygen).await;
    assert!(again.code == 1 && again.stderr.contains("already exists"), "{}", again.stderr);
    assert_eq!(fs::read_to_string(&file).unwrap(), key);
}

#[tokio::test]
async fn unusable_key_file_stops_a_backup_before_it_begins_and_shows_no_secret() {
    let (server, dir) = (Server::start().await, tempfile::tempdir().unwrap());
    let path = |name: &str| dir.path().join(name).to_str().unwrap().to_owned();
    let (secret, destination) = ("AGE-SECRET-KEY-1QQQQ", path("backups"));
    fs::write(path("cut"), secret).unwrap();
    for (key_file, cause) in
        [(path("absent"), "Cannot read the key file"), (path("cut"), "incomplete"), (secret.to_owned(), "not the key")]
    {
        let environment = [("TRITON_BACKUP_KEY_FILE", key_file.as_str())];
        let refused = run_with(&server.url, &["backup", "create", &destination], &environment).await;
        assert!(refused.code != 0 && refused.stderr.contains(cause), "{}", refused.stderr);
        assert!(!refused.stderr.contains(secret), "{}", refused.stderr);
    }
    assert!(server.seen().is_empty() && !fs::exists(&destination).unwrap());
}

#[tokio::test]
async fn only_an_encrypted_backup_asks_for_private_keys() {
    let (server, dir) = (Server::start().await, tempfile::tempdir().unwrap());
    let [key, plain, encrypted] = ["key", "plain", "encrypted"].map(|name| dir.path().join(name).display().to_string());
    server.on(&format!("POST {}", route::BACKUPS), 200, &json!({"id": "0192f0c1-2d3e-7f4a-8b5c-6d7e8f901234"}));
    server.on_problem(&format!("GET {}", route::RECORDS), ProblemType::Infeasible, "The test ends here.");
    run(&server.url, &["backup", "keygen", &key]).await;
    run(&server.url, &["backup", "create", &plain]).await;
    run(&server.url, &["backup", "create", &encrypted, "--key-file", &key]).await;
    let requests = server.seen().into_iter().filter(|seen| seen.line.contains(route::RECORDS));
    assert_eq!(requests.map(|seen| seen.line.contains("keys=true")).collect::<Vec<_>>(), [false, true]);
}
