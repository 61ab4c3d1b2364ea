//! Uploads videos as multipart forms.

use http::Method;
use jiff::Timestamp;
use reqwest::multipart::{Form, Part};
use serde_json::json;

use super::{ClientError, WebClient, web_client::ANSWER_TIMEOUT};
use crate::{
    CollectionId, ProblemType,
    rest::video::{Video, Visibility, route},
};

/// The fields of a new video. The server chooses those that are absent.
#[derive(Debug, Clone, Default)]
pub struct UploadDetails {
    /// The title. The default is the name of the file.
    pub title: Option<String>,
    /// The description.
    pub description: Option<String>,
    /// The audience. The default is that of the site, or `private` in a collection.
    pub visibility: Option<Visibility>,
    /// The home.
    pub collection: Option<CollectionId>,
    /// The tags.
    pub tags: Vec<String>,
    /// The time of the recording. The default comes from the file or its name.
    pub recorded_at: Option<Timestamp>,
    /// The time until which the video is kept from its audience.
    pub available_from: Option<Timestamp>,
    /// The time at which the access of its audience ends.
    pub available_until: Option<Timestamp>,
    /// True if its encoding gives way to other uploads.
    pub is_bulk: bool,
}

impl WebClient {
    /// Uploads a video with only a title and an audience.
    pub async fn upload(
        &self,
        title: Option<&str>,
        visibility: Option<Visibility>,
        file: Part,
    ) -> Result<Video, ClientError> {
        let details = UploadDetails { title: title.map(str::to_owned), visibility, ..UploadDetails::default() };
        self.upload_with(&details, file).await
    }

    /// Uploads a video.
    pub async fn upload_with(&self, details: &UploadDetails, file: Part) -> Result<Video, ClientError> {
        // Older servers would refuse an unknown field of the form.
        let query = if details.is_bulk { "?bulk=true" } else { "" };
        let url = format!("{}{}{query}", self.origin, route::VIDEOS);
        let tags = (!details.tags.is_empty()).then(|| json!(details.tags).to_string());
        let mut form = Form::new();
        for (name, value) in [
            ("title", json!(details.title)),
            ("description", json!(details.description)),
            ("visibility", json!(details.visibility)),
            ("collection", json!(details.collection)),
            ("tags", json!(tags)),
            ("recorded_at", json!(details.recorded_at)),
            ("available_from", json!(details.available_from)),
            ("available_until", json!(details.available_until)),
        ] {
            if let Some(text) = value.as_str() {
                form = form.text(name, text.to_owned());
            }
        }
        // There is no total time limit, because a large file can take hours. The server drops a sender that stops
        // sending.
        let request = self.caller.request(Method::POST, &url).multipart(form.part("file", file));
        self.caller.json(&url, request).await
    }

    /// Returns the error with which the server would refuse any upload now, such as a full queue. During a large
    /// upload, this error can get lost, because the server closes the connection.
    pub async fn check_upload(&self) -> Result<(), ClientError> {
        let url = format!("{}{}", self.origin, route::VIDEOS);
        let without_file = Form::new().text("description", "");
        let request = self.caller.request(Method::POST, &url).timeout(ANSWER_TIMEOUT).multipart(without_file);
        match self.caller.send(&url, request).await {
            Err(error) if error.problem_type() != Some(ProblemType::BadRequest) => Err(error),
            _ => Ok(()),
        }
    }
}
