//! The ranked search: `match=best`.

mod dates;
mod hidden_videos;
mod parameters;
mod ranking;
mod spellings;

use std::collections::HashMap;

use reqwest::Method;
use serde_json::Value;
use triton_testkit::eventually;

use crate::{
    NO_ENCODING, SETTLE_DEADLINE,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

/// An installation with public videos. Only the test knows their names, so no question matches one.
struct Library {
    web: TestApp,
    people: People,
    ids: HashMap<&'static str, String>,
}

impl Library {
    /// Each video has a name, a language, and a text for [`Self::say`].
    async fn of(videos: &[(&'static str, &str, &str)]) -> Self {
        let web = TestApp::start(NO_ENCODING).await;
        let mut library = Self { people: People::of(&web).await, web, ids: HashMap::new() };
        for &(name, language, text) in videos {
            library.add(name, "public").await;
            library.say(name, language, text).await;
        }
        library
    }

    async fn add(&mut self, name: &'static str, visibility: &str) {
        let id = self.web.video().of(&self.people.owner).visibility(visibility).create().await;
        self.ids.insert(name, id);
    }

    fn path(&self, name: &str, rest: &str) -> String {
        format!("/api/v1/videos/{}{rest}", self.ids[name])
    }

    /// Uploads one caption per second. `|` separates them, and `~` puts nine others between two, which ends a passage.
    async fn say(&self, name: &str, language: &str, text: &str) {
        let text = text.replace('~', &format!("|{}", "Hm.|".repeat(9)));
        let cues = text.split('|').enumerate().map(|(second, line)| {
            let time = format!("{:02}:{:02}:{:02}", second / 3600, second / 60 % 60, second % 60);
            format!("{time}.000 --> {time}.900\n{line}\n")
        });
        let webvtt = format!("WEBVTT\n\n{}", cues.collect::<Vec<_>>().join("\n"));
        let put = self.people.owner.request(Method::PUT, &self.path(name, &format!("/captions/{language}")));
        put.body(webvtt).send().await.unwrap().error_for_status().unwrap();
    }

    async fn edit(&self, name: &str, patch: Value) {
        self.people.owner.send(Method::PATCH, &self.path(name, ""), patch, 200).await;
    }

    /// Waits until all texts are indexed. The metric is up to date as soon as the search finds the latest caption.
    async fn indexed(&mut self) {
        self.add("latest", "private").await;
        self.say("latest", "en", "Hm.").await;
        let path = format!("/api/v1/search?q=hm&video={}", self.ids["latest"]);
        let (owner, web) = (&self.people.owner, &self.web);
        eventually(SETTLE_DEADLINE, || async {
            owner.json(&path).await["items"][0].is_object()
                && web.text("/metrics").await.contains("\ntriton_captions_unindexed 0")
        })
        .await;
    }

    /// Expects the names of all videos that a guest finds, in order. `name@3` also expects the best moment at second 3,
    /// and a final `..` allows further videos.
    async fn check(&self, cases: &[(&str, &str)]) {
        let mut wrong = Vec::new();
        for (question, expected) in cases {
            let page = ask(&self.people.anonymous, question).await;
            let described = items(&page).iter().map(|found| {
                let name = self.ids.iter().find(|(_, id)| found["video"]["id"] == id.as_str()).unwrap().0;
                match found["sentences"][0]["start_ms"].as_u64() {
                    Some(ms) if expected.contains(&format!("{name}@")) => format!("{name}@{}", ms / 1000),
                    _ => (*name).to_owned(),
                }
            });
            let found = described.collect::<Vec<_>>().join(" ");
            let first = expected.strip_suffix("..");
            if !first.map_or(found == *expected, |first| format!("{found} ").starts_with(first)) {
                wrong.push(format!("`{question}` finds `{found}` instead of `{expected}`"));
            }
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }
}

/// Further parameters may follow the question.
async fn ask(caller: &Caller, question: &str) -> Value {
    caller.json(&format!("/api/v1/search?match=best&q={question}")).await
}

fn items(page: &Value) -> &[Value] {
    page["items"].as_array().unwrap()
}
