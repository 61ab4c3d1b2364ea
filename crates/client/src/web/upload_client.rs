//! Uploads videos, as multipart forms or as resumable uploads.

use std::time::Duration;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use http::{Method, StatusCode, header as standard};
use jiff::Timestamp;
use reqwest::{
    Body, RequestBuilder, Response,
    multipart::{Form, Part},
};
use serde_json::json;
use triton_api::{
    CollectionId, Page, ProblemCode, VideoId,
    rest::{
        editing, library,
        upload::{OFFSET_OCTET_STREAM, TUS_VERSION, header, route},
        video::{self, EncodeTime, Video, Visibility},
    },
};

use crate::{ClientError, WebClient, web::web_client::ANSWER_TIMEOUT};

/// Time limit for one chunk. After the last one, the server also checks the file.
const CHUNK_TIMEOUT: Duration = Duration::from_secs(600);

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
    /// The time at which it gets all its qualities.
    pub encode: Option<EncodeTime>,
}

impl UploadDetails {
    fn fields(&self) -> Vec<(&'static str, String)> {
        let tags = (!self.tags.is_empty()).then(|| json!(self.tags).to_string());
        let fields = [
            ("title", json!(self.title)),
            ("description", json!(self.description)),
            ("visibility", json!(self.visibility)),
            ("collection", json!(self.collection)),
            ("tags", json!(tags)),
            ("recorded_at", json!(self.recorded_at)),
            ("available_from", json!(self.available_from)),
            ("available_until", json!(self.available_until)),
        ];
        fields.into_iter().filter_map(|(name, value)| Some((name, value.as_str()?.to_owned()))).collect()
    }
}

/// The purpose of an uploaded file.
#[derive(Debug, Clone, Copy)]
pub enum UploadTarget<'a> {
    /// The file becomes a new video.
    NewVideo(&'a UploadDetails),
    /// The file replaces that of a video as soon as it is processed.
    Replacement {
        /// The video.
        video: VideoId,
        /// True if attendance no longer counts the earlier files.
        watch_again: bool,
    },
}

