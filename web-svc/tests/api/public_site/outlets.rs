//! One table of all places that list, count or suggest videos, crossed with all ways to hide one.

use jiff::SignedDuration;
use reqwest::Method;
use serde_json::{Value, json};

use super::{FRONT_PAGE, edit_site, publish, read, school_with_channel};
use crate::{
    api::collections::{School, VIDEOS, collection},
    support::callers::Caller,
};

/// The addresses whose answers depend on the videos that somebody finds.
fn outlets(neighbour: &str, series: &str, origin: &str) -> Vec<String> {
    let fixed = [
        "/",
        "/videos",
        "/sitemap.xml",
        "/sitemap-first-last.xml",
        "/feed.xml",
        "/@olga",
        "/@olga/feed.xml",
        "/api/v1/channels",
        "/api/v1/channels/olga",
        "/api/v1/collections",
        "/api/v1/collections?channel=olga",
        "/api/v1/search?q=volcano",
        "/api/v1/videos",
        "/api/v1/videos?q=volc",
        "/api/v1/videos?tag=lava",
        "/api/v1/videos?channel=olga",
        "/api/v1/videos?sort=published",
        "/api/v1/videos?sort=views",
        "/api/v1/video-filters",
        FRONT_PAGE,
    ];
    let of_subjects = [
        format!("{VIDEOS}/{neighbour}/related"),
        format!("/c/{series}"),
        format!("/oembed?url={origin}/c/{series}"),
        collection(series, ""),
        collection(series, "/videos"),
        collection(series, "/feed.xml"),
    ];
    fixed.map(str::to_owned).into_iter().chain(of_subjects).collect()
}

/// Each answer, for a visitor and for a follower.
async fn answers(school: &School, outlets: &[String]) -> Vec<(String, String)> {
    let follower = &school.people.viewer;
    let of_follower = ["/api/v1/videos?followed=true".to_owned(), "/api/v1/notifications".to_owned()];
    let everybody =
        [&school.people.anonymous, follower].into_iter().flat_map(|who| outlets.iter().map(move |path| (who, path)));
    let mut answers = Vec::new();
    for (who, path) in everybody.chain(of_follower.iter().map(|path| (follower, path))) {
        answers.push((format!("{path} for {}", who.name), answer(who, path).await));
    }
    answers
}

async fn answer(who: &Caller, path: &str) -> String {
    let (status, text) = read(who, path).await;
    assert_eq!(status, 200, "{path}: {text}");
    let Ok(mut value) = serde_json::from_str::<Value>(&text) else { return text };
    // These belong to the collection itself, which the test edits.
    drop_fields(&mut value, &["updated_at", "etag"]);
    value.to_string()
}

fn drop_fields(value: &mut Value, names: &[&str]) {
    match value {
        Value::Object(fields) => {
            fields.retain(|name, _| !names.contains(&name.as_str()));
            fields.values_mut().for_each(|field| drop_fields(field, names));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| drop_fields(item, names)),
        _ => {}
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hidden_video_changes_no_list_count_feed_or_suggestion() {
    let school = school_with_channel().await;
    let owner = &school.people.owner;
    let neighbour = publish(&school, "Hills").await;
    let series = owner.add_collection(json!({"title": "Earth", "visibility": "public"})).await;
    school.edit(&neighbour, json!({"collection": series})).await;
    edit_site(&school, json!({"description": "Geology", "show_views": true})).await;
    assert_eq!(school.people.viewer.status(Method::PUT, "/api/v1/channels/olga/follow").await, 204);
    let outlets = outlets(&neighbour, &series, &school.web.origin);
    let without = answers(&school, &outlets).await;

    let video = school.web.video().of(owner).title("Volcano").visibility("private").create().await;
    school.edit(&video, json!({"visibility": "public", "tags": ["lava"]})).await;
    owner.send(Method::POST, &collection(&series, "/videos"), json!({"ids": [video]}), 200).await;
    owner.send(Method::PATCH, &collection(&series, ""), json!({"cover": video}), 200).await;
    edit_site(&school, json!({"featured_videos": [video]})).await;
    let expect_hidden = async |reason: &str| {
        for (now, earlier) in answers(&school, &outlets).await.iter().zip(&without) {
            assert_eq!(now, earlier, "{reason}");
        }
    };
    let in_hours = |hours| school.web.now() + SignedDuration::from_hours(hours);
    for hiding in [
        json!({"visibility": "unlisted"}),
        json!({"visibility": "private"}),
        json!({"visibility": "private", "shared_with": {"users": ["creator"]}}),
        json!({"available_from": in_hours(100)}),
        json!({"available_until": in_hours(-1)}),
    ] {
        // An outlet that never shows the video would prove nothing.
        for (now, earlier) in answers(&school, &outlets).await.iter().zip(&without) {
            assert_ne!(now, earlier, "before {hiding}");
        }
        school.edit(&video, hiding.clone()).await;
        expect_hidden(&hiding.to_string()).await;
        let shown = json!({"visibility": "public", "available_from": null, "available_until": null});
        school.edit(&video, shown).await;
    }
    assert_eq!(owner.status(Method::DELETE, &format!("{VIDEOS}/{video}")).await, 204);
    expect_hidden("in the trash").await;
    let draft = school.web.video().of(owner).title("Volcano").draft().create().await;
    school.edit(&draft, json!({"collection": series, "tags": ["lava"]})).await;
    expect_hidden("a draft").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_for_accounts_is_in_no_file_for_crawlers_even_with_a_session() {
    let school = school_with_channel().await;
    publish(&school, "Hills").await;
    let video = school.web.video().of(&school.people.owner).visibility("internal").create().await;
    for path in ["/", "/sitemap.xml", "/feed.xml", "/@olga", "/@olga/feed.xml"] {
        assert!(!answer(&school.people.owner, path).await.contains(&video), "{path}");
    }
    for (who, count) in [(&school.people.anonymous, 1), (&school.people.viewer, 2)] {
        assert_eq!(who.json("/api/v1/channels/olga").await["video_count"], count);
    }
}
