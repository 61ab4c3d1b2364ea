//! The rows of an imported table, and the old addresses of their videos.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::BlobHash;

use super::collections::{School, VIDEOS};
use crate::{NO_ENCODING, support::callers::Caller};

const ROWS: &str = "/api/v1/imported-videos";

async fn send(caller: &Caller, row: Value) -> Value {
    caller.send(Method::POST, ROWS, json!({"rows": [row]}), 200).await["items"][0].take()
}

/// Gives a row a new private video, and returns the path of that.
async fn import(school: &School, mut row: Value) -> String {
    let id = school.web.video().of(&school.people.admin).visibility("private").create().await;
    row["video_id"] = json!(id);
    assert_eq!(send(&school.people.admin, row).await["video_id"], id);
    format!("{VIDEOS}/{id}")
}

/// Returns true if the old address leads to a video. Otherwise, it must look like an unknown one.
async fn leads(caller: &Caller, old_id: &str) -> bool {
    let answer = caller.request(Method::GET, &format!("/old/{old_id}?t=5")).send().await.unwrap();
    if answer.url().path().starts_with("/v/") {
        assert_eq!(answer.url().query(), Some("t=5"));
        return true;
    }
    assert_eq!(answer.status(), 404);
    assert_eq!(answer.bytes().await.unwrap(), caller.get("/old/unknown").await.1);
    false
}

#[tokio::test]
async fn old_address_leads_only_those_who_find_the_video() {
    let school = School::start(NO_ENCODING).await;
    let people = &school.people;
    for (visibility, expected) in [
        ("public", [true, true, true, true]),
        ("internal", [false, true, true, true]),
        ("private", [false, false, true, true]),
        ("unlisted", [false, false, false, true]),
    ] {
        let groups = (visibility == "private").then_some("7B");
        let old_id = format!("w/{visibility}");
        let row = json!({
            "old_id": old_id, "owner": "owner", "visibility": visibility, "groups": groups, "collection": visibility,
        });
        let video = import(&school, row).await;
        let callers = [&people.anonymous, &people.creator, &school.pupil, &people.owner];
        for (caller, expected) in callers.into_iter().zip(expected) {
            assert_eq!(leads(caller, &old_id).await, expected, "{visibility} {}", caller.name);
        }
        assert_eq!(people.owner.status(Method::DELETE, &video).await, 204);
        assert!(!leads(&people.owner, &old_id).await);
    }
}

#[tokio::test]
async fn row_with_an_unknown_name_stays_private_until_it_is_corrected() {
    let school = School::start(NO_ENCODING).await;
    for (column, unknown) in [("owner", "nobody"), ("owner", "pupil"), ("groups", "7b, 9z"), ("visibility", "open")] {
        let right = json!({"old_id": unknown, "owner": "owner", "visibility": "Internal", "groups": "7b"});
        let mut wrong = right.clone();
        wrong[column] = json!(unknown);
        let video = import(&school, wrong.clone()).await;
        assert_eq!(send(&school.people.admin, wrong).await["problems"].as_array().unwrap().len(), 1);
        assert_eq!(school.pupil.status(Method::GET, &video).await, 404, "{unknown}");

        school.people.admin.send(Method::POST, ROWS, json!({"rows": [right], "dry_run": true}), 200).await;
        assert_eq!(school.pupil.status(Method::GET, &video).await, 404);
        send(&school.people.admin, right).await;
        assert_eq!(school.pupil.json(&video).await["visibility"], "internal");
        assert_eq!(school.people.owner.json(&video).await["old_id"], unknown);
    }
}

#[tokio::test]
async fn completion_respects_an_audience_that_was_taken_back() {
    let school = School::start(NO_ENCODING).await;
    let video = import(&school, json!({"old_id": "1", "owner": "owner", "groups": "9z"})).await;
    for visibility in ["internal", "private"] {
        school.people.owner.send(Method::PATCH, &video, json!({"visibility": visibility}), 200).await;
    }
    assert_eq!(send(&school.people.admin, json!({"old_id": "1", "groups": "7b"})).await["is_edited"], true);
    assert_eq!(school.pupil.status(Method::GET, &video).await, 404);
}

