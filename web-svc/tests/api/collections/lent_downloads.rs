//! The manager of a lent video decides if the borrower's audience may download it.

use reqwest::Method;
use serde_json::json;

use crate::{
    api::statistics::course::text,
    support::{callers::People, test_app::TestApp},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn download_of_a_lent_video_lasts_as_long_as_its_manager_allows_it() {
    let web = TestApp::start(&[]).await;
    let People { owner, creator, viewer, anonymous, .. } = People::of(&web).await;
    let people = json!({"title": "7b", "shared_with": {"users": ["viewer"]}, "editors": {"users": ["creator"]}});
    let class = format!("/api/v1/collections/{}", owner.add_collection(people).await);
    let mut ids = Vec::new();
    // Only 20 lent videos are tried for the ZIP file.
    for _ in 0..21 {
        ids.push(web.video().of(&owner).visibility("private").create().await);
    }
    owner.send(Method::POST, &format!("{class}/videos"), json!({"ids": ids, "lend": true}), 200).await;
    let video = format!("/api/v1/videos/{}", ids[20]);
    let loan = format!("{class}/videos/{}", ids[20]);
    creator.send(Method::PATCH, &loan, json!({"allow_download": true}), 403).await;
    assert!(viewer.json(&video).await["download"].is_null());

    owner.send(Method::PATCH, &loan, json!({"allow_download": true}), 200).await;
    let shown = viewer.json(&video).await;
    let address = text(&shown["download"]);
    let (status, file) = anonymous.get(&address).await;
    assert_eq!(status, 200);
    let (_, zip) = viewer.get(&text(&viewer.json(&class).await["download"])).await;
    assert_eq!(zip.len() / file.len(), 1);

    let manifest = text(&shown["playback"]["dash"]);
    let with_download_grant = manifest.replace(manifest.split('/').nth(2).unwrap(), address.split('/').nth(2).unwrap());
    assert_eq!(anonymous.get(&with_download_grant).await.0, 404, "it would play after the end of the loan");

    for switch in [&video, &loan] {
        owner.send(Method::PATCH, switch, json!({"allow_download": false}), 200).await;
        assert_eq!(anonymous.get(&address).await.0, 404, "{switch}");
        owner.send(Method::PATCH, switch, json!({"allow_download": true}), 200).await;
    }
    owner.send(Method::PATCH, &class, json!({"shared_with": {"users": []}}), 200).await;
    assert_eq!(anonymous.get(&address).await.0, 404);
}
