//! Upgrades from releases that do not know a feature.

use jiff::Timestamp;
use reqwest::{Method, multipart::Form};
use serde_json::json;
use triton_testkit::{Dialect, Etcd, EtcdGateway, LearningPlatform, StorageNode, WebService, clips, eventually};

use crate::{
    READY_DEADLINE,
    api::lti::PLATFORMS,
    support::{
        authenticator::{Authenticator, own_path},
        callers::{Caller, PASSWORD, People},
    },
};

/// While a service without accounts runs, nothing can be restricted, because that service would show it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn features_wait_until_every_process_knows_them() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let metadata = etcd.url();
    let web =
        WebService::start_on(std::slice::from_ref(&node.url), &["--metadata", &metadata, "--transcode-slots", "0"])
            .await;
    let (gateway, endpoint) = (EtcdGateway::new(), etcd.endpoints().remove(0));
    let older = "tritontube/processes/0199a000-0000-7000-8000-000000000000";
    // Releases without accounts announce themselves like this.
    let worker =
        json!({"id": "0199a000-0000-7000-8000-000000000000", "slots": 1, "running": 0, "started_at": Timestamp::now()});
    let setup = json!({"name": "admin", "password": PASSWORD});
    let anonymous = Caller::anonymous(&web.origin);
    let is_known = async |expected: bool| {
        let cluster = anonymous.json("/api/v1/admin/cluster").await;
        cluster.to_string().contains("0199a000") == expected
    };
    gateway.put(&endpoint, older, &worker.to_string()).await;
    eventually(READY_DEADLINE, async || is_known(true).await).await;
    anonymous.send(Method::POST, "/api/v1/setup", setup, 409).await;
    gateway.delete(&endpoint, older).await;
    eventually(READY_DEADLINE, async || is_known(false).await).await;

    let People { admin, owner, .. } = People::of(&web).await;
    let path = format!("/api/v1/videos/{}", owner.upload(&clip, "public").await);
    let is_known = async || admin.json("/api/v1/admin/cluster").await.to_string().contains("0199a000");
    gateway.put(&endpoint, older, &worker.to_string()).await;
    eventually(READY_DEADLINE, is_known).await;
    for visibility in ["internal", "private"] {
        let refused = owner.send(Method::PATCH, &path, json!({"visibility": visibility}), 409).await;
        assert!(refused["detail"].as_str().unwrap().contains("Update all services first"), "{refused}");
        let form = Form::new().text("visibility", visibility).file("file", &clip).await.unwrap();
        assert_eq!(owner.request(Method::POST, "/api/v1/videos").multipart(form).send().await.unwrap().status(), 409);
        let value = if visibility == "internal" { "aW50ZXJuYWw=" } else { "cHJpdmF0ZQ==" };
        let tus = owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
        let tus = tus.header("upload-length", 10).header("upload-metadata", format!("visibility {value}"));
        assert_eq!(tus.send().await.unwrap().status(), 409);
    }
    owner.send(Method::PATCH, &path, json!({"visibility": "unlisted"}), 200).await;

    // The next release knows accounts, but it would ignore that downloads are off.
    let mut worker = worker;
    worker["knows_accounts"] = true.into();
    gateway.put(&endpoint, older, &worker.to_string()).await;
    let warnings = async || admin.json("/api/v1/admin/cluster").await["warnings"].clone();
    eventually(READY_DEADLINE, async || !warnings().await.to_string().contains("private videos")).await;
    owner.send(Method::PATCH, &path, json!({"visibility": "private"}), 200).await;
    let refused = owner.send(Method::PATCH, &path, json!({"allow_download": false}), 409).await;
    assert!(refused["detail"].as_str().unwrap().contains("would let viewers download"), "{refused}");
    let warning = warnings().await[0].as_str().unwrap().to_owned();
    assert!(warning.starts_with("Turning downloads off is refused") && warning.contains("0199a000"), "{warning}");
    let later = json!({"available_from": "2199-01-01T00:00:00Z"});
    let refused = owner.send(Method::PATCH, &path, later.clone(), 409).await;
    assert!(refused["detail"].as_str().unwrap().contains("before their time"), "{refused}");
    let draft = owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let draft = draft.header("upload-length", 10).header("upload-metadata", "released ZmFsc2U=");
    assert_eq!(draft.send().await.unwrap().status(), 409);
    let refused = owner.send(Method::POST, &format!("{path}/slides"), json!({}), 409).await;
    assert!(refused["detail"].as_str().unwrap().contains("would keep the slides"), "{refused}");
    for live in ["/api/v1/streams", "/api/v1/broadcasts"] {
        let refused = owner.send(Method::POST, live, json!({"title": "Hall"}), 409).await;
        assert!(refused["detail"].as_str().unwrap().contains("would fail to play broadcasts"), "{refused}");
    }
    refuses_loans_and_ends(&owner, &path).await;
    refuses_platforms(&admin, &web.origin).await;
    let cuts = json!({"keep": [{"start_ms": 0, "end_ms": 500}]});
    let refused = owner.send(Method::PUT, &format!("{path}/cuts"), cuts, 409).await;
    assert!(refused["detail"].as_str().unwrap().contains("would show removed parts"), "{refused}");
    let replacement = owner.request(Method::PUT, &format!("{path}/file"));
    assert_eq!(
        replacement.multipart(Form::new().file("file", &clip).await.unwrap()).send().await.unwrap().status(),
        409
    );
    // It would also publish uploads that name no audience.
    let set_default = async |visibility: &str, status| {
        admin.send(Method::PATCH, "/api/v1/site", json!({"default_visibility": visibility}), status).await
    };
    for visibility in ["unlisted", "internal", "private"] {
        let refused = set_default(visibility, 409).await;
        assert!(refused["detail"].as_str().unwrap().contains("would publish uploads"), "{refused}");
    }
    set_default("public", 200).await;
    // And it would end the invitation of a class after the first pupil.
    admin.send(Method::POST, "/api/v1/invitations", json!({"uses_max": 30}), 409).await;
    admin.send(Method::POST, "/api/v1/invitations", json!({"uses_max": 1}), 201).await;
    let second_factor = format!("{}/second-factor", own_path(&owner).await);
    for (method, body) in [(Method::POST, json!({"password": PASSWORD})), (Method::PUT, json!({"code": "287082"}))] {
        let refused = owner.send(method, &second_factor, body, 409).await;
        assert!(refused["detail"].as_str().unwrap().contains("without their second factor"), "{refused}");
    }
    admin.send(Method::PATCH, "/api/v1/site", json!({"second_factor_roles": ["admin"]}), 409).await;
    gateway.delete(&endpoint, older).await;
    eventually(READY_DEADLINE, async || !is_known().await).await;
    owner.send(Method::PATCH, &path, json!({"allow_download": false}), 200).await;
    owner.send(Method::PATCH, &path, later, 200).await;
    set_default("private", 200).await;
    Authenticator::set_up(&owner).await;
    assert!(warnings().await.is_null());
}

