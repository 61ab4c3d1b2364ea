//! The logo of the site: a small picture inside a record. The pictures of channels are made and served in the same way.

use std::time::Duration;

use axum::response::Response;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;
use http::{HeaderMap, Uri};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use triton_api::ProblemType;
use triton_http::ApiError;
use triton_media::{Logo, PipelineError};
use triton_metadata::{
    journal::{Change, Expect},
    store::{Store, StoreError},
};
use triton_records::RecordKey;

use super::{Changed, settings_record::SettingsRecord, update};
use crate::{
    base::http::immutable_content::{Content, ContentMeta, IMMUTABLE, etag},
    library::Library,
};

/// The longest time for making a logo, including the wait for other pictures.
const TIME_MAX: Duration = Duration::from_secs(45);
/// The part of a file that is searched for the root element of an SVG picture. Comments can come before it.
const SVG_HEAD_BYTES: usize = 4096;

/// A new logo replaces the whole record, because other fields would describe the old picture.
#[derive(Serialize, Deserialize)]
struct LogoRecord {
    /// The version of this shape.
    v: u32,
    /// The picture in base64.
    png: String,
}

/// The logo, unless there is none or its record contains no PNG picture.
pub(crate) async fn read(store: &Store) -> Result<Option<Logo>, StoreError> {
    let record = match store.get::<LogoRecord>(&RecordKey::site_logo()).await {
        Err(StoreError::Decode { .. }) => None,
        other => other?,
    };
    Ok(record.and_then(|record| Logo::from_png(STANDARD.decode(record.value.png).ok()?.into())))
}

/// The part of a picture's address that changes with the picture.
pub(crate) fn version_of(picture: &[u8]) -> String {
    blake3::hash(picture).to_hex().chars().take(16).collect()
}

/// The answer with a small picture. Browsers may keep it for ever if the address has its version.
pub(crate) fn answer(
    picture: &Bytes,
    media_type: &'static str,
    uri: &Uri,
    request: &HeaderMap,
) -> Result<Response, ApiError> {
    let version = version_of(picture);
    let is_versioned = uri.query().and_then(|query| query.strip_prefix("v=")) == Some(&version);
    let meta = ContentMeta { media_type, cache_control: if is_versioned { IMMUTABLE } else { "no-cache" } };
    Content { etag: &etag(version)?, len_bytes: picture.len() as u64, meta }.answer_from(picture, request)
}

/// Waits for the encoding of an uploaded picture, and explains its failure.
pub(crate) async fn encoded<T>(
    picture: &[u8],
    encoding: impl Future<Output = Result<T, PipelineError>>,
) -> Result<T, ApiError> {
    timeout(TIME_MAX, encoding).await.map_err(|_| busy())?.map_err(|error| match error {
        PipelineError::Source(_) => refusal(picture),
        cause => busy().with_cause(cause),
    })
}

/// Encodes an uploaded picture again, and makes it the logo.
pub(crate) async fn replace(app: &Library, picture: &[u8]) -> Result<Changed, ApiError> {
    let logo = encoded(picture, app.pipeline.logo_of_picture(picture, &app.work_dir, &app.requests_ended)).await?;
    let record = LogoRecord { v: 1, png: STANDARD.encode(&logo.png) };
    let put = Change::new().put(RecordKey::site_logo(), Expect::Anything, &record)?;
    update(app, with_logo(Some(&logo)), put).await
}

/// Shows the built-in logo again.
pub(crate) async fn remove(app: &Library) -> Result<Changed, ApiError> {
    update(app, with_logo(None), Change::new().delete(RecordKey::site_logo(), Expect::Anything)).await
}

fn with_logo(logo: Option<&Logo>) -> impl Fn(&mut SettingsRecord) -> Result<(), ApiError> {
    move |record| {
        record.set_logo(logo);
        Ok(())
    }
}

fn refusal(picture: &[u8]) -> ApiError {
    if picture.windows(4).take(SVG_HEAD_BYTES).any(|bytes| bytes == b"<svg") {
        let detail =
            "SVG pictures are refused, because they can contain scripts. Save the picture as PNG, JPEG or WebP.";
        return ApiError::new(ProblemType::UnsupportedMediaType, detail);
    }
    let detail = "The service cannot read this picture. Send a PNG, JPEG or WebP file with at most 35 million pixels.";
    ApiError::new(ProblemType::Unprocessable, detail)
}

fn busy() -> ApiError {
    ApiError::new(ProblemType::Unavailable, "The picture cannot be made right now. Try again in a while.")
}
