//! TLS, failures of the mail server, and crashes.

use std::collections::HashSet;

use reqwest::Method;
use serde_json::json;
use triton_testkit::{EtcdCertificates, WebService, eventually};

use super::{FROM, MailServer, address, first_admin, invite, until_outbox_is_empty};
use crate::{SETTLE_DEADLINE, support::callers::Caller, system::several_services::installation::Installation};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_travels_only_over_trusted_tls_and_the_test_explains_each_failure() {
    let files = EtcdCertificates::create();
    let tls = [files.file("127.0.0.1.crt").into(), files.file("127.0.0.1.key").into(), "right one".into()];
    let (plain, secure) = (MailServer::start(&[]).await, MailServer::start(&tls).await);
    let password_file = files.file("password");
    for (scheme, port, authority, password, problem) in [
        ("smtp", plain.port, "ca.crt", "right one\n", "no-tls"),
        ("smtps", plain.port, "ca.crt", "right one\n", "tls"),
        ("smtp", secure.port, "none", "right one\n", "tls"),
        ("smtp", secure.port, "ca.crt", "wrong one\n", "sign-in"),
        ("smtp", secure.port, "ca.crt", "turned off\n", "needs-oauth"),
        ("smtp", secure.port, "ca.crt", "\u{feff}right one\r\n", "no-public-url"),
    ] {
        let is_after_sign_in = ["needs-oauth", "no-public-url"].contains(&problem);
        assert_eq!(secure.process.log().contains("got a password"), is_after_sign_in);
        std::fs::write(&password_file, password).unwrap();
        let url = format!("--smtp-url={scheme}://tube%40school@127.0.0.1:{port}");
        let arguments = [&url, FROM, "--smtp-password-file", password_file.to_str().unwrap(), "--transcode-slots=0"];
        let web =
            WebService::start_with(&arguments, |program| program.env("SSL_CERT_FILE", files.file(authority))).await;
        let test = json!({"to": address("ida")});
        let result = Caller::anonymous(&web.origin).send(Method::POST, "/api/v1/mail/test", test, 200).await;
        assert_eq!(result["problem"], problem, "{result}");
    }
    assert!(!plain.process.log().contains("got a password"));
    assert_eq!((plain.mails().len(), secure.mails().len()), (0, 1));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deferred_mail_is_repeated_and_refused_mail_is_not() {
    let mut server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    invite(&admin, "unknown").await;
    invite(&admin, "busy").await;
    server.mail("busy", 1).await;
    until_outbox_is_empty(&web).await;
    assert_eq!(server.process.log().matches("refused").count(), 1);

    let test = async |name| admin.send(Method::POST, "/api/v1/mail/test", json!({"to": address(name)}), 200).await;
    assert_eq!(test("ida").await["sent"], true);
    let refused = test("unknown").await;
    assert!(refused["problem"] == "refused" && refused["cause"].to_string().contains("No such user"), "{refused}");
    server.process.kill();
    assert_eq!(test("ida").await["problem"], "unreachable");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_web_services_send_no_doubles_and_lose_nothing_in_a_crash() {
    let mut server = MailServer::start(&[]).await;
    let mut site = Installation::start(1, &server.arguments().each_ref().map(String::as_str)).await;
    let (leader, other) = site.leader().await;
    let admin = first_admin(&site.webs[leader].origin, || site.webs[leader].process.log()).await;
    let admins = [admin.at(&site.webs[other].origin), admin];
    eventually(SETTLE_DEADLINE, async || admins[0].status(Method::GET, "/api/v1/users").await == 200).await;
    for number in 0..20 {
        invite(&admins[number % 2], &format!("early{number}")).await;
    }
    eventually(SETTLE_DEADLINE, async || server.mails().len() >= 20).await;
    let delivered = r#"triton_deliveries_total{kind="mail",outcome="delivered"} 20"#;
    eventually(SETTLE_DEADLINE, async || site.webs[leader].text("/metrics").await.contains(delivered)).await;

    server.process.kill();
    for number in 0..6 {
        invite(&admins[number % 2], &format!("late{number}")).await;
    }
    eventually(SETTLE_DEADLINE, async || site.webs[leader].process.log().contains("has not taken a mail")).await;
    site.webs[leader].process.kill();
    server.process.restart();
    for number in 0..6 {
        server.mail(&format!("late{number}"), 1).await;
    }
    let mails = server.mails();
    let ids: HashSet<String> = mails.iter().map(|mail| mail["headers"]["message-id"].to_string()).collect();
    assert_eq!((mails.len(), ids.len()), (26, 26));
}
