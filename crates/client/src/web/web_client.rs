//! A typed client of the web service. The other files of this folder add the calls for uploads, collections, accounts,
//! backups, storage nodes and jobs.

use std::time::Duration;

use bytes::Bytes;
use futures_util::{Stream, TryStreamExt};
use http::{
    Method,
    header::{self, ETAG, IF_MATCH},
};
use serde::{Serialize, de::DeserializeOwned};
use triton_api::{
    BlobHash, Language, Page, VideoId,
    metadata::{self, ImportQuery, MetadataImport},
    rest::{
        caption::{self, Caption, CaptionQuery},
        share::{self, NewShareLink, ShareLink},
        site::{self, NextSteps, Site},
        slides::{self, Slides},
        storage::HASH_HEADER,
        transcription::{self, NewTranscription, Transcription},
        video::{self, PosterTime, Video, VideoPatch, VideoQuery},
        viewing::{self, FoundVideo, SearchQuery},
    },
};

use crate::{Caller, ClientError, VideoEvents};

/// Time limit for responses that may depend on requests to every node.
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);
/// The server waits five minutes for a picture, and needs up to 45 seconds for it.
const PICTURE_TIMEOUT: Duration = Duration::from_secs(345);
/// Time limit for a retry, because the server may have to read the whole file again.
const CHECK_TIMEOUT: Duration = Duration::from_secs(600);

/// A value with its entity tag. The tag is in quotes, as `If-Match` requires.
#[derive(Debug, Clone, PartialEq)]
pub struct Tagged<T> {
    /// The value.
    pub value: T,
    /// The tag. Empty if the server sent none.
    pub tag: String,
}

/// A client of a web service.
#[derive(Debug, Clone)]
pub struct WebClient {
    pub(crate) caller: Caller,
    pub(crate) origin: String,
}

impl WebClient {
    /// Creates a client of the web service at `origin` (`http://host:port`).
    pub fn new(caller: Caller, origin: &str) -> Self {
        Self { caller, origin: origin.trim_end_matches('/').to_owned() }
    }

