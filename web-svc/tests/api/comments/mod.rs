//! Comments: who reads them, what managers do with them, and when they end.

mod audiences;
mod ends;
mod feedback;
mod polls;
mod threads;

use reqwest::Method;
use serde_json::{Value, json};

use crate::{
    NO_ENCODING,
    api::collections::{School, VIDEOS, collection},
    support::{callers::Caller, test_app::TestApp},
};

/// A school whose course allows comments, and the path of its one video.
async fn lesson() -> (School, String) {
    let school = School::at(TestApp::start(NO_ENCODING).await).await;
    allow(&school.people.owner, &collection(&school.course, "")).await;
    let video = format!("{VIDEOS}/{}", school.lecture("Mitosis").await);
    (school, video)
}

async fn allow(manager: &Caller, path: &str) {
    assert_eq!(manager.send(Method::PATCH, path, json!({"allow_comments": true}), 200).await["allow_comments"], true);
}

/// Returns the id of the new comment, or an empty text after a refusal.
async fn write(author: &Caller, video: &str, comment: Value, status: u16) -> String {
    let answer = author.send(Method::POST, &format!("{video}/comments"), comment, status).await;
    answer["id"].as_str().unwrap_or_default().to_owned()
}

/// The texts of the first page, each thread followed by its replies.
async fn read(reader: &Caller, video: &str, query: &str) -> Vec<String> {
    let path = format!("{video}/comments?{query}");
    let page = reader.json(&path).await;
    let polled = reader.request(Method::GET, &path).header("if-none-match", "\"former\"").send().await.unwrap();
    assert_eq!(polled.json::<Value>().await.unwrap(), page, "those who follow the discussion get the same page");
    let threads = page["items"].as_array().unwrap().iter();
    let comments = threads.flat_map(|thread| std::iter::once(thread).chain(thread["replies"].as_array().unwrap()));
    comments.map(|comment| comment["text"].as_str().unwrap().to_owned()).collect()
}

async fn questions(manager: &Caller) -> Vec<String> {
    let page = manager.json("/api/v1/questions").await;
    page["items"].as_array().unwrap().iter().map(|item| item["comment"]["text"].as_str().unwrap().to_owned()).collect()
}

/// The kinds of a person's notices about comments.
async fn notices(person: &Caller) -> Vec<String> {
    let page = person.json("/api/v1/notifications").await;
    let about_comments = page["items"].as_array().unwrap().iter().filter(|notice| notice["comment_id"].is_string());
    about_comments.map(|notice| notice["kind"].as_str().unwrap().to_owned()).collect()
}
