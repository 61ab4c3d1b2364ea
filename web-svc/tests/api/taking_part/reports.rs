//! Reports reach the administrators, and end when one of them settles them.

use reqwest::Method;
use serde_json::{Value, json};

use super::{comment, count_records, exported, remove, school_with, set};
use crate::{
    api::collections::{VIDEOS, notices::unread},
    support::callers::Caller,
};

const SETTING: &str = "allow_reports";
const REPORTS: &str = "/api/v1/reports";

async fn report(who: &Caller, video: &str, new: Value, status: u16) {
    who.send(Method::POST, &format!("{video}/reports"), new, status).await;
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
    let path = format!("{video}/comments/{}", spam["id"].as_str().unwrap());
    assert_eq!(school.people.admin.status(Method::DELETE, &path).await, 204);
    assert_eq!(count_records(&school, "comment/").await, 0);
}
