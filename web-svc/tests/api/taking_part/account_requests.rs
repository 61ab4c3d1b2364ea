//! A request for an account costs little, tells nothing, and becomes an invitation.

use futures_util::future::join_all;
use reqwest::{Client, Method};
use serde_json::{Value, json};

use super::{count_records, exported, remove, school_with, set, user_path};
use crate::{
    api::collections::{School, notices::unread, token},
    support::callers::PASSWORD,
};

const SETTING: &str = "allow_account_requests";
const REQUESTS: &str = "/api/v1/account-requests";

/// Sends a request from the loopback address with this number. Returns the status and the body.
async fn ask(school: &School, client: u8, email: &str) -> (u16, String) {
    let client =
        Client::builder().no_proxy().local_address(std::net::IpAddr::from([127, 0, 1, client])).build().unwrap();
    let new = json!({"name": "Nora", "email": email, "message": "I repair radios."});
    let answer = client.post(format!("{}{REQUESTS}", school.web.origin)).json(&new).send().await.unwrap();
    (answer.status().as_u16(), answer.text().await.unwrap())
}

async fn first_path(school: &School) -> String {
    format!("{REQUESTS}/{}", school.people.admin.json(REQUESTS).await["items"][0]["id"].as_str().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn approved_request_becomes_the_invitation_of_a_viewer() {
    let (school, _) = school_with(SETTING).await;
    let admin = &school.people.admin;
    assert_eq!(ask(&school, 1, "nora@example.org").await.0, 202);
    assert_eq!(unread(admin).await, ["One visitor asks for an account"]);
    let approval = format!("{}/approval", first_path(&school).await);
    let invitation = admin.send(Method::POST, &approval, Value::Null, 201).await;
    admin.send(Method::POST, &approval, Value::Null, 404).await;
    assert!(unread(admin).await.is_empty());
    let listed = admin.json("/api/v1/invitations").await["items"][0].take();
    assert_eq!(listed["requester"], json!({"name": "Nora", "email": "nora@example.org"}));

    let path = format!("/api/v1/invitations/{}", token(&invitation));
    assert_eq!(school.people.anonymous.json(&path).await["requested_name"], "Nora");
    let session =
        school.people.anonymous.send(Method::POST, &path, json!({"name": "nora", "password": PASSWORD}), 201).await;
    assert_eq!((&session["user"]["role"], &session["user"]["groups"]), (&json!("viewer"), &json!([])));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn declined_request_leaves_nothing_and_none_is_taken_without_the_setting() {
    let (school, _) = school_with(SETTING).await;
    assert_eq!(ask(&school, 1, "not an address").await.0, 422);
    ask(&school, 1, "nora@example.org").await;
    assert_eq!(school.people.admin.status(Method::DELETE, &first_path(&school).await).await, 204);
    set(&school, SETTING, false).await;
    assert_eq!(ask(&school, 1, "nora@example.org").await.0, 403);
    assert_eq!([count_records(&school, "account-request/").await, count_records(&school, "invitation/").await], [0, 0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answer_is_the_same_for_a_known_address_whose_request_goes_with_its_person() {
    let (school, _) = school_with(SETTING).await;
    let viewer = &school.people.viewer;
    school.people.admin.send(Method::PATCH, &user_path(viewer).await, json!({"email": "vera@example.org"}), 200).await;
    for email in ["new@example.org", "Vera@example.org", "new@example.org"] {
        assert_eq!(ask(&school, 1, email).await, (202, String::new()), "{email}");
    }
    assert_eq!(exported(viewer, "account-request.json").await[0]["message"], "I repair radios.");
    remove(&school, viewer).await;
    assert_eq!(count_records(&school, "account-request/").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn flood_stops_at_the_limits_of_a_client_of_an_hour_and_of_the_list() {
    let (school, _) = school_with(SETTING).await;
    let notices = count_records(&school, "notice/").await;
    let mut statuses = Vec::new();
    for number in 0..6 {
        statuses.push(ask(&school, 1, &format!("one{number}@example.org")).await.0);
    }
    assert_eq!(statuses, [202, 202, 202, 202, 202, 429]);
    assert_eq!(count_records(&school, "notice/").await, notices + 1);
    for (hour, expected) in [50, 100, 150, 200, 200].into_iter().enumerate() {
        for client in 2..60 {
            ask(&school, client, &format!("{hour}.{client}@example.org")).await;
        }
        assert_eq!(count_records(&school, "account-request/").await, expected);
        school.web.pass_hours(1);
    }
    assert_eq!(unread(&school.people.admin).await, ["200 visitors ask for an account"]);
    assert_eq!(count_records(&school, "outbox/").await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn patient_client_cannot_fill_the_list() {
    let (school, _) = school_with(SETTING).await;
    for number in 0..10 {
        assert_eq!(ask(&school, 1, &format!("{number}@example.org")).await.0, 202);
        school.web.pass_hours(1);
    }
    assert_eq!(ask(&school, 1, "more@example.org").await.0, 409);
    assert_eq!(ask(&school, 2, "other@example.org").await.0, 202);
    assert_eq!(school.people.admin.status(Method::DELETE, &first_path(&school).await).await, 204);
    assert_eq!(ask(&school, 1, "more@example.org").await.0, 202);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_names_the_account_with_its_address_whose_removal_ends_the_invitation() {
    let (school, _) = school_with(SETTING).await;
    let (admin, viewer) = (&school.people.admin, &school.people.viewer);
    admin.send(Method::PATCH, &user_path(viewer).await, json!({"email": "vera@Example.org"}), 200).await;
    ask(&school, 1, "Vera@example.org").await;
    ask(&school, 1, "nora@example.org").await;
    let listed = admin.json(REQUESTS).await["items"].take();
    assert_eq!([&listed[0]["existing_account"], &listed[1]["existing_account"]], [&json!("viewer"), &Value::Null]);
    for _ in 0..2 {
        admin.send(Method::POST, &format!("{}/approval", first_path(&school).await), Value::Null, 201).await;
    }
    remove(&school, viewer).await;
    assert_eq!(count_records(&school, "invitation/").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn simultaneous_requests_cause_one_notice() {
    let (school, _) = school_with(SETTING).await;
    let notices = count_records(&school, "notice/").await;
    join_all((1..20).map(async |client| ask(&school, client, &format!("{client}@example.org")).await)).await;
    assert_eq!(count_records(&school, "account-request/").await, 19);
    assert_eq!(count_records(&school, "notice/").await, notices + 1);
}
