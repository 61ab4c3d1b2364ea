//! Notices and reminders.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Work, fast_forward};

use super::{MailServer, PUBLIC_URL, add_pupil, token, until_outbox_is_empty};
use crate::support::{callers::Caller, test_app::TestApp};

/// Creates a course that records attendance, after the mailer has noted its starting point.
async fn course(web: &TestApp, admin: &Caller, title: &str) -> String {
    web.round(Work::NoticeMails).await;
    let details = json!({"title": title, "shared_with": {"groups": ["7b"], "users": []}});
    let id = admin.add_collection(details).await;
    admin.send(Method::PATCH, &format!("/api/v1/collections/{id}"), json!({"takes_attendance": true}), 200).await;
    id
}

/// Lets the quiet time after the last notice pass, and queues the mails.
async fn mail_notices(web: &TestApp) {
    web.pass(Duration::from_secs(10)).await;
    web.round(Work::NoticeMails).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_videos_make_one_mail_at_once_or_daily_until_people_unsubscribe() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let (id, mut videos) = (course(&web, &admin, "Biology").await, Vec::new());
    for _ in 0..25 {
        videos.push(web.video().of(&admin).visibility("private").create().await);
    }
    let ida = add_pupil(&admin, "ida", json!({"mail_notices": "at-once"})).await;
    add_pupil(&admin, "tom", json!({"mail_notices": "daily", "language": "de"})).await;
    add_pupil(&admin, "uli", json!({})).await;
    admin.send(Method::PATCH, "/api/v1/videos", json!({"ids": videos, "set": {"collection": id}}), 200).await;
    mail_notices(&web).await;
    let mail = server.mail("ida", 1).await;
    assert_eq!(mail["headers"]["subject"], "25 new videos in “Biology”");
    web.pass_hours(24);
    mail_notices(&web).await;
    assert_eq!(server.mail("tom", 1).await["headers"]["subject"], "25 neue Videos in „Biology“");
    until_outbox_is_empty(&web).await;
    assert_eq!(server.mails().len(), 2);

    let (anybody, link) =
        (Caller::anonymous(&web.origin), format!("/api/v1/unsubscriptions/{}", token(&mail, "unsubscribe")));
    assert_eq!(mail["headers"]["list-unsubscribe"].as_str().unwrap().trim(), format!("<{PUBLIC_URL}{link}>"));
    assert_eq!(mail["headers"]["list-unsubscribe-post"], "List-Unsubscribe=One-Click");
    assert_eq!(anybody.status(Method::GET, &link).await, 200);
    assert_eq!(admin.json(&ida).await["mail_notices"], "at-once");
    let click = anybody.request(Method::POST, &link).body("List-Unsubscribe=One-Click").send().await.unwrap();
    assert_eq!(click.status(), 204);
    let patch = json!({"ids": [ida.rsplit('/').next()], "mail_notices": "daily"});
    assert_eq!(admin.send(Method::PATCH, "/api/v1/users", patch, 200).await["items"][0]["mail_notices"], Value::Null);
    let reminded = admin.send(Method::POST, &format!("/api/v1/collections/{id}/reminders"), json!({}), 200).await;
    assert_eq!(reminded, json!({"people": 3, "mails": 2}));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn waiting_mails_respect_lost_rights_and_keep_titles_as_text() {
    let mut server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    admin.send(Method::PATCH, "/api/v1/site", json!({"name": "Süd, \"<b>\" \\ Schule"}), 200).await;
    let id = course(&web, &admin, "<script>a</script> =?utf-8?q?x?=").await;
    let title = "<img src=x>\r\nBcc: eve@school.example\r\n\r\n.\r\n";
    let video = web.video().of(&admin).title(title).visibility("private").create().await;
    let settings = json!({"mail_notices": "at-once"});
    add_pupil(&admin, "ida", settings.clone()).await;
    let (tom, uli) = (add_pupil(&admin, "tom", settings.clone()).await, add_pupil(&admin, "uli", settings).await);

    server.process.kill();
    admin.send(Method::PATCH, &format!("/api/v1/videos/{video}"), json!({"collection": id}), 200).await;
    let reminders = format!("/api/v1/collections/{id}/reminders");
    admin.send(Method::POST, &reminders, json!({}), 200).await;
    admin.send(Method::POST, &reminders, json!({}), 429).await;
    mail_notices(&web).await;
    assert_eq!(web.running().store().waiting_messages("mail").await.unwrap().0, 6);
    admin.send(Method::PATCH, &tom, json!({"groups": []}), 200).await;
    admin.send(Method::PATCH, &uli, json!({"mail_notices": "never"}), 200).await;
    server.process.restart();
    fast_forward(&[&web], until_outbox_is_empty(&web)).await;

    assert_eq!((server.mails().len(), server.mails_to("ida").len()), (2, 2));
    for mail in server.mails() {
        let (subject, html) = (mail["headers"]["subject"].as_str().unwrap(), mail["html"].as_str().unwrap());
        assert!(
            subject.contains("<script>a</script>") && subject.contains("utf-8?q?x") && !subject.contains('\n'),
            "{subject}"
        );
        assert!(
            ["<script", "<img", "<b>"].iter().all(|tag| !html.contains(tag)) && html.contains("&lt;script"),
            "{html}"
        );
        assert!(mail["headers"]["bcc"].is_null() && !mail["plain"].as_str().unwrap().contains("\nBcc"), "{mail}");
        assert!(mail["headers"]["from"].as_str().unwrap().contains("Süd,"), "{mail}");
    }
    let notices = Caller::anonymous(&web.origin).sign_in("uli").await.json("/api/v1/notifications").await;
    assert!(notices["items"].as_array().unwrap().iter().any(|notice| notice["kind"] == "reminder"), "{notices}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn link_stops_mails_after_a_move_until_the_address_changes() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let (id, ida) = (course(&web, &admin, "Biology").await, add_pupil(&admin, "ida", json!({})).await);
    web.video().of(&admin).within(&id).create().await;
    admin.send(Method::POST, &format!("/api/v1/collections/{id}/reminders"), json!({}), 200).await;
    let token = token(&server.mail("ida", 1).await, "unsubscribe");
    let export = String::from_utf8(admin.get("/api/v1/admin/metadata?people=true").await.1).unwrap();
    assert!(!export.contains(&token[22..54]), "the export has the secret of the link");

    let moved = TestApp::start(&[]).await;
    let (anybody, link) = (Caller::anonymous(&moved.origin), format!("/api/v1/unsubscriptions/{token}"));
    let import = anybody.request(Method::POST, "/api/v1/admin/metadata?without_nodes=true");
    assert_eq!(import.header("content-type", "application/x-ndjson").body(export).send().await.unwrap().status(), 200);
    assert_eq!(anybody.status(Method::POST, &link).await, 204);
    anybody.sign_in("admin").await.send(Method::PATCH, &ida, json!({"email": "ida@home.example"}), 200).await;
    assert_eq!(anybody.status(Method::POST, &link).await, 404);
}
