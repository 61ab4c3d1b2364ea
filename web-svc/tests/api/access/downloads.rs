//! The permission to download a video.

use reqwest::Method;
use serde_json::{Value, json};

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

async fn address(caller: &Caller, video: &str) -> String {
    caller.json(video).await["download"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn owner_turns_downloads_off_for_everybody_else() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, owner, viewer, .. } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("public").create().await;
    let video = format!("/api/v1/videos/{id}");
    let link = owner.send(Method::POST, &format!("{video}/links"), json!({"download": true}), 201).await;
    let link = format!("/api/v1/links/{}", link["url"].as_str().unwrap().rsplit('/').next().unwrap());
    let shown_to_guest = async || anonymous.send(Method::POST, &link, json!({}), 200).await["download"].clone();
    let addresses = [address(&viewer, &video).await, shown_to_guest().await.as_str().unwrap().to_owned()];

    let changed = owner.send(Method::PATCH, &video, json!({"allow_download": false}), 200).await;
    assert_eq!(changed["allow_download"], false);
    assert_eq!([viewer.json(&video).await["download"].clone(), shown_to_guest().await], [Value::Null, Value::Null]);
    for address in &addresses {
        assert_eq!(viewer.status(Method::GET, address).await, 403, "{address}");
        assert_eq!(anonymous.status(Method::GET, address).await, 403, "{address}");
    }
    assert_eq!(owner.status(Method::GET, &addresses[0]).await, 200);
    assert_eq!(anonymous.status(Method::GET, &address(&owner, &video).await).await, 200, "it needs no cookie");
    assert_eq!(owner.send(Method::PATCH, &video, json!({"title": "Lake"}), 200).await["allow_download"], false);

    owner.send(Method::PATCH, &video, json!({"allow_download": true}), 200).await;
    for address in &addresses {
        assert_eq!(anonymous.status(Method::GET, address).await, 200, "{address}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn download_addresses_end_with_the_right_of_their_person() {
    let web = TestApp::start(&[]).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("internal").create().await;
    let video = format!("/api/v1/videos/{id}");
    let playback = viewer.ready(&id).await["playback"]["hls"].as_str().unwrap().to_owned();
    let (grant, _) = playback.split_once("/media/").unwrap();
    assert_eq!(anonymous.status(Method::GET, &format!("{grant}{video}/download")).await, 404, "it only plays");

    for (person, method, change, status) in
        [(&viewer, Method::PATCH, json!({"disabled": true}), 200), (&creator, Method::DELETE, json!({}), 204)]
    {
        let address = address(person, &video).await;
        assert_eq!(anonymous.status(Method::GET, &address).await, 200);
        let user = person.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned();
        let request = admin.request(method, &format!("/api/v1/users/{user}")).json(&change);
        assert_eq!(request.send().await.unwrap().status(), status);
        assert_eq!(anonymous.status(Method::GET, &address).await, 404, "{}", person.name);
    }
}