    pub(crate) async fn call<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: Option<&(impl Serialize + Sync)>,
    ) -> Result<T, ClientError> {
        self.call_within(ANSWER_TIMEOUT, method, path, body).await
    }

    pub(crate) async fn call_within<T: DeserializeOwned>(
        &self,
        timeout: Duration,
        method: Method,
        path: &str,
        body: Option<&(impl Serialize + Sync)>,
    ) -> Result<T, ClientError> {
        let url = format!("{}{path}", self.origin);
        let mut request = self.caller.request(method, &url).timeout(timeout);
        if let Some(body) = body {
            request = request.json(body);
        }
        self.caller.json(&url, request).await
    }

    pub(crate) async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, ClientError> {
        self.call(Method::GET, path, None::<&()>).await
    }

    pub(crate) async fn post<T: DeserializeOwned>(&self, path: &str) -> Result<T, ClientError> {
        self.call(Method::POST, path, None::<&()>).await
    }

    /// One page of the list of videos.
    pub async fn videos(&self, query: &VideoQuery) -> Result<Page<Video>, ClientError> {
        self.get(&format!("{}?{}", video::route::VIDEOS, query_string(query))).await
    }

    /// One page of the videos that match a search.
    pub async fn search(&self, query: &SearchQuery) -> Result<Page<FoundVideo>, ClientError> {
        self.get(&format!("{}?{}", viewing::route::SEARCH, query_string(query))).await
    }

    /// The settings of the site.
    pub async fn site(&self) -> Result<Site, ClientError> {
        self.get(site::route::SITE).await
    }

    /// The state of the steps that follow the setup.
    pub async fn next_steps(&self) -> Result<NextSteps, ClientError> {
        self.get(site::route::NEXT_STEPS).await
    }

    /// One video.
    pub async fn video(&self, id: VideoId) -> Result<Video, ClientError> {
        self.get(&video_path(video::route::VIDEO, id)).await
    }

    /// One video with the tag of its current state.
    pub async fn tagged_video(&self, id: VideoId) -> Result<Tagged<Video>, ClientError> {
        let url = format!("{}{}", self.origin, video_path(video::route::VIDEO, id));
        let request = self.caller.request(Method::GET, &url).timeout(ANSWER_TIMEOUT);
        self.tagged(&url, request).await
    }

    /// Changes the details of a video. With `if_match`, the change only succeeds if the state still has this tag.
    ///
    /// # Errors
    /// Returns [`ProblemType::PreconditionFailed`](triton_api::ProblemType::PreconditionFailed) if the state has changed.
    /// Get the video again and repeat the change.
    pub async fn edit(
        &self,
        id: VideoId,
        patch: &VideoPatch,
        if_match: Option<&str>,
    ) -> Result<Tagged<Video>, ClientError> {
        let url = format!("{}{}", self.origin, video_path(video::route::VIDEO, id));
        let mut request = self.caller.request(Method::PATCH, &url).timeout(ANSWER_TIMEOUT).json(patch);
        if let Some(tag) = if_match {
            request = request.header(IF_MATCH, tag);
        }
        self.tagged(&url, request).await
    }

    async fn tagged<T: DeserializeOwned>(
        &self,
        url: &str,
        request: reqwest::RequestBuilder,
    ) -> Result<Tagged<T>, ClientError> {
        let response = self.caller.send(url, request).await?;
        let tag = response.headers().get(ETAG).and_then(|tag| tag.to_str().ok()).unwrap_or_default().to_owned();
        Ok(Tagged { value: Caller::body(url, response).await?, tag })
    }

    /// Subscribes to the events of a video. The first event contains the current state.
    pub async fn events(&self, id: VideoId) -> Result<VideoEvents, ClientError> {
        let url = format!("{}{}", self.origin, video_path(video::route::EVENTS, id));
        // There is no total time limit, because transcoding can take any time. Only the time without data is limited.
        let request = self.caller.request(Method::GET, &url).header(http::header::ACCEPT, "text/event-stream");
        let response = self.caller.send(&url, request).await?;
        Ok(VideoEvents::new(url, response))
    }

    /// Processes a failed video again.
    pub async fn retry(&self, id: VideoId) -> Result<Video, ClientError> {
        let url = format!("{}{}", self.origin, video_path(video::route::RETRY, id));
        self.caller.json(&url, self.caller.request(Method::POST, &url).timeout(CHECK_TIMEOUT)).await
    }

    /// Orders the qualities that a video lacks.
    pub async fn encode(&self, id: VideoId) -> Result<Video, ClientError> {
        let url = format!("{}{}", self.origin, video_path(video::route::ENCODING, id));
        self.caller.json(&url, self.caller.request(Method::POST, &url).timeout(ANSWER_TIMEOUT)).await
    }

    /// Deletes a video. It can be restored for 30 days.
    pub async fn delete(&self, id: VideoId) -> Result<(), ClientError> {
        self.send_delete(&video_path(video::route::VIDEO, id)).await
    }

    /// Deletes a video permanently.
    pub async fn delete_permanently(&self, id: VideoId) -> Result<(), ClientError> {
        self.send_delete(&format!("{}?now=true", video_path(video::route::VIDEO, id))).await
    }

    /// Restores a deleted video.
    pub async fn restore(&self, id: VideoId) -> Result<Video, ClientError> {
        self.post(&video_path(video::route::RESTORE, id)).await
    }

    /// Opens a share link that has no password.
    pub async fn open_link(&self, token: &str) -> Result<share::SharedVideo, ClientError> {
        self.post(&share::route::OPEN_LINK.replace("{token}", token)).await
    }

    /// Creates a share link.
    pub async fn share(&self, id: VideoId, new: &NewShareLink) -> Result<ShareLink, ClientError> {
        self.call(Method::POST, &video_path(share::route::LINKS, id), Some(new)).await
    }

    /// The captions of a video.
    pub async fn captions(&self, id: VideoId) -> Result<Page<Caption>, ClientError> {
        self.get(&video_path(caption::route::CAPTIONS, id)).await
    }

    /// Uploads `WebVTT` or `SubRip` captions. Replaces earlier uploaded ones in the same language.
    pub async fn put_captions(
        &self,
        id: VideoId,
        language: &Language,
        query: &CaptionQuery,
        file: Bytes,
    ) -> Result<Caption, ClientError> {
        let url = format!("{}{}?{}", self.origin, caption_path(id, language), query_string(query));
        let request = self.caller.request(Method::PUT, &url).timeout(ANSWER_TIMEOUT).body(file);
        self.caller.json(&url, request).await
    }

    /// Deletes uploaded captions.
    pub async fn delete_captions(&self, id: VideoId, language: &Language) -> Result<(), ClientError> {
        self.send_delete(&caption_path(id, language)).await
    }

    /// Uploads audio descriptions, and replaces earlier ones in this language.
    pub async fn put_descriptions(
        &self,
        id: VideoId,
        language: &Language,
        file: Bytes,
    ) -> Result<Caption, ClientError> {
        let url = format!("{}{}", self.origin, descriptions_path(id, language));
        let request = self.caller.request(Method::PUT, &url).timeout(ANSWER_TIMEOUT).body(file);
        self.caller.json(&url, request).await
    }

    /// Deletes audio descriptions.
    pub async fn delete_descriptions(&self, id: VideoId, language: &Language) -> Result<(), ClientError> {
        self.send_delete(&descriptions_path(id, language)).await
    }

    /// Starts the automatic captions of a video, or starts them again.
    pub async fn transcribe(&self, id: VideoId, new: &NewTranscription) -> Result<Transcription, ClientError> {
        self.call(Method::POST, &video_path(transcription::route::TRANSCRIPTION, id), Some(new)).await
    }

    /// Cancels the transcription of a video. The captions so far stay.
    pub async fn cancel_transcription(&self, id: VideoId) -> Result<(), ClientError> {
        self.send_delete(&video_path(transcription::route::TRANSCRIPTION, id)).await
    }

    /// The slides of a video.
    pub async fn slides(&self, id: VideoId) -> Result<Slides, ClientError> {
        self.get(&video_path(slides::route::SLIDES, id)).await
    }

    /// Queues the reading of a video's slides.
    pub async fn read_slides(&self, id: VideoId) -> Result<Slides, ClientError> {
        self.post(&video_path(slides::route::SLIDES, id)).await
    }

    /// Chooses a picture as the poster. Its media type is `image/jpeg`, `image/png` or `image/webp`.
    pub async fn put_poster(&self, id: VideoId, media_type: &str, picture: Bytes) -> Result<Video, ClientError> {
        let url = format!("{}{}", self.origin, video_path(video::route::CHOSEN_POSTER, id));
        let request = self.caller.request(Method::PUT, &url).timeout(PICTURE_TIMEOUT);
        self.caller.json(&url, request.header(header::CONTENT_TYPE, media_type).body(picture)).await
    }

    /// Chooses a frame of the video as the poster.
    pub async fn put_poster_at(&self, id: VideoId, time: PosterTime) -> Result<Video, ClientError> {
        self.call(Method::PUT, &video_path(video::route::CHOSEN_POSTER, id), Some(&time)).await
    }

    /// Uses the automatic poster again.
    pub async fn delete_poster(&self, id: VideoId) -> Result<Video, ClientError> {
        self.call(Method::DELETE, &video_path(video::route::CHOSEN_POSTER, id), None::<&()>).await
    }

    pub(crate) async fn send_delete(&self, path: &str) -> Result<(), ClientError> {
        let url = format!("{}{path}", self.origin);
        let request = self.caller.request(Method::DELETE, &url).timeout(ANSWER_TIMEOUT);
        self.caller.send(&url, request).await.map(drop)
    }

    /// The metadata as lines of a file, with or without people and their watch positions. Check them with
    /// [`MetadataReader`](crate::MetadataReader).
    pub async fn export_metadata(
        &self,
        people: bool,
    ) -> Result<impl Stream<Item = Result<Bytes, ClientError>> + Send + Unpin + 'static, ClientError> {
        let query = if people { "?people=true&positions=true" } else { "" };
        let url = format!("{}{}{query}", self.origin, metadata::route::METADATA);
        // There is no total time limit. The server ends the connection if the client stops reading.
        let response = self.caller.send(&url, self.caller.request(Method::GET, &url)).await?;
        Ok(response.bytes_stream().map_err(move |error| ClientError::transport(&url, &error)))
    }

    /// Imports such a file with this hash into this installation. Check the file first.
    pub async fn import_metadata(
        &self,
        query: &ImportQuery,
        file: reqwest::Body,
        hash: BlobHash,
    ) -> Result<MetadataImport, ClientError> {
        let mut pairs = url::form_urlencoded::Serializer::new(String::new());
        if let Some(nodes) = &query.nodes {
            pairs.append_pair("nodes", nodes);
        }
        pairs.append_pair("without_nodes", if query.without_nodes { "true" } else { "false" });
        let url = format!("{}{}?{}", self.origin, metadata::route::METADATA, pairs.finish());
        // There is no total time limit, because every record is checked and written.
        let request = self.caller.request(Method::POST, &url).header(header::CONTENT_TYPE, metadata::MEDIA_TYPE);
        self.caller.json(&url, request.header(HASH_HEADER, hash.to_string()).body(file)).await
    }
}

/// The fields of a query as URL parameters.
pub(crate) fn query_string(query: &impl Serialize) -> String {
    let mut pairs = url::form_urlencoded::Serializer::new(String::new());
    if let Ok(serde_json::Value::Object(fields)) = serde_json::to_value(query) {
        for (name, value) in fields {
            pairs.append_pair(&name, value.as_str().map_or(value.to_string(), str::to_owned).as_str());
        }
    }
    pairs.finish()
}

fn video_path(route: &str, id: VideoId) -> String {
    route.replace("{id}", &id.to_string())
}

fn descriptions_path(id: VideoId, language: &Language) -> String {
    video_path(caption::route::DESCRIPTIONS, id).replace("{language}", language.as_str())
}

fn caption_path(id: VideoId, language: &Language) -> String {
    video_path(caption::route::CAPTION, id).replace("{language}", language.as_str())
}
