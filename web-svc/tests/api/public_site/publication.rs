//! A video is new from the time at which its audience can first watch it.

use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::{listed, publish};
use crate::{
    NO_ENCODING,
    api::collections::{School, VIDEOS},
};

/// The titles for a visitor. The order comes from SQL, and has to agree with the field, which comes from the records.
async fn newest(school: &School) -> Vec<String> {
    let page = school.people.anonymous.json(&format!("{VIDEOS}?sort=published")).await;
    let times = page["items"].as_array().unwrap().iter().map(|video| video["published_at"].as_str().unwrap());
    assert!(times.map(|time| time.parse::<Timestamp>().unwrap()).rev().is_sorted(), "{page}");
    listed(&school.people.anonymous, "sort=published").await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_way_to_publish_later_brings_a_video_to_the_top() {
    let school = School::start(NO_ENCODING).await;
    let add = |title| school.web.video().of(&school.people.owner).title(title).visibility("private").create();
    let (widened, scheduled) = (add("Widened").await, add("Scheduled").await);
    let draft = school.web.video().of(&school.people.owner).title("Draft").draft().create().await;
    school.lecture("Lecture").await;
    let start = school.web.now() + SignedDuration::from_mins(210);
    school.edit(&scheduled, json!({"visibility": "public", "available_from": start})).await;
    school.web.pass_hours(1);
    publish(&school, "Plain").await;
    school.web.pass_hours(1);
    school.edit(&widened, json!({"visibility": "public"})).await;
    school.web.pass_hours(1);
    school.edit(&draft, json!({"released": true})).await;
    school.web.pass_hours(1);
    school.edit_course(json!({"visibility": "public"})).await;

    assert_eq!(newest(&school).await, ["Lecture", "Scheduled", "Draft", "Widened", "Plain"]);
    assert_eq!(listed(&school.people.anonymous, "").await[0], "Plain", "the default order stays that of the uploads");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hiding_and_showing_a_video_does_not_make_it_new() {
    let school = School::start(NO_ENCODING).await;
    let old = publish(&school, "Old").await;
    school.web.pass_hours(1);
    publish(&school, "New").await;
    for patch in [
        json!({"visibility": "private"}),
        json!({"visibility": "public"}),
        json!({"available_until": "2020-01-01T00:00:00Z"}),
        json!({"available_until": null}),
    ] {
        school.web.pass_hours(1);
        school.edit(&old, patch).await;
    }
    assert_eq!(newest(&school).await, ["New", "Old"]);
}
