//! The rules of webhooks. Every address in these tests leads to their own receiver.

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::{
    callers::Caller,
    test_app::{TestApp, service_log},
    webhook_receiver::{ALLOW_LOOPBACK, Receiver, WEBHOOKS, drained},
};

async fn send_test(admin: &Caller, webhook: &str) -> Value {
    admin.send(Method::POST, &format!("{webhook}/test"), json!({}), 200).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn addresses_are_checked_at_the_creation_and_at_each_delivery() {
    let (web, receiver) = (TestApp::start(&[ALLOW_LOOPBACK]).await, Receiver::start(204).await);
    let admin = Caller::anonymous(&web.origin);
    let hosts = ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]", "2130706433"];
    let all = hosts.map(|host| json!({"url": format!("http://{host}:{}/", receiver.port), "events": ["live.ended"]}));
    let mut webhooks = Vec::new();
    for new in &all {
        let created = admin.send(Method::POST, WEBHOOKS, new.clone(), 201).await;
        webhooks.push(format!("{WEBHOOKS}/{}", created["id"].as_str().unwrap()));
    }
    for webhook in &webhooks[..2] {
        assert_eq!(send_test(&admin, webhook).await["delivered"], true);
    }

    let strict = TestApp::start(&[]).await;
    let key = triton_records::RecordKey::webhooks();
    strict.put_record(key.clone(), web.running().store().get(&key).await.unwrap().unwrap().value).await;
    let admin = Caller::anonymous(&strict.origin);
    for (new, webhook) in all.into_iter().zip(&webhooks) {
        let refusal = admin.send(Method::POST, WEBHOOKS, new, 422).await;
        assert!(refusal["detail"].as_str().unwrap().contains("--webhook-allow"), "{refusal}");
        assert_eq!(send_test(&admin, webhook).await["error"], "address-not-allowed");
    }
    assert_eq!(receiver.requests().len(), 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn redirect_fails_and_gone_pauses_until_somebody_resumes() {
    let (web, receiver) = (TestApp::start(&[ALLOW_LOOPBACK]).await, Receiver::start(307).await);
    let admin = Caller::anonymous(&web.origin);
    let (webhook, _) = receiver.subscribe(&admin, &["video.deleted"]).await;
    let delete_video = async || {
        let id = web.video().create().await;
        assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/videos/{id}")).await, 204);
        id
    };
    let redirected = send_test(&admin, &webhook).await;
    assert_eq!(
        json!([redirected["delivered"], redirected["status"], receiver.requests().len()]),
        json!([false, 307, 1])
    );

    receiver.answer_with(410);
    delete_video().await;
    receiver.wait_for(2).await;
    let shown = drained(&admin, &webhook).await;
    assert_eq!(
        json!([shown["paused"], shown["pause_reason"], shown["deliveries"][0]["status"]]),
        json!([true, "gone", 410])
    );

    receiver.answer_with(200);
    delete_video().await;
    assert!(admin.send(Method::PATCH, &webhook, json!({"paused": false}), 200).await["pause_reason"].is_null());
    let id = delete_video().await;
    assert_eq!(receiver.wait_for(3).await[2].event()["data"]["video_id"], id);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhooks_have_limits_and_show_their_secret_once() {
    let (web, receiver) = (TestApp::start(&[ALLOW_LOOPBACK]).await, Receiver::start(204).await);
    let (admin, url, events) = (Caller::anonymous(&web.origin), receiver.url(), ["video.ready"]);
    let urls =
        [url.replace("http", "ftp"), url.replace("//", "//me:word@"), url.clone() + &"k".repeat(2000), "hook".into()];
    let invalid = [json!({"url": url, "events": []}), json!({"url": url, "events": ["video.read"]})];
    for new in urls.map(|url| json!({"url": url, "events": events})).into_iter().chain(invalid) {
        admin.send(Method::POST, WEBHOOKS, new, 422).await;
    }
    let (webhook, secret) = receiver.subscribe(&admin, &events).await;
    for _ in 1..20 {
        receiver.subscribe(&admin, &events).await;
    }
    admin.send(Method::POST, WEBHOOKS, json!({"url": url, "events": events}), 409).await;
    for _ in 0..21 {
        send_test(&admin, &webhook).await;
    }
    assert_eq!(admin.json(&webhook).await["deliveries"].as_array().unwrap().len(), 20);
    for path in [WEBHOOKS, &webhook, "/api/v1/admin/metadata?people=true", "/api/v1/activity"] {
        let (status, body) = admin.get(path).await;
        assert!(status == 200 && !String::from_utf8_lossy(&body).contains(&secret), "{path}");
    }
    assert!(!service_log().contains(&secret));

    assert_eq!(admin.status(Method::DELETE, &webhook).await, 204);
    assert_eq!(admin.status(Method::GET, &webhook).await, 404);
    let change = &admin.json("/api/v1/activity").await["items"][0];
    assert_eq!(json!([change["event"], change["detail"]]), json!(["webhook-deleted", "127.0.0.1"]));
}