async fn refuses_loans_and_ends(owner: &Caller, video: &str) {
    let course = format!("/api/v1/collections/{}", owner.add_collection(json!({"title": "Biology"})).await);
    let loan = json!({"ids": [video.rsplit('/').next()], "lend": true});
    let refused = owner.send(Method::POST, &format!("{course}/videos"), loan, 409).await;
    assert!(refused["detail"].as_str().unwrap().contains("show lent videos"), "{refused}");
    let end = json!({"available_until": "2199-01-01T00:00:00Z"});
    let of_course = [end.clone(), json!({"archived": true}), json!({"delete_on": "2199-01-01"})];
    for (path, patch) in of_course.map(|patch| (course.as_str(), patch)).into_iter().chain([(video, end)]) {
        let refused = owner.send(Method::PATCH, path, patch, 409).await;
        assert!(refused["detail"].as_str().unwrap().contains("after their end"), "{refused}");
    }
}

async fn refuses_platforms(admin: &Caller, origin: &str) {
    let new = LearningPlatform::start(Dialect::Moodle).await.add_tool(origin);
    for (path, body) in [(PLATFORMS, new), ("/api/v1/lti/registration-links", json!({}))] {
        let refused = admin.send(Method::POST, path, body, 409).await;
        assert!(refused["detail"].as_str().unwrap().contains("people from a learning platform"), "{refused}");
    }
}