impl UploadTarget<'_> {
    /// The fields of the form, which are also the metadata of a resumable upload.
    pub fn fields(self) -> Vec<(&'static str, String)> {
        match self {
            Self::NewVideo(details) => details.fields(),
            Self::Replacement { watch_again: true, .. } => vec![("watch_again", "true".to_owned())],
            Self::Replacement { .. } => Vec::new(),
        }
    }

    /// The query of the request, with its `?`. Older servers ignore it, but would refuse an unknown field.
    pub fn query(self) -> String {
        let Self::NewVideo(details) = self else { return String::new() };
        let bulk = details.is_bulk.then(|| "bulk=true".to_owned());
        let pairs: Vec<_> =
            bulk.into_iter().chain(details.encode.map(|time| format!("encode={}", time.name()))).collect();
        if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
    }

    /// The video whose file is replaced.
    pub fn replaces(self) -> Option<VideoId> {
        match self {
            Self::NewVideo(_) => None,
            Self::Replacement { video, .. } => Some(video),
        }
    }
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
        self.upload_form(UploadTarget::NewVideo(&details), file).await
    }

    /// Uploads a file in one request.
    pub async fn upload_form(&self, target: UploadTarget<'_>, file: Part) -> Result<Video, ClientError> {
        // There is no total time limit, because a large file can take hours. The server drops a sender that stops
        // sending.
        let (url, request) = self.form_request(target, "file", file);
        self.caller.json(&url, request).await
    }

    /// Returns the error with which the server would refuse this upload now, such as a full queue or a field that it
    /// does not know. A resumable upload would ignore such a field, and a large form can lose the error.
    pub async fn check_upload(&self, target: UploadTarget<'_>) -> Result<(), ClientError> {
        // A form needs at least one field.
        let (url, request) = self.form_request(target, "description", Part::text(""));
        match self.caller.send(&url, request.timeout(ANSWER_TIMEOUT)).await {
            Err(ClientError::Problem(problem)) if problem.has_code(ProblemCode::MissingFile) => Ok(()),
            answer => answer.map(drop),
        }
    }

    /// Creates a resumable upload. Call [`Self::check_upload`] first.
    pub async fn create_upload(
        &self,
        target: UploadTarget<'_>,
        file_name: &str,
        len_bytes: u64,
    ) -> Result<VideoId, ClientError> {
        let mut fields = target.fields();
        fields.push(("filename", file_name.to_owned()));
        fields.extend(target.replaces().map(|video| ("replaces", video.to_string())));
        let pairs: Vec<_> = fields.iter().map(|(name, text)| format!("{name} {}", STANDARD.encode(text))).collect();
        let url = format!("{}{}{}", self.origin, route::UPLOADS, target.query());
        let request = self
            .tus_request(Method::POST, &url)
            .header(standard::CONTENT_LENGTH, 0)
            .header(header::UPLOAD_LENGTH, len_bytes)
            .header(header::UPLOAD_METADATA, pairs.join(","));
        let response = self.caller.send(&url, request).await?;
        read_header(&response, "location", |address| address.rsplit('/').next()?.parse().ok())
    }

    /// The number of stored bytes, or `None` if the upload no longer exists.
    pub async fn upload_offset(&self, id: VideoId) -> Result<Option<u64>, ClientError> {
        let url = self.upload_url(id);
        match self.caller.send(&url, self.tus_request(Method::HEAD, &url)).await {
            Err(ClientError::Unexpected { status: StatusCode::GONE, .. }) => Ok(None),
            Err(error) if error.is_not_found() => Ok(None),
            response => offset_of(&response?).map(Some),
        }
    }

    /// Appends a chunk, and returns the new offset. An empty chunk at the end waits for the check of the file.
    pub async fn append_upload(
        &self,
        id: VideoId,
        offset: u64,
        chunk: Body,
        len_bytes: usize,
    ) -> Result<u64, ClientError> {
        let url = self.upload_url(id);
        let request = self
            .tus_request(Method::PATCH, &url)
            .timeout(CHUNK_TIMEOUT)
            .header(standard::CONTENT_TYPE, OFFSET_OCTET_STREAM)
            .header(standard::CONTENT_LENGTH, len_bytes)
            .header(header::UPLOAD_OFFSET, offset);
        offset_of(&self.caller.send(&url, request.body(chunk)).await?)
    }

    /// Deletes a resumable upload. If it is complete, this deletes its video permanently.
    pub async fn cancel_upload(&self, id: VideoId) -> Result<(), ClientError> {
        let url = self.upload_url(id);
        match self.caller.send(&url, self.tus_request(Method::DELETE, &url)).await {
            Err(error) if error.is_not_found() => Ok(()),
            answer => answer.map(drop),
        }
    }

    /// The new video of a resumable upload, as a form would return it.
    pub async fn uploaded_video(&self, id: VideoId) -> Result<Video, ClientError> {
        match self.get(&path(route::UPLOAD_VIDEO, id)).await {
            // The server is older than 0.5.0, or has forgotten the upload.
            Err(error) if error.is_not_found() => {}
            answer => return answer,
        }
        let video = self.video(id).await?;
        // This is only a hint, and needs more rights than the upload.
        let duplicates = self.get::<Page<Video>>(&path(library::route::DUPLICATES, id)).await.ok();
        Ok(Video { duplicate_of: duplicates.and_then(|page| Some(page.items.last()?.id)), ..video })
    }

    fn form_request(&self, target: UploadTarget<'_>, last_name: &'static str, last: Part) -> (String, RequestBuilder) {
        let (method, path) = match target.replaces() {
            Some(video) => (Method::PUT, path(editing::route::FILE, video)),
            None => (Method::POST, video::route::VIDEOS.to_owned()),
        };
        let url = format!("{}{path}{}", self.origin, target.query());
        let form = target.fields().into_iter().fold(Form::new(), |form, (name, text)| form.text(name, text));
        let request = self.caller.request(method, &url).multipart(form.part(last_name, last));
        (url, request)
    }

    fn tus_request(&self, method: Method, url: &str) -> RequestBuilder {
        self.caller.request(method, url).timeout(ANSWER_TIMEOUT).header(header::TUS_RESUMABLE, TUS_VERSION)
    }

    fn upload_url(&self, id: VideoId) -> String {
        format!("{}{}", self.origin, path(route::UPLOAD, id))
    }
}

fn path(route: &str, id: VideoId) -> String {
    route.replace("{id}", &id.to_string())
}

fn offset_of(response: &Response) -> Result<u64, ClientError> {
    read_header(response, header::UPLOAD_OFFSET, |offset| offset.parse().ok())
}

fn read_header<T>(response: &Response, name: &str, parse: fn(&str) -> Option<T>) -> Result<T, ClientError> {
    let value = response.headers().get(name).and_then(|value| parse(value.to_str().ok()?));
    value.ok_or_else(|| ClientError::Unexpected { url: response.url().to_string(), status: response.status() })
}
