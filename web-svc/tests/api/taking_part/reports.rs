//! Reports reach the administrators, and end when one of them settles them.

use futures_util::future::join_all;
use reqwest::Method;
use serde_json::{Value, json};

use super::{comment, count_records, exported, remove, school_with, set};
use crate::{
    api::collections::{School, VIDEOS, notices::unread},
    support::callers::Caller,
};

const SETTING: &str = "allow_reports";
const REPORTS: &str = "/api/v1/reports";

async fn report(who: &Caller, video: &str, new: Value, status: u16) {
    who.send(Method::POST, &format!("{video}/reports"), new, status).await;
}

async fn first_report(school: &School) -> Value {
    school.people.admin.json(REPORTS).await["items"][0].take()
}

fn removal_path(report: &Value) -> String {
    format!("{REPORTS}/{}/removal", report["id"].as_str().unwrap())
}

fn comment_path(video: &str, comment: &Value) -> String {
    format!("{video}/comments/{}", comment["id"].as_str().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_notice_counts_the_reports_until_they_are_settled() {
    let (school, video) = school_with(SETTING).await;
    let admin = &school.people.admin;
    let spam = comment(&school.people.creator, &video, json!({"text": "Buy pills"})).await;
    for who in [&school.people.viewer, &school.people.viewer, &school.pupil] {
        report(who, &video, json!({"comment": spam["id"], "message": "Spam"}), 204).await;
    }
    report(&school.pupil, &video, json!({}), 204).await;
    assert_eq!(unread(admin).await, ["3 reports are waiting"]);
    assert!(!unread(&school.people.owner).await.iter().any(|text| text.contains("report")));

    let first = admin.json(REPORTS).await["items"][0].clone();
    let shown =
        ["video_title", "comment_text", "comment_author", "reporter", "message"].map(|field| first[field].clone());
    assert_eq!(shown, ["Chair", "Buy pills", "creator", "viewer", "Spam"]);
    let path = format!("{REPORTS}/{}", first["id"].as_str().unwrap());
    assert_eq!([admin.status(Method::DELETE, &path).await, admin.status(Method::DELETE, &path).await], [204, 404]);
    assert_eq!(unread(admin).await, ["One report is waiting"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn report_needs_an_account_the_setting_and_a_readable_comment() {
    let (school, video) = school_with(SETTING).await;
    let viewer = &school.people.viewer;
    let private = comment(&school.pupil, &video, json!({"text": "A secret", "private": true})).await;
    report(&school.people.anonymous, &video, json!({}), 401).await;
    report(viewer, &video, json!({"comment": private["id"]}), 404).await;
    report(viewer, &video, json!({"message": "a".repeat(501)}), 422).await;
    set(&school, SETTING, false).await;
    report(viewer, &video, json!({}), 403).await;
    assert_eq!(count_records(&school, "report/").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn person_has_few_open_reports_which_go_with_them() {
    let (school, video) = school_with(SETTING).await;
    let viewer = &school.people.viewer;
    for number in 0..20 {
        let spam = comment(&school.people.owner, &video, json!({"text": number.to_string()})).await;
        report(viewer, &video, json!({"comment": spam["id"], "message": "Rude"}), 204).await;
    }
    let other = format!("{VIDEOS}/{}", school.web.video().create().await);
    report(viewer, &other, json!({}), 409).await;
    report(&school.pupil, &other, json!({}), 204).await;

    assert_eq!(exported(viewer, "reports.json").await[19]["message"], "Rude");
    remove(&school, viewer).await;
    assert_eq!(count_records(&school, "report/").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrator_deletes_a_comment_after_comments_were_turned_off() {
    let (school, video) = school_with(SETTING).await;
    let spam = comment(&school.people.viewer, &video, json!({"text": "Buy pills"})).await;
    school.people.owner.send(Method::PATCH, &video, json!({"allow_comments": false}), 200).await;
    assert_eq!(school.people.admin.status(Method::DELETE, &comment_path(&video, &spam)).await, 204);
    assert_eq!(count_records(&school, "comment/").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn report_keeps_an_edited_comment_until_its_author_is_removed() {
    let (school, video) = school_with(SETTING).await;
    let author = &school.people.viewer;
    let insult = comment(author, &video, json!({"text": "Idiot"})).await;
    // The reply keeps the emptied record of the comment.
    comment(&school.pupil, &video, json!({"text": "Stop it", "reply_to": insult["id"]})).await;
    report(&school.pupil, &video, json!({"comment": insult["id"]}), 204).await;
    assert_eq!(first_report(&school).await["reported_text"], Value::Null);
    author.send(Method::PATCH, &comment_path(&video, &insult), json!({"text": "Well done"}), 200).await;
    let shown = first_report(&school).await;
    assert_eq!([&shown["reported_text"], &shown["comment_text"]], ["Idiot", "Well done"]);
    remove(&school, author).await;
    assert_eq!(count_records(&school, "report/").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_end_with_their_comment_and_their_video() {
    let (school, video) = school_with(SETTING).await;
    let owner = &school.people.owner;
    let spam = comment(&school.people.viewer, &video, json!({"text": "Buy pills"})).await;
    report(&school.pupil, &video, json!({"comment": spam["id"]}), 204).await;
    report(&school.pupil, &video, json!({}), 204).await;
    assert_eq!(owner.status(Method::DELETE, &comment_path(&video, &spam)).await, 204);
    assert_eq!(count_records(&school, "report/").await, 1);
    assert_eq!(owner.status(Method::DELETE, &format!("{video}?now=true")).await, 204);
    assert_eq!(school.people.admin.json(REPORTS).await["items"], json!([]));
    assert!(unread(&school.people.admin).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn simultaneous_reports_keep_to_the_limit() {
    let (school, video) = school_with(SETTING).await;
    let mut requests = Vec::new();
    for number in 0..30 {
        let spam = comment(&school.people.owner, &video, json!({"text": number.to_string()})).await;
        let request = school.people.viewer.request(Method::POST, &format!("{video}/reports"));
        requests.push(request.json(&json!({"comment": spam["id"]})).send());
    }
    join_all(requests).await;
    assert_eq!(count_records(&school, "report/").await, 20);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_administrator_restores_a_reported_video_that_one_has_deleted() {
    let (school, video) = school_with(SETTING).await;
    let (admin, owner) = (&school.people.admin, &school.people.owner);
    let restore = format!("{video}/restore");
    assert_eq!(admin.status(Method::DELETE, &video).await, 204);
    owner.send(Method::POST, &restore, Value::Null, 200).await;

    report(&school.pupil, &video, json!({}), 204).await;
    assert_eq!(admin.status(Method::DELETE, &video).await, 204);
    assert_eq!(owner.send(Method::POST, &restore, Value::Null, 403).await["code"], "taken-down");
    assert_eq!(unread(owner).await, ["An administrator has taken down “Chair” after a report"]);
    assert!(unread(admin).await.is_empty());

    admin.send(Method::POST, &restore, Value::Null, 200).await;
    assert!(unread(owner).await.is_empty());
    assert_eq!(owner.status(Method::DELETE, &video).await, 204);
    owner.send(Method::POST, &restore, Value::Null, 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_can_be_judged_while_their_video_is_in_the_trash() {
    let (school, video) = school_with(SETTING).await;
    let (admin, owner) = (&school.people.admin, &school.people.owner);
    report(&school.pupil, &video, json!({}), 204).await;
    let spam = comment(owner, &video, json!({"text": "Buy pills"})).await;
    report(&school.pupil, &video, json!({"comment": spam["id"]}), 204).await;
    owner.send(Method::PATCH, &video, json!({"title": "Flowers"}), 200).await;
    assert_eq!(owner.status(Method::DELETE, &video).await, 204);

    let of_video = first_report(&school).await;
    assert_eq!([&of_video["reported_text"], &of_video["video_title"]], ["Chair", "Flowers"]);
    assert_eq!(of_video["is_in_trash"], true);
    assert_eq!(admin.status(Method::POST, &removal_path(&of_video)).await, 204);
    assert_eq!(admin.status(Method::POST, &removal_path(&of_video)).await, 404);
    owner.send(Method::POST, &format!("{video}/restore"), Value::Null, 403).await;
    assert_eq!(unread(owner).await, ["An administrator has taken down “Flowers” after a report"]);

    assert_eq!(admin.status(Method::POST, &removal_path(&first_report(&school).await)).await, 204);
    assert_eq!([count_records(&school, "comment/").await, count_records(&school, "report/").await], [0, 0]);
}
