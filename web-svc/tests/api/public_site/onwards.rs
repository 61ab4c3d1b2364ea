//! The ways from one page to the next: the search for channels, related videos, the front page, covers and view counts.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::Work;

use super::{FRONT_PAGE, SITE, edit_site, listed, publish, read, school_with_channel};
use crate::api::{
    collections::{VIDEOS, collection, titles},
    statistics::course::{played_path, view},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn search_finds_a_channel_once_it_has_a_video_for_the_caller() {
    let school = school_with_channel().await;
    let found = async |words: &str| {
        let page = school.people.anonymous.json(&format!("/api/v1/channels?q={words}")).await;
        page["items"].as_array().unwrap().len()
    };
    school.lecture("Cells").await;
    assert_eq!(found("olga").await, 0);
    publish(&school, "Chair").await;
    assert_eq!([found("BUILD olg").await, found("owner").await, found("olga chairs").await], [1, 0, 0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn related_videos_share_something_and_come_before_the_others() {
    let school = school_with_channel().await;
    let other = |title| school.web.video().of(&school.people.creator).title(title).create();
    let video = publish(&school, "Sharpening chisels").await;
    let tagged = other("Glue").await;
    other("Old chisels").await;
    publish(&school, "Holiday").await;
    other("Weather").await;
    for id in [&video, &tagged] {
        school.people.admin.send(Method::PATCH, &format!("{VIDEOS}/{id}"), json!({"tags": ["wood"]}), 200).await;
    }
    let page = school.people.anonymous.json(&format!("{VIDEOS}/{video}/related?limit=3")).await;
    let mut related = titles(&page);
    related.sort_unstable();
    assert_eq!(related, ["Glue", "Holiday", "Old chisels"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn front_page_keeps_the_chosen_order_and_has_limits() {
    let school = school_with_channel().await;
    let (first, second) = (publish(&school, "First").await, publish(&school, "Second").await);
    edit_site(&school, json!({"about": "Since 1950.", "featured_videos": [first, second]})).await;
    let front = school.people.anonymous.json(FRONT_PAGE).await;
    assert_eq!(titles(&json!({"items": front["featured_videos"]})), ["First", "Second"]);
    assert!(read(&school.people.anonymous, "/about").await.1.contains("Since 1950."));
    let many: Vec<_> = (0..13).map(|_| triton_api::VideoId::generate()).collect();
    for patch in [
        json!({"description": "a".repeat(301)}),
        json!({"about": "a".repeat(10_001)}),
        json!({"featured_videos": many}),
    ] {
        school.people.admin.send(Method::PATCH, SITE, patch, 422).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn chosen_cover_stands_for_a_collection_while_the_caller_finds_it() {
    let school = school_with_channel().await;
    let (first, second) = (school.lecture("First").await, school.lecture("Second").await);
    school.edit_course(json!({"visibility": "public", "cover": second})).await;
    let shows = async |video: &str| {
        let summary = school.people.anonymous.json(&collection(&school.course, "")).await.to_string();
        let (_, page) = read(&school.people.anonymous, &format!("/c/{}", school.course)).await;
        [summary, page]
            .map(|text| text.contains(&format!("{video}/poster")) || text.contains(&format!("{video}/thumb")))
    };
    assert_eq!([shows(&first).await, shows(&second).await], [[false; 2], [true; 2]]);
    school.edit(&second, json!({"available_from": "2199-01-01T00:00:00Z"})).await;
    assert_eq!([shows(&first).await, shows(&second).await], [[true; 2], [false; 2]]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn view_counts_and_their_order_need_the_setting() {
    let school = school_with_channel().await;
    let visitor = &school.people.anonymous;
    let watched = format!("{VIDEOS}/{}", publish(&school, "Watched").await);
    publish(&school, "Unseen").await;
    visitor.send(Method::POST, &played_path(&visitor.json(&watched).await), view(&[[0, 1000]]), 204).await;
    school.web.round(Work::Statistics).await;
    assert_eq!(visitor.json(&watched).await["views"], Value::Null);
    assert_eq!(visitor.get(&format!("{VIDEOS}?sort=views")).await.0, 403);

    edit_site(&school, json!({"show_views": true})).await;
    assert_eq!(visitor.json(&watched).await["views"], 1);
    assert_eq!(listed(visitor, "sort=views").await, ["Watched", "Unseen"]);
}
