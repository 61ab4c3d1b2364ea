//! The calls of the web service for streams and their broadcasts.

use http::Method;
use triton_api::{
    LinkId, Page, StreamId, VideoId,
    rest::{
        live::{self, LiveStatus},
        stream::{NewStream, NewStreamLink, Stream, StreamLink, StreamPatch, StreamQuery, route},
    },
};

use crate::{
    ClientError, WebClient,
    web::web_client::{ANSWER_TIMEOUT, query_string},
};

impl WebClient {
    /// One page of the streams that the caller manages.
    pub async fn streams(&self, query: &StreamQuery) -> Result<Page<Stream>, ClientError> {
        self.get(&format!("{}?{}", route::STREAMS, query_string(query))).await
    }

    /// One stream.
    pub async fn stream(&self, id: StreamId) -> Result<Stream, ClientError> {
        self.get(&path(route::STREAM, id)).await
    }

    /// Creates a stream. The answer has its key.
    pub async fn create_stream(&self, new: &NewStream) -> Result<Stream, ClientError> {
        self.call(Method::POST, route::STREAMS, Some(new)).await
    }

    /// Changes a stream.
    pub async fn edit_stream(&self, id: StreamId, patch: &StreamPatch) -> Result<Stream, ClientError> {
        self.call(Method::PATCH, &path(route::STREAM, id), Some(patch)).await
    }

    /// Replaces the key of a stream. The answer has the new one.
    pub async fn replace_stream_key(&self, id: StreamId) -> Result<Stream, ClientError> {
        self.post(&path(route::KEY, id)).await
    }

    /// Lets encoders in again at once.
    pub async fn reopen_stream(&self, id: StreamId) -> Result<Stream, ClientError> {
        self.post(&path(route::REOPEN, id)).await
    }

    /// Deletes a stream, but none of its videos.
    pub async fn delete_stream(&self, id: StreamId) -> Result<(), ClientError> {
        self.send_delete(&path(route::STREAM, id)).await
    }

    /// The guest links of a stream.
    pub async fn stream_links(&self, id: StreamId) -> Result<Page<StreamLink>, ClientError> {
        self.get(&path(route::LINKS, id)).await
    }

    /// Creates a guest link of a stream.
    pub async fn share_stream(&self, id: StreamId, new: &NewStreamLink) -> Result<StreamLink, ClientError> {
        self.call(Method::POST, &path(route::LINKS, id), Some(new)).await
    }

    /// Ends a guest link of a stream.
    pub async fn end_stream_link(&self, id: StreamId, link: LinkId) -> Result<(), ClientError> {
        self.send_delete(&path(route::LINK, id).replace("{link_id}", &link.to_string())).await
    }

    /// The state of a broadcast.
    pub async fn live_status(&self, video: VideoId) -> Result<LiveStatus, ClientError> {
        self.get(&live::route::STATUS.replace("{id}", &video.to_string())).await
    }

    /// Ends a broadcast. Its video stays.
    pub async fn end_broadcast(&self, video: VideoId) -> Result<(), ClientError> {
        let url = format!("{}{}", self.origin, live::route::END.replace("{id}", &video.to_string()));
        let request = self.caller.request(Method::POST, &url).timeout(ANSWER_TIMEOUT);
        self.caller.send(&url, request).await.map(drop)
    }
}

fn path(route: &str, id: StreamId) -> String {
    route.replace("{id}", &id.to_string())
}
