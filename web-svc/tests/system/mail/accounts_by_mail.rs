//! Forgotten passwords, own addresses, invitations and imports.

use reqwest::Method;
use serde_json::json;
use triton_records::RecordKey;

use super::{MailServer, add_pupil, address, invite, token, until_outbox_is_empty};
use crate::support::{
    authenticator::Authenticator,
    callers::{Caller, PASSWORD},
};

const RESETS: &str = "/api/v1/password-resets";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn forgotten_password_gives_a_link_for_one_hour_and_reveals_no_account() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let anybody = Caller::anonymous(&web.origin);
    let ida = add_pupil(&admin, "ida", json!({})).await;
    add_pupil(&admin, "gone", json!({"disabled": true})).await;
    let linked = add_pupil(&admin, "linked", json!({})).await;
    web.put_record(RecordKey::provider_identity("a"), json!({"v": 1, "user_id": linked.rsplit('/').next()})).await;
    let of_admin = admin.send(Method::POST, &format!("{ida}/password-link"), json!({}), 201).await;
    for name in ["nobody", "admin", "gone", "linked", "Ida", "ida", "ida", "ida"] {
        let request = anybody.request(Method::POST, RESETS).header("x-forwarded-host", "other.test");
        let answer = request.json(&json!({"name": name})).send().await.unwrap();
        assert_eq!((answer.status().as_u16(), answer.text().await.unwrap()), (202, String::new()), "{name}");
    }
    until_outbox_is_empty(&web).await;
    assert_eq!((server.mails().len(), server.mails_to("ida").len()), (3, 3));
    let link =
        async |number| format!("/api/v1/password-links/{}", token(&server.mail("ida", number).await, "password"));
    let (first, of_admin) = (link(1).await, of_admin["url"].as_str().unwrap().rsplit('/').next().unwrap());
    for path in [&first, &link(3).await, &format!("/api/v1/password-links/{of_admin}")] {
        assert_eq!(anybody.json(path).await["name"], "ida");
    }
    assert_eq!(anybody.status(Method::GET, &format!("{first}0")).await, 404, "the end is signed");

    web.pass_hours(1);
    assert_eq!(anybody.status(Method::GET, &first).await, 404);
    anybody.send(Method::POST, RESETS, json!({"name": "ida"}), 202).await;
    let (last, chosen) = (link(4).await, json!({"password": "a new password"}));
    assert_eq!(anybody.send(Method::POST, &last, chosen.clone(), 200).await["user"]["name"], "ida");
    anybody.send(Method::POST, &last, chosen, 404).await;
    for _ in 1..30 {
        anybody.send(Method::POST, RESETS, json!({"name": "nobody"}), 202).await;
    }
    anybody.send(Method::POST, RESETS, json!({"name": "ida"}), 429).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reset_is_in_the_language_of_the_person_or_else_of_the_request() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    add_pupil(&admin, "ida", json!({})).await;
    add_pupil(&admin, "tom", json!({"language": "es"})).await;
    for name in ["ida", "tom"] {
        let request = Caller::anonymous(&web.origin).request(Method::POST, RESETS).header("accept-language", "fr-CA");
        assert_eq!(request.json(&json!({"name": name})).send().await.unwrap().status(), 202);
    }
    let french = server.mail("ida", 1).await;
    assert!(french["plain"].as_str().unwrap().contains("votre compte «\u{a0}ida\u{a0}»"), "{french}");
    assert!(french["html"].as_str().unwrap().contains(r#"<html lang="fr">"#), "{french}");
    assert_eq!(server.mail("tom", 1).await["headers"]["subject"], "Una nueva contraseña para TritonTube");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn mailbox_does_not_replace_the_second_factor() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let anybody = Caller::anonymous(&web.origin);
    add_pupil(&admin, "ida", json!({})).await;
    let app = Authenticator::set_up(&anybody.sign_in("ida").await).await;
    anybody.send(Method::POST, RESETS, json!({"name": "ida"}), 202).await;
    let link = format!("/api/v1/password-links/{}", token(&server.mail("ida", 1).await, "password"));
    assert!(anybody.send(Method::POST, &link, json!({"password": PASSWORD}), 200).await["user"].is_null());
    app.sign_in(&anybody, "", 401).await;
    app.sign_in(&anybody, &app.code(1), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn own_address_needs_the_password_and_a_confirmation() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let (anybody, path) = (Caller::anonymous(&web.origin), add_pupil(&admin, "ida", json!({})).await);
    let ida = anybody.sign_in("ida").await;
    ida.send(Method::PATCH, &path, json!({"language": "de"}), 200).await;
    ida.send(Method::PATCH, &path, json!({"email": address("new")}), 403).await;
    ida.send(Method::PATCH, &path, json!({"email": "a@b\r\nBcc: c@d", "current_password": PASSWORD}), 422).await;
    for name in ["typo", "new"] {
        let user =
            ida.send(Method::PATCH, &path, json!({"email": address(name), "current_password": PASSWORD}), 200).await;
        assert_eq!([&user["email"], &user["pending_email"]], [&address("ida"), &address(name)]);
        assert_eq!(server.mail(name, 1).await["headers"]["subject"], "Bestätige deine Adresse für TritonTube");
    }
    for (name, status) in [("typo", 404), ("new", 204), ("new", 404)] {
        let link = format!("/api/v1/email-confirmations/{}", token(&server.mail(name, 1).await, "confirm"));
        anybody.send(Method::POST, &link, json!({}), status).await;
    }
    assert_eq!(ida.json(&path).await["email"], address("new"));
    let teacher = admin.add_person("teacher", "creator", &[]).await;
    assert!(!teacher.json("/api/v1/users?q=ida").await.to_string().contains('@'));

    let file = format!("user,E-Mail\nteacher,{}", address("namesake"));
    assert_eq!(admin.request(Method::POST, "/api/v1/user-imports").body(file).send().await.unwrap().status(), 200);
    assert!(teacher.json("/api/v1/session").await["user"]["email"].is_null());
    let helped = admin.send(Method::PATCH, &path, json!({"password": "another long password"}), 200).await;
    assert!(helped["email"].is_null(), "a thief may have chosen the address");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_mails_a_link_to_a_pupil_with_further_groups() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let pupil = add_pupil(&admin, "ida", json!({"groups": ["chess", "counselling"]})).await;
    let leader = admin.add_person("lena", "creator", &[]).await;
    admin.send(Method::PUT, "/api/v1/groups/leaders?name=chess", json!({"users": ["lena"]}), 200).await;
    leader.send(Method::POST, &format!("{pupil}/password-link"), json!({}), 403).await;
    leader.send(Method::POST, &format!("{pupil}/password-link/mail"), json!({}), 202).await;
    let link = format!("/api/v1/password-links/{}", token(&server.mail("ida", 1).await, "password"));
    Caller::anonymous(&web.origin).send(Method::POST, &link, json!({"password": PASSWORD}), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invitations_and_imports_mail_their_links() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let anybody = Caller::anonymous(&web.origin);
    admin.send(Method::POST, "/api/v1/invitations", json!({"email": address("ida")}), 201).await;
    let link = format!("/api/v1/invitations/{}", token(&server.mail("ida", 1).await, "invite"));
    let ida = anybody.send(Method::POST, &link, json!({"name": "ida", "password": PASSWORD}), 201).await;
    assert_eq!(ida["user"]["email"], address("ida"));

    let file = format!("user,E-Mail\nida,{}\ntom,{}\nuli,none", address("other"), address("tom"));
    let import = admin.request(Method::POST, "/api/v1/user-imports?send_links=true").body(file).send().await.unwrap();
    assert_eq!(import.status(), 200);
    let link = format!("/api/v1/password-links/{}", token(&server.mail("tom", 1).await, "password"));
    assert_eq!(anybody.json(&link).await["name"], "tom");

    let path = format!("/api/v1/users/{}/password-link", ida["user"]["id"].as_str().unwrap());
    admin.send(Method::POST, &format!("{path}/mail"), json!({}), 409).await;
    let link = admin.send(Method::POST, &path, json!({}), 201).await;
    admin.send(Method::POST, &format!("{path}/mail"), json!({}), 202).await;
    assert!(link["url"].as_str().unwrap().ends_with(&token(&server.mail("ida", 2).await, "password")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visitor_who_asks_for_an_account_gets_a_mail_only_after_the_approval() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    let requests = "/api/v1/account-requests";
    admin.send(Method::PATCH, "/api/v1/site", json!({"allow_account_requests": true}), 200).await;
    let visitor = Caller::anonymous(&web.origin);
    visitor.send(Method::POST, requests, json!({"name": "Nora", "email": address("nora")}), 202).await;
    until_outbox_is_empty(&web).await;
    assert!(server.mails_to("nora").is_empty());

    let id = admin.json(requests).await["items"][0]["id"].take();
    admin.send(Method::POST, &format!("{requests}/{}/approval", id.as_str().unwrap()), json!({}), 201).await;
    let invitation = format!("/api/v1/invitations/{}", token(&server.mail("nora", 1).await, "invite"));
    assert_eq!(visitor.json(&invitation).await["role"], "viewer");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invitation_tells_if_its_mail_has_gone_out() {
    let server = MailServer::start(&[]).await;
    let (web, admin) = server.with_app().await;
    invite(&admin, "nora").await;
    invite(&admin, "unknown").await;
    until_outbox_is_empty(&web).await;
    let listed = admin.json("/api/v1/invitations").await["items"].take();
    for (name, state) in [("nora", "sent"), ("unknown", "failed")] {
        let invitation = listed.as_array().unwrap().iter().find(|invitation| invitation["email"] == address(name));
        assert_eq!(invitation.unwrap()["mail_state"], state, "{name}");
    }
}
