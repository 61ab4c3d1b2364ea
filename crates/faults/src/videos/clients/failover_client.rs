//! Requests of one viewer. They go to its own web service. During a fault of that service, they go to another one.

use std::{
    ops::Range,
    time::{Duration, Instant},
};

use bytes::Bytes;
use reqwest::{StatusCode, header};
use triton_api::BlobHash;

use crate::{
    fleet::Part,
    guarantee::Violation,
    videos::run_records::{Content, VideoRun},
};

/// Time limit for retries while all web services are affected.
const RETRY_MAX: Duration = Duration::from_secs(60);
/// Time limit for a segment that is encoded on request. Its worker may have died, which takes some seconds to notice.
const ENCODING_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// A client that retries another web service if its own one is affected by a fault.
#[derive(Debug, Clone)]
pub(crate) struct FailoverClient {
    pub(crate) run: VideoRun,
    /// The web service for the first attempt.
    pub(crate) own_web: usize,
}

/// A successful response.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) bytes: Bytes,
    pub(crate) etag: Option<String>,
    /// True if the response came from another web service than the client's own one.
    from_other_web: bool,
    /// True if the web service was affected during the request.
    during_fault: bool,
}

impl FailoverClient {
    /// Gets a path, whole or in part. Records `violation` if the request fails without a fault of the web service.
    pub(crate) async fn get(&self, path: &str, range: Option<Range<u64>>, violation: Violation) -> Option<Answer> {
        let began = Instant::now();
        for attempt in 0.. {
            let web = (self.own_web + attempt) % self.run.fleet.webs.len().max(1);
            let start = Instant::now();
            let was_affected = || self.run.faults.was_affected(Part::Web(web), start);
            let failure = match self.get_once(web, path, range.clone()).await {
                Ok((bytes, etag)) => {
                    let during_fault = attempt > 0 || was_affected();
                    return Some(Answer { bytes, etag, from_other_web: attempt > 0, during_fault });
                }
                Err(failure) => failure,
            };
            if !was_affected() || began.elapsed() > RETRY_MAX {
                let seconds = began.elapsed().as_secs_f32();
                let text = format!("web-{} {path}, attempt {attempt}, {seconds:.1} s: {failure}", web + 1);
                self.run.violation(violation, &text);
                return None;
            }
            if attempt > 0 {
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
        None
    }

    async fn get_once(
        &self,
        web: usize,
        path: &str,
        range: Option<Range<u64>>,
    ) -> Result<(Bytes, Option<String>), String> {
        let mut request = self.run.http.get(format!("{}{path}", self.run.origin(web)));
        // The requests of the site's own player order no qualities, so unwatched videos stay as they are.
        request = request.header("sec-fetch-site", "same-origin");
        if path.contains("/early/") {
            request = request.timeout(ENCODING_TIMEOUT);
        }
        let expected = if range.is_some() { StatusCode::PARTIAL_CONTENT } else { StatusCode::OK };
        if let Some(range) = range {
            request = request.header(header::RANGE, format!("bytes={}-{}", range.start, range.end.saturating_sub(1)));
        }
        let response = request.send().await.map_err(|error| reason(&error))?;
        let (status, headers) = (response.status(), response.headers().clone());
        let bytes = response.bytes().await.map_err(|error| reason(&error))?;
        if status != expected {
            let body: String = String::from_utf8_lossy(&bytes).chars().take(300).collect();
            return Err(format!("{status} {body}"));
        }
        let etag =
            headers.get(header::ETAG).and_then(|tag| tag.to_str().ok()).map(|tag| tag.trim_matches('"').to_owned());
        Ok((bytes, etag))
    }

    /// Reads a whole file, and compares it with its checksum and with the first read.
    pub(crate) async fn read(&self, path: &str) -> Option<Bytes> {
        let answer = self.get_media(path, None).await?;
        let content = content_of(&answer.bytes);
        // The ETag of an original file identifies the file but is not a checksum.
        let checksum = answer.etag.filter(|tag| !tag.starts_with("original-"));
        if checksum.is_some_and(|tag| tag != content.whole.to_string()) {
            self.wrong_bytes(path, "differs from its ETag");
        }
        let first = self.run.records().contents.entry(path.to_owned()).or_insert(content).to_owned();
        if first != content {
            let text = format!("{} bytes differ from the {} of the first read", content.len_bytes, first.len_bytes);
            self.wrong_bytes(path, &text);
        }
        Some(answer.bytes)
    }

    /// Reads a file in two ranges, and compares them with the first read.
    pub(crate) async fn read_in_halves(&self, path: &str, first: Content) -> Option<()> {
        let middle = first.len_bytes / 2;
        for (range, hash) in [0..middle, middle..first.len_bytes].into_iter().zip(first.halves) {
            let answer = self.get_media(path, Some(range.clone())).await?;
            self.run.records().reads.ranges += 1;
            if BlobHash::of(&answer.bytes) != hash {
                self.wrong_bytes(path, &format!("bytes {range:?} differ from the first read"));
            }
        }
        Some(())
    }

    /// The result of the first read of a path.
    pub(crate) fn first_read(&self, path: &str) -> Option<Content> {
        self.run.records().contents.get(path).copied()
    }

    async fn get_media(&self, path: &str, range: Option<Range<u64>>) -> Option<Answer> {
        let began = Instant::now();
        let answer = self.get(path, range, Violation::FailedRead).await?;
        let mut records = self.run.records();
        records.reads.answered += 1;
        records.reads.bytes += answer.bytes.len() as u64;
        records.reads.from_other_web += u64::from(answer.from_other_web);
        if !answer.during_fault {
            records.reads.latencies.add(began.elapsed(), || {
                let (web, seconds) = (self.own_web + 1, self.run.at().as_secs_f32());
                format!("web-{web} {path}, until {seconds:.1} s, during {}", self.run.faults.description())
            });
        }
        Some(answer)
    }

    fn wrong_bytes(&self, path: &str, text: &str) {
        let text = format!("web-{} {path} {text}", self.own_web + 1);
        self.run.violation(Violation::WrongBytes, &text);
    }
}

/// The innermost cause, which is more specific than "error sending request".
pub(crate) fn reason(error: &reqwest::Error) -> String {
    let mut cause: &dyn std::error::Error = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    if error.is_timeout() { format!("timeout ({cause})") } else { cause.to_string() }
}

fn content_of(bytes: &[u8]) -> Content {
    let (first, second) = bytes.split_at(bytes.len() / 2);
    let halves = [BlobHash::of(first), BlobHash::of(second)];
    Content { len_bytes: bytes.len() as u64, whole: BlobHash::of(bytes), halves }
}
