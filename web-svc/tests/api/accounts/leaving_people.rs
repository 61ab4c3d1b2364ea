//! The videos, collections and links of people who leave.

use reqwest::Method;
use serde_json::json;

use super::many_people::{token, user_id};
use crate::{
    NO_ENCODING,
    support::{callers::People, test_app::TestApp},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn owners_keep_the_links_of_a_removed_person_only_on_request() {
    for keep_links in [true, false] {
        let web = TestApp::start(NO_ENCODING).await;
        let People { admin, anonymous, owner, creator, .. } = People::of(&web).await;
        let edited = admin.add_collection(json!({"title": "Art", "editors": {"users": ["owner"]}})).await;
        let own = owner.add_collection(json!({"title": "Biology"})).await;
        let video = format!("/api/v1/videos/{}", web.video().of(&owner).within(&own).create().await);
        owner.send(Method::POST, &format!("/api/v1/collections/{edited}/hand-in-links"), json!({}), 201).await;
        let link = owner.send(Method::POST, &format!("{video}/links"), json!({}), 201).await;
        let person = format!("/api/v1/users/{}", user_id(&admin, "owner").await);
        let belongings = format!("{person}/belongings");
        for unfit in ["owner", "viewer"] {
            admin.send(Method::PATCH, &belongings, json!({"owner": unfit, "keep_links": true}), 422).await;
        }
        let links = admin.json(&belongings).await["links"].take();
        assert_eq!(json!([links[0]["keeper"], links[1]["keeper"], links[1]["is_own"]]), json!(["admin", null, true]));

        admin.send(Method::PATCH, &belongings, json!({"owner": "creator", "keep_links": keep_links}), 200).await;
        assert_eq!(admin.status(Method::DELETE, &person).await, 204);
        for path in [video, format!("/api/v1/collections/{own}")] {
            assert_eq!(creator.json(&path).await["can_own"], true, "{path}");
        }
        let opening = anonymous.request(Method::POST, &format!("/api/v1/links/{}", token(&link))).json(&json!({}));
        assert_eq!(opening.send().await.unwrap().status().is_success(), keep_links);
        let of_admin = admin.json(&format!("/api/v1/users/{}/belongings", user_id(&admin, "admin").await)).await;
        assert_eq!(of_admin["links"].as_array().unwrap().len(), usize::from(keep_links));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrators_find_the_videos_of_a_removed_person_among_their_own() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, owner, creator, viewer, .. } = People::of(&web).await;
    for person in [&owner, &creator] {
        web.video().of(person).visibility("private").create().await;
    }
    assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/users/{}", user_id(&admin, "owner").await)).await, 204);
    for (caller, query, count) in [(&admin, "inherited=true", 1), (&admin, "", 0), (&viewer, "inherited=true", 0)] {
        let list = caller.json(&format!("/api/v1/videos?mine=true&all=true&{query}")).await;
        assert_eq!(list["items"].as_array().unwrap().len(), count);
        assert_eq!(caller.json(&format!("/api/v1/my-videos?{query}")).await["count"], count);
    }
}
