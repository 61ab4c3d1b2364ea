//! Reads a multipart form with little memory, even if its sender is malicious.
//!
//! The parser buffers everything up to the next boundary or the end of a field's headers. It would buffer a body
//! without them completely. So this module limits the bytes that are not content of a field.

use std::{
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed},
    },
    task::{Context, Poll, ready},
};

use axum::{
    body::Body,
    extract::{DefaultBodyLimit, FromRequest, Multipart, Request, multipart},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;
use encoding_rs::WINDOWS_1252;
use futures_util::{Stream, StreamExt as _};
use http::{HeaderMap, header::CONTENT_DISPOSITION};
use percent_encoding::percent_decode_str;
use triton_api::ProblemType;
use triton_http::{ApiError, request::unread_body};

use super::{UploadError, receive_body::with_idle_timeout};
use crate::base::http::shared_body;

/// The maximum number of bytes outside the fields' content: boundaries, headers, and data before and after the fields.
const OUTSIDE_BYTES_MAX: usize = 64 * 1024;

/// Reads the fields of a form, one after the other.
#[derive(Debug)]
pub struct Form {
    fields: Multipart,
    body: Metered,
}

/// A field. Read it to its end before asking for the next one.
#[derive(Debug)]
pub struct FormField<'a> {
    field: multipart::Field<'a>,
    meter: Arc<Meter>,
}

impl Form {
    /// Opens the form of a request, without a limit on its length. The second value can read the rest of the body if
    /// the form is abandoned halfway.
    pub async fn open(request: Request) -> Result<(Self, shared_body::SharedBody), ApiError> {
        let (request, rest) = shared_body::share(request);
        let body = Metered { body: rest.clone(), meter: Arc::default() };
        let mut request = request.map(|_| Body::from_stream(body.clone()));
        DefaultBodyLimit::disable().apply(&mut request);
        match <Multipart as FromRequest<()>>::from_request(request, &()).await {
            Ok(fields) => Ok((Self { fields, body }, rest)),
            Err(rejection) => {
                unread_body::drain(rest).await;
                let detail = format!("{}; with curl: -F file=@clip.mp4", rejection.body_text());
                Err(ApiError::new(ProblemType::UnsupportedMediaType, detail))
            }
        }
    }

    /// The next field, or `None` after the whole body has been read.
    pub async fn next(&mut self) -> Result<Option<FormField<'_>>, UploadError> {
        let meter = Arc::clone(&self.body.meter);
        meter.is_in_content.store(false, Relaxed);
        meter.is_waiting.store(false, Relaxed);
        let next = with_idle_timeout(self.fields.next_field()).await?;
        if let Some(field) = next.map_err(|error| meter.error(&error))? {
            meter.is_in_content.store(true, Relaxed);
            return Ok(Some(FormField { field, meter }));
        }
        while let Some(chunk) = with_idle_timeout(self.body.next()).await? {
            chunk.map_err(|error| {
                if meter.is_full() { too_much_outside() } else { UploadError::Interrupted(error.to_string()) }
            })?;
        }
        Ok(None)
    }
}

impl FormField<'_> {
    /// The name of the field.
    pub fn name(&self) -> &str {
        self.field.name().unwrap_or_default()
    }

    /// The file name that the field declares.
    pub fn file_name(&self) -> String {
        match self.field.file_name() {
            Some(name) => decoded_name(name),
            None => decoded_name(&windows_name(self.field.headers()).unwrap_or_default()),
        }
    }

    /// The media type of the field.
    pub fn content_type(&self) -> Option<&str> {
        self.field.content_type()
    }

    /// The next bytes of the content, or `None` at its end.
    pub async fn chunk(&mut self) -> Result<Option<Bytes>, UploadError> {
        let chunk = with_idle_timeout(self.field.chunk()).await?.map_err(|error| self.meter.error(&error))?;
        self.meter.outside_bytes.fetch_sub(chunk.as_ref().map_or(0, Bytes::len), Relaxed);
        Ok(chunk)
    }

    /// The whole content, of at most `bytes_max` bytes.
    pub async fn bytes(mut self, bytes_max: usize) -> Result<Vec<u8>, UploadError> {
        let mut bytes = Vec::new();
        while let Some(chunk) = self.chunk().await? {
            bytes.extend_from_slice(&chunk);
            if bytes.len() > bytes_max {
                return Err(UploadError::Form(format!(
                    "The field `{}` is longer than {bytes_max} bytes.",
                    self.name()
                )));
            }
        }
        Ok(bytes)
    }

    /// The whole content as text, of at most `bytes_max` bytes.
    pub async fn text(self, bytes_max: usize) -> Result<String, UploadError> {
        let bytes = self.bytes(bytes_max).await?;
        String::from_utf8(bytes).map_err(|_| UploadError::Form("A text field is not UTF-8.".into()))
    }
}

