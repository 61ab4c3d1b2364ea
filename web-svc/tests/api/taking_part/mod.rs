//! Public comments, requests for accounts, likes and reports.

mod account_requests;
mod likes;
mod public_comments;
mod public_names;
mod reports;

use reqwest::Method;
use serde_json::{Value, json};

use super::collections::{School, VIDEOS, unzip};
use crate::{NO_ENCODING, support::callers::Caller};

/// A school with this setting turned on, and the path of a public video that allows comments.
async fn school_with(setting: &str) -> (School, String) {
    let school = School::start(NO_ENCODING).await;
    set(&school, setting, true).await;
    let video = school.web.video().of(&school.people.owner).title("Chair").create().await;
    school.edit(&video, json!({"allow_comments": true})).await;
    (school, format!("{VIDEOS}/{video}"))
}

async fn set(school: &School, setting: &str, is_on: bool) {
    school.people.admin.send(Method::PATCH, "/api/v1/site", json!({setting: is_on}), 200).await;
}

async fn comment(who: &Caller, video: &str, new: Value) -> Value {
    who.send(Method::POST, &format!("{video}/comments"), new, 201).await
}

async fn user_path(person: &Caller) -> String {
    format!("/api/v1/users/{}", person.json("/api/v1/session").await["user"]["id"].as_str().unwrap())
}

/// One file of a person's export, or null.
async fn exported(person: &Caller, name: &str) -> Value {
    let files = unzip(person, &format!("{}/export", user_path(person).await)).await;
    files.iter().find(|file| file.0 == name).map_or_default(|file| serde_json::from_slice(&file.1).unwrap())
}

async fn remove(school: &School, person: &Caller) {
    school.people.admin.send(Method::POST, &format!("{}/removal", user_path(person).await), json!({}), 204).await;
}

async fn count_records(school: &School, prefix: &str) -> usize {
    school.web.running().store().list::<Value>(prefix, 10_000).await.unwrap().len()
}

async fn revision(school: &School) -> u64 {
    school.web.running().store().revision().await.unwrap().get()
}
