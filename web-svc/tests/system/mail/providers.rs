//! The limits and the sign-ins of mail providers.

use std::{collections::HashMap, fs, time::Duration};

use axum::{Json, Router, body::Bytes, routing::post};
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use triton_records::RecordKey;
use triton_testkit::{EtcdCertificates, WebService, eventually};

use super::{FROM, MailServer, address, invite, until_outbox_is_empty};
use crate::{SETTLE_DEADLINE, support::callers::Caller, system::mock_site::MockSite};

async fn pause(admin: &Caller) -> Option<Value> {
    let health = admin.json("/api/v1/admin/health").await;
    health["findings"].as_array().unwrap().iter().find(|finding| finding["code"] == "mail-paused").cloned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn daily_limit_pauses_the_queue_and_loses_no_mail() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let trouble = server.dir.path().join("mails.trouble");
    let count = |text| server.process.log().matches(text).count();
    fs::write(&trouble, "550 5.4.5 Daily user sending limit exceeded").unwrap();
    for number in 0..25 {
        invite(&admin, &format!("pupil{number}")).await;
    }
    eventually(SETTLE_DEADLINE, async || pause(&admin).await.is_some()).await;
    let finding = pause(&admin).await.unwrap();
    assert_eq!(finding["text"], "25 mails cannot be sent yet.");
    assert!(finding["severity"] == "warning" && finding["advice"].to_string().contains("Daily user"), "{finding}");

    // Without the pause, the next attempt would follow after two seconds.
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert_eq!(count("told of the trouble"), 1);
    fs::remove_file(&trouble).unwrap();
    web.pass(Duration::from_hours(25)).await;
    until_outbox_is_empty(&web).await;
    assert_eq!(server.mails().len(), 25);
    // The server takes ten mails in one connection.
    assert_eq!(count("first mail of a connection"), 1 + 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn successful_test_mail_ends_the_pause() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let trouble = server.dir.path().join("mails.trouble");
    let test = async || admin.send(Method::POST, "/api/v1/mail/test", json!({"to": address("ida")}), 200).await;
    fs::write(&trouble, "554 5.2.2 mailbox full").unwrap();
    invite(&admin, "ben").await;
    // The third pause is longer than this test waits.
    eventually(SETTLE_DEADLINE, async || {
        web.pass(Duration::from_secs(10)).await;
        let stored = web.running().store().get::<Value>(&RecordKey::mail_trouble()).await.unwrap();
        stored.is_some_and(|trouble| trouble.value["failures"] == 3)
    })
    .await;
    assert_eq!(test().await["problem"], "limit");
    assert!(pause(&admin).await.is_some());

    fs::remove_file(&trouble).unwrap();
    assert_eq!(test().await["sent"], true);
    assert_eq!(pause(&admin).await, None);
    // The mail has a pause of its own, too.
    web.pass(Duration::from_secs(60)).await;
    until_outbox_is_empty(&web).await;
    assert_eq!(server.mails_to("ben").len(), 1);
}

/// The token endpoint of Microsoft Entra, as its documentation of client credentials describes it.
async fn token(form: Bytes) -> (StatusCode, Json<Value>) {
    let form: HashMap<String, String> = url::form_urlencoded::parse(&form).into_owned().collect();
    assert_eq!(form["grant_type"], "client_credentials");
    assert_eq!(form["scope"], "https://outlook.office365.com/.default");
    if form["client_secret"] != "a+b~c&d" {
        let refusal = json!({"error": "invalid_client", "error_description": "AADSTS7000215: Invalid client secret"});
        return (StatusCode::UNAUTHORIZED, Json(refusal));
    }
    let token = format!("token of {}", form["client_id"]);
    (StatusCode::OK, Json(json!({"token_type": "Bearer", "expires_in": 3599, "access_token": token})))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn application_signs_in_with_a_token() {
    let files = EtcdCertificates::create();
    let tls = [files.file("127.0.0.1.crt").into(), files.file("127.0.0.1.key").into(), "permitted".into()];
    let server = MailServer::start(&tls).await;
    let provider = MockSite::start(&files, Router::new().route("/tenant/oauth2/v2.0/token", post(token))).await;
    let secret_file = files.file("secret");
    for (client, secret, problem, cause) in [
        ("permitted", "expired", "oauth", "AADSTS7000215"),
        ("stranger", "a+b~c&d", "oauth", "5.7.3"),
        ("permitted", "a+b~c&d", "no-public-url", "null"),
    ] {
        fs::write(&secret_file, secret).unwrap();
        let arguments = [
            &format!("--smtp-url=smtp://127.0.0.1:{}", server.port),
            &format!("--smtp-oauth-url={}/tenant/oauth2/v2.0/token", provider.origin),
            &format!("--smtp-oauth-client-id={client}"),
            &format!("--smtp-password-file={}", secret_file.display()),
            FROM,
            "--transcode-slots=0",
        ];
        let web =
            WebService::start_with(&arguments, |program| program.env("SSL_CERT_FILE", files.file("ca.crt"))).await;
        let test = json!({"to": address("ida")});
        let result = Caller::anonymous(&web.origin).send(Method::POST, "/api/v1/mail/test", test, 200).await;
        assert!(result["problem"] == problem && result["cause"].to_string().contains(cause), "{result}");
    }
    assert_eq!(server.mails().len(), 1);
    assert!(!server.process.log().contains("got a password"));
}