#[tokio::test]
async fn collection_gives_nobody_access_that_the_row_does_not_name() {
    let school = School::start(NO_ENCODING).await;
    import(&school, json!({"old_id": "0", "owner": "owner", "collection": "Open", "visibility": "public"})).await;
    for (old_id, owner, title) in [("1", "owner", "biology"), ("2", "owner", "Open"), ("3", "creator", "Biology")] {
        let video = import(&school, json!({"old_id": old_id, "owner": owner, "collection": title})).await;
        let other_owner = if owner == "owner" { &school.people.creator } else { &school.people.owner };
        for caller in [&school.pupil, &school.editor, other_owner] {
            assert_eq!(caller.status(Method::GET, &video).await, 404, "{old_id} {}", caller.name);
        }
    }
    assert_eq!(school.people.owner.json(&format!("/api/v1/collections/{}", school.course)).await["video_count"], 1);
}

#[tokio::test]
async fn old_id_stays_with_its_first_file_and_video() {
    let school = School::start(NO_ENCODING).await;
    let admin = &school.people.admin;
    let [file, other_file] = [b"a", b"b"].map(|content| BlobHash::of(content));
    let video = import(&school, json!({"old_id": "1", "fingerprint": file})).await;
    let second = send(admin, json!({"old_id": "1", "video_id": school.lecture("Other").await})).await;
    assert!(video.ends_with(second["video_id"].as_str().unwrap()));
    let other = send(admin, json!({"old_id": "1", "fingerprint": other_file, "visibility": "public"})).await;
    assert!(other["refusal"].as_str().unwrap().contains("Another file"));
    for row in [json!({"old_id": "1", "visibility": "public"}), json!({"fingerprint": file, "visibility": "public"})] {
        assert!(send(admin, row).await["refusal"].is_string());
    }
    assert_eq!(admin.json(&video).await["visibility"], "private");
}

#[tokio::test]
async fn creators_reach_neither_old_ids_nor_the_videos_of_others() {
    let school = School::start(NO_ENCODING).await;
    let file = BlobHash::of(b"a");
    import(&school, json!({"old_id": "1", "fingerprint": file, "visibility": "unlisted"})).await;
    school.editor.send(Method::POST, ROWS, json!({"rows": [{"old_id": "1"}], "dry_run": true}), 403).await;
    assert_eq!(send(&school.editor, json!({"fingerprint": file})).await["video_id"], Value::Null);
    let foreign = json!({"fingerprint": file, "video_id": school.lecture("Cells").await});
    assert!(send(&school.editor, foreign).await["refusal"].is_string());
    let for_other = send(&school.editor, json!({"fingerprint": file, "owner": "owner"})).await;
    assert!(for_other["refusal"].as_str().unwrap().contains("Only administrators"));
}

#[tokio::test]
async fn copy_of_a_file_for_another_owner_leaves_the_first_video_alone() {
    let school = School::start(NO_ENCODING).await;
    let file = BlobHash::of(b"a");
    let video = import(&school, json!({"fingerprint": file, "owner": "owner"})).await;
    for owner in [Some("creator"), Some("nobody"), None] {
        send(&school.people.admin, json!({"fingerprint": file, "owner": owner, "visibility": "public"})).await;
        assert_eq!(school.people.creator.status(Method::GET, &video).await, 404, "{owner:?}");
    }
}

#[tokio::test]
async fn later_owner_gets_a_collection_without_a_day_of_deletion() {
    let school = School::start(NO_ENCODING).await;
    school.edit_course(json!({"delete_on": "2199-01-01", "editors": {"users": [], "groups": []}})).await;
    let video = import(&school, json!({"old_id": "1", "collection": "Biology"})).await;
    send(&school.people.admin, json!({"old_id": "1", "collection": "Biology", "owner": "owner", "groups": "7b"})).await;
    let home = school.pupil.json(&video).await["collection"].take();
    assert!(home.is_string() && home != school.course, "{home}");
}

#[tokio::test]
async fn row_takes_no_video_of_another_person() {
    let school = School::start(NO_ENCODING).await;
    let people = &school.people;
    let id = school.web.video().of(&people.owner).visibility("private").create().await;
    let video = format!("{VIDEOS}/{id}");
    assert_eq!(people.owner.json(&video).await["is_own"], true);
    assert_eq!(people.admin.json(&video).await["is_own"], false);
    let answer = send(&people.admin, json!({"old_id": "1", "video_id": id, "visibility": "public"})).await;
    assert_eq!(answer["refusal"], "A row can only take a video of your own.");
    assert_eq!(people.anonymous.status(Method::GET, &video).await, 404);
}
