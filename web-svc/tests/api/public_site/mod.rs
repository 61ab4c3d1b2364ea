//! Channels, the front page, and what search engines and feed readers get.

mod channels;
mod earlier_work;
mod following;
mod onwards;
mod outlets;
mod pages;
mod publication;

use reqwest::Method;
use serde_json::{Value, json};

use super::collections::{School, VIDEOS, titles};
use crate::{NO_ENCODING, support::callers::Caller};

const SITE: &str = "/api/v1/site";
const FRONT_PAGE: &str = "/api/v1/site/front-page";

/// A school whose `people.owner` has the channel `@olga`.
async fn school_with_channel() -> School {
    let school = School::start(NO_ENCODING).await;
    save_channel(&school.people.owner, "olga", 200).await;
    school
}

async fn user_path(person: &Caller) -> String {
    format!("/api/v1/users/{}", person.json("/api/v1/session").await["user"]["id"].as_str().unwrap())
}

async fn channel_path(person: &Caller) -> String {
    format!("{}/channel", user_path(person).await)
}

async fn save_channel(person: &Caller, handle: &str, status: u16) -> Value {
    let details = json!({"handle": handle, "name": "Olga Builds", "about": "Chairs and tables", "earlier_work": true});
    person.send(Method::PUT, &channel_path(person).await, details, status).await
}

/// Adds a public video of `people.owner`.
async fn publish(school: &School, title: &str) -> String {
    school.web.video().of(&school.people.owner).title(title).create().await
}

async fn edit_site(school: &School, patch: Value) {
    school.people.admin.send(Method::PATCH, SITE, patch, 200).await;
}

async fn listed(who: &Caller, query: &str) -> Vec<String> {
    titles(&who.json(&format!("{VIDEOS}?{query}")).await).into_iter().map(str::to_owned).collect()
}

/// The status and the text of an answer.
async fn read(who: &Caller, path: &str) -> (u16, String) {
    let (status, body) = who.get(path).await;
    (status.as_u16(), String::from_utf8(body).unwrap())
}
