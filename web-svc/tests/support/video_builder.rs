//! Ready videos without a run of ffmpeg: copies of the records and blobs that the real pipeline has made once.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use triton_api::VideoId;
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;
use triton_testkit::clips;

use super::{callers::Caller, templates, test_app::TestApp};
use crate::READY_DEADLINE;

/// Stands for the id of the video in a template.
const ID: &str = "<video id>";

#[must_use]
pub(crate) struct VideoBuilder<'a> {
    app: &'a TestApp,
    owner: Option<&'a Caller>,
    seconds: u32,
    fields: Vec<(&'static str, Value)>,
}

impl TestApp {
    /// A public video of one second without an owner. Its original is the `clips::clip` of 160x90, as `clip.mp4`.
    pub(crate) fn video(&self) -> VideoBuilder<'_> {
        VideoBuilder { app: self, owner: None, seconds: 1, fields: vec![("created_at", json!(self.now()))] }
    }
}

impl<'a> VideoBuilder<'a> {
    pub(crate) fn of(self, owner: &'a Caller) -> Self {
        Self { owner: Some(owner), ..self }
    }

    pub(crate) fn seconds(self, seconds: u32) -> Self {
        Self { seconds, ..self }
    }

    pub(crate) fn title(self, title: &str) -> Self {
        self.with("title", title)
    }

    pub(crate) fn visibility(self, visibility: &str) -> Self {
        self.with("visibility", visibility)
    }

    /// Lets it wait until its maker releases it.
    pub(crate) fn draft(mut self) -> Self {
        self.fields.push(("is_released", false.into()));
        self
    }

    /// Makes it a video that a release before 0.7.0 has published by default.
    pub(crate) fn unchosen(mut self) -> Self {
        self.fields.push(("is_audience_chosen", false.into()));
        self
    }

    /// Makes it a private video whose home is this collection.
    pub(crate) fn within(self, collection: &str) -> Self {
        self.visibility("private").with("collection", collection)
    }

    /// Stores the video, and returns its id.
    pub(crate) async fn create(mut self) -> String {
        if let Some(owner) = self.owner {
            self.fields.push(("access", json!({"owner": owner.json("/api/v1/session").await["user"]["id"]})));
        }
        let id = VideoId::generate();
        let seconds = self.seconds;
        let text = templates::cached(&format!("ready-video-{seconds}.json"), || encode_template(seconds)).await;
        let text = text.replace(ID, &id.to_string());
        let template: Template = serde_json::from_str(&text).unwrap();
        let blobs =
            template.blobs.iter().map(|(key, content)| (key.parse().unwrap(), STANDARD.decode(content).unwrap()));
        self.app.put_blobs(blobs.collect()).await;
        let mut change = Change::new();
        for (key, mut record) in template.records {
            let key = RecordKey::from_stored(key);
            if key == *RecordKey::video(id) {
                self.fields.drain(..).for_each(|(name, value)| record[name] = value);
            }
            change = change.put_imported(key, Expect::Absent, &record).unwrap();
        }
        self.app.running().journal().commit(change).await.unwrap();
        id.to_string()
    }

    fn with(mut self, field: &'static str, value: &str) -> Self {
        self.fields.push((field, value.into()));
        self
    }
}

#[derive(Default, Serialize, Deserialize)]
struct Template {
    records: Vec<(String, Value)>,
    /// The contents are in Base64.
    blobs: Vec<(String, String)>,
}

async fn encode_template(seconds: u32) -> String {
    let (app, dir) = (TestApp::start(&[]).await, tempfile::tempdir().unwrap());
    let id = app.upload(&clips::clip(dir.path(), "clip.mp4", seconds, "160x90")).await.id;
    app.ready(id, READY_DEADLINE).await;
    let mut template = Template::default();
    for prefix in ["plan/", "track/", "video/"] {
        let records = app.running().store().list::<Value>(prefix, 100).await.unwrap();
        assert!(!records.is_empty(), "a ready video has no record {prefix}");
        template.records.extend(records.into_iter().map(|(key, stored)| (key.to_string(), stored.value)));
    }
    template.blobs.extend(app.blobs().await.iter().map(|(key, content)| (key.to_string(), STANDARD.encode(content))));
    serde_json::to_string(&template).unwrap().replace(&id.to_string(), ID)
}
