//! Uploads a file like an HTML form or curl does.

use std::time::Duration;

use bytes::Bytes;
use reqwest::{
    Response, StatusCode, header,
    multipart::{Form, Part},
};
use triton_api::{
    VideoId,
    rest::video::{Video, route},
};

use crate::videos::clients::failover_client::reason;

/// Time limit for uploading a small clip.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum pause before the next attempt, even if Retry-After is longer.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3);

/// The outcome of an attempt.
#[derive(Debug)]
pub(crate) enum UploadOutcome {
    /// The service has accepted the upload permanently.
    Acknowledged(VideoId),
    /// The service will never accept this upload.
    Refused(String),
    /// The service cannot accept the upload now. The client should retry after this time.
    RetryAfter(Duration),
    /// The outcome is unknown.
    Unknown,
}

/// Sends a file in a multipart form.
pub(crate) async fn post(http: &reqwest::Client, origin: &str, title: &str, file: Bytes) -> UploadOutcome {
    post_with(http, origin, "", title, file).await
}

/// Like [`post`], with a query that begins with `?`.
pub(crate) async fn post_with(
    http: &reqwest::Client,
    origin: &str,
    query: &str,
    title: &str,
    file: Bytes,
) -> UploadOutcome {
    let form = Form::new().text("title", title.to_owned()).text("visibility", "public");
    let form = form.part("file", Part::stream(file).file_name("clip.mp4"));
    let sent = http.post(format!("{origin}{}{query}", route::VIDEOS)).timeout(TIMEOUT).multipart(form).send().await;
    let Ok(response) = sent else { return UploadOutcome::Unknown };
    if response.status() != StatusCode::ACCEPTED {
        return classify_failure(response).await;
    }
    // The status is the acknowledgement. But without the body, the video's id is unknown.
    response.json::<Video>().await.map_or(UploadOutcome::Unknown, |video| UploadOutcome::Acknowledged(video.id))
}

/// Classifies an unsuccessful response.
pub(crate) async fn classify_failure(response: Response) -> UploadOutcome {
    let status = response.status();
    let retry_after = response.headers().get(header::RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
    let body = response.text().await.unwrap_or_else(|error| reason(&error));
    let temporary =
        [StatusCode::CONFLICT, StatusCode::LOCKED, StatusCode::REQUEST_TIMEOUT, StatusCode::TOO_MANY_REQUESTS];
    if status.is_client_error() && !temporary.contains(&status) {
        return UploadOutcome::Refused(format!("{status} {body}"));
    }
    UploadOutcome::RetryAfter(Duration::from_secs(retry_after.unwrap_or(1)).min(RETRY_AFTER_MAX))
}
