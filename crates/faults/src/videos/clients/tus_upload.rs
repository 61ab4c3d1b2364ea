//! Uploads a file with the tus method 1.0.0 (<https://tus.io/protocols/resumable-upload>). Each chunk goes to another
//! web service.

use std::time::{Duration, Instant};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;
use reqwest::{Method, RequestBuilder, Response, StatusCode, header};
use triton_api::VideoId;

use crate::{
    counts::UPLOADS,
    videos::{
        clients::form_upload::{UploadOutcome, classify_failure},
        run_records::VideoRun,
    },
};

const PATH: &str = "/api/v1/uploads";
const VERSION: &str = "1.0.0";
const RESUMABLE: &str = "tus-resumable";
const OFFSET: &str = "upload-offset";
const CHUNK_BYTES: usize = 48 * 1024;
/// Time limit for an upload to be acknowledged.
const UPLOAD_MAX: Duration = Duration::from_secs(120);
const RETRY_PAUSE: Duration = Duration::from_millis(300);

/// Returns true if the web services support such uploads.
pub(crate) async fn is_supported(run: &VideoRun) -> bool {
    let response = run.http.request(Method::OPTIONS, format!("{}{PATH}", run.origin(0))).send().await;
    response.is_ok_and(|response| response.headers().contains_key("tus-version"))
}

/// Creates an upload, and sends its chunks until it is acknowledged.
pub(crate) async fn send(run: &VideoRun, first_web: usize, title: &str, file: &Bytes) -> UploadOutcome {
    let create = run
        .http
        .post(format!("{}{PATH}?visibility=public", run.origin(first_web)))
        .header(RESUMABLE, VERSION)
        .header("upload-length", file.len())
        .header(
            "upload-metadata",
            format!("filename {},title {}", STANDARD.encode("clip.mp4"), STANDARD.encode(title)),
        );
    let created = match create.send().await {
        Ok(response) if response.status() == StatusCode::CREATED => response,
        Ok(response) => return classify_failure(response).await,
        Err(_) => return UploadOutcome::Unknown,
    };
    let location = created.headers().get(header::LOCATION).and_then(|value| value.to_str().ok());
    match location.and_then(|location| location.rsplit('/').next()?.parse().ok()) {
        Some(id) => Transfer { run, id, file }.run(first_web + 1).await,
        None => UploadOutcome::Refused(format!("created at {location:?}, which is not a video's address")),
    }
}

struct Transfer<'a> {
    run: &'a VideoRun,
    id: VideoId,
    file: &'a Bytes,
}

impl Transfer<'_> {
    async fn run(&self, mut web: usize) -> UploadOutcome {
        let (began, mut offset) = (Instant::now(), 0);
        while began.elapsed() < UPLOAD_MAX {
            let end = (offset + CHUNK_BYTES).min(self.file.len());
            // If no bytes are left, the request only asks for the acknowledgement.
            let request = self.request(Method::PATCH, web).header(OFFSET, offset);
            let request = request.header(header::CONTENT_TYPE, "application/offset+octet-stream");
            let sent = request.body(self.file.slice(offset..end)).send().await;
            web += 1;
            match sent {
                Ok(response) if response.status() == StatusCode::NO_CONTENT => {
                    let Some(new_offset) = offset_of(&response) else {
                        return UploadOutcome::Refused("a chunk was accepted without the new offset".to_owned());
                    };
                    if new_offset == self.file.len() {
                        return UploadOutcome::Acknowledged(self.id);
                    }
                    offset = new_offset;
                    continue;
                }
                // This web service has not received the upload's record yet, or not the previous chunk.
                Ok(response) if response.status() == StatusCode::NOT_FOUND => {
                    self.run.count(UPLOADS, "tus uploads not found at once on the other web service");
                }
                Ok(response) => {
                    if let UploadOutcome::Refused(reason) = classify_failure(response).await {
                        return UploadOutcome::Refused(reason);
                    }
                }
                Err(_) => {}
            }
            self.run.count(UPLOADS, "tus chunks tried again");
            tokio::time::sleep(RETRY_PAUSE).await;
            offset = self.current_offset(web).await.unwrap_or(offset);
        }
        UploadOutcome::Unknown
    }

    async fn current_offset(&self, web: usize) -> Option<usize> {
        let response = self.request(Method::HEAD, web).send().await.ok()?;
        if response.status().is_success() { offset_of(&response) } else { None }
    }

    fn request(&self, method: Method, web: usize) -> RequestBuilder {
        let url = format!("{}{PATH}/{}", self.run.origin(web), self.id);
        self.run.http.request(method, url).header(RESUMABLE, VERSION)
    }
}

fn offset_of(response: &Response) -> Option<usize> {
    response.headers().get(OFFSET)?.to_str().ok()?.parse().ok()
}