/// Decodes the special characters in a file name.
pub fn decoded_name(name: &str) -> String {
    // Browsers and curl escape exactly these three.
    let unescaped = || name.replace("%22", "\"").replace("%0D", "\r").replace("%0A", "\n");
    base64_name(name).or_else(|| percent_encoded_name(name)).unwrap_or_else(unescaped)
}

/// Decodes a file name such as `My%20clip.mp4`. Python's aiohttp escapes everything but letters, digits and `-._~`.
fn percent_encoded_name(name: &str) -> Option<String> {
    let is_escaped = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~%".contains(&byte));
    if is_escaped { percent_decode_str(name).decode_utf8().ok().map(String::from) } else { None }
}

/// Decodes a file name such as `=?utf-8?B?w5xidW5nLm1wNA==?=`. Programs with .NET send it if the name is not ASCII.
fn base64_name(name: &str) -> Option<String> {
    let base64 = name.strip_prefix("=?utf-8?B?")?.strip_suffix("?=")?;
    String::from_utf8(STANDARD.decode(base64).ok()?).ok()
}

/// Reads a file name in Windows-1252, which some programs on Windows send. The parser ignores names that are not UTF-8.
fn windows_name(headers: &HeaderMap) -> Option<String> {
    let (header, _) = WINDOWS_1252.decode_without_bom_handling(headers.get(CONTENT_DISPOSITION)?.as_bytes());
    let (_, name) = header.split_once("filename=\"")?;
    name.split('"').next().map(str::to_owned)
}

/// Counts the bytes that the parser has received but not returned as content.
#[derive(Debug, Default)]
struct Meter {
    outside_bytes: AtomicUsize,
    /// True while a field is being read. The parser then returns everything it receives.
    is_in_content: AtomicBool,
    /// True if the parser has too many bytes, and must parse them before it gets more.
    is_waiting: AtomicBool,
}

impl Meter {
    fn is_full(&self) -> bool {
        !self.is_in_content.load(Relaxed) && self.outside_bytes.load(Relaxed) > OUTSIDE_BYTES_MAX
    }

    fn error(&self, error: &multipart::MultipartError) -> UploadError {
        if self.is_full() { too_much_outside() } else { UploadError::Interrupted(error.body_text()) }
    }
}

fn too_much_outside() -> UploadError {
    let detail = format!(
        "The form has more than {OUTSIDE_BYTES_MAX} bytes outside of its fields. The boundary in the content type must \
         be the one in the body."
    );
    UploadError::Form(detail)
}

/// The body of a form, metered on its way to the parser.
#[derive(Debug, Clone)]
struct Metered {
    body: shared_body::SharedBody,
    meter: Arc<Meter>,
}

impl Stream for Metered {
    type Item = Result<Bytes, axum::Error>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        if self.meter.is_full() {
            if self.meter.is_waiting.swap(true, Relaxed) {
                return Poll::Ready(Some(Err(axum::Error::new(too_much_outside()))));
            }
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        let chunk = ready!(self.body.poll_next_unpin(context));
        if let Some(Ok(bytes)) = &chunk {
            self.meter.outside_bytes.fetch_add(bytes.len(), Relaxed);
        }
        Poll::Ready(chunk)
    }
}
