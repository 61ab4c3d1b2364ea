//! oEmbed (<https://oembed.com>): other sites turn the address of a video into a player.

use axum::{
    extract::State,
    response::{IntoResponse, Response},
};
use http::HeaderMap;
use serde::{Deserialize, Serialize};
use triton_api::ProblemType;
use triton_http::{
    ApiError,
    public_url::page_address,
    request::extract::{Json, Query},
};
use triton_media::{poster_size, small_poster};
use triton_records::{BlobSet, VideoRecord};
use utoipa::{IntoParams, ToSchema};

use crate::{
    base::http::cross_origin,
    library::{
        Library,
        site::{
            self,
            public::{
                address::Address,
                subject::{OpenCollection, OpenVideo},
            },
        },
    },
};

/// The path of the oEmbed API.
pub(super) const OEMBED: &str = "/oembed";
/// The size of a player if the video's own size is not known yet.
const SIZE_DEFAULT: (u32, u32) = (1280, 720);
/// The longer side of a poster's small copy, in pixels.
const SMALL_POSTER_SIDE: u32 = 480;

/// Parameters of an oEmbed request.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct OembedQuery {
    /// The address of a video's page.
    url: String,
    /// The maximum width of the player and the preview image in pixels.
    #[serde(default)]
    maxwidth: Option<u32>,
    /// The maximum height of the player and the preview image in pixels.
    #[serde(default)]
    maxheight: Option<u32>,
    /// Only `json` is supported.
    #[serde(default)]
    #[param(pattern = "^json$")]
    format: Option<String>,
}

/// A player for another site.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct Oembed {
    /// Always `video`.
    #[serde(rename = "type")]
    kind: &'static str,
    /// Always `1.0`.
    version: &'static str,
    /// The name of the site.
    provider_name: String,
    /// The address of this installation.
    provider_url: String,
    /// The title of the video.
    title: String,
    /// The name of the channel. Absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    author_name: Option<String>,
    /// The address of the channel's page.
    #[serde(skip_serializing_if = "Option::is_none")]
    author_url: Option<String>,
    /// The HTML of the player.
    html: String,
    /// The width of the player in pixels.
    width: u32,
    /// The height of the player in pixels.
    height: u32,
    /// The address of the preview image. Absent if none fits the limits.
    #[serde(skip_serializing_if = "Option::is_none")]
    thumbnail_url: Option<String>,
    /// The width of the preview image in pixels.
    #[serde(skip_serializing_if = "Option::is_none")]
    thumbnail_width: Option<u32>,
    /// The height of the preview image in pixels.
    #[serde(skip_serializing_if = "Option::is_none")]
    thumbnail_height: Option<u32>,
}

/// Get a player for another site.
///
/// This works for videos and collections that everybody with their address may watch.
#[utoipa::path(
    get, path = OEMBED, tag = "videos", operation_id = "oembed", params(OembedQuery),
    responses(
        (status = 200, description = "The player.", body = Oembed),
        (status = 400, description = "The format is unknown."),
        (status = 501, description = "The format is `xml`. Ask for `json`."),
        (status = 404, description = "The address does not belong to a video that everybody may watch."),
    )
)]
pub(super) async fn oembed(
    State(app): State<Library>,
    Query(query): Query<OembedQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    if let Some(format) = query.format.as_deref().filter(|format| *format != "json") {
        // oEmbed has two formats. At this status, clients try the other one.
        let kind = if format == "xml" { ProblemType::NotImplemented } else { ProblemType::BadRequest };
        return Err(ApiError::new(kind, "Only the format `json` is supported."));
    }
    let absent = || ApiError::not_found("This is not the address of a video that everybody may watch.");
    let (embed, pictured, published, title, channel) = match Address::of(page_path(&query.url).ok_or_else(absent)?) {
        Address::Video(id) => {
            let OpenVideo { record, channel, .. } = OpenVideo::find(&app, id).await?.ok_or_else(absent)?;
            (format!("/embed/{id}"), Some(record.clone()), record.published.clone(), record.title, channel)
        }
        Address::Collection(id) => {
            let OpenCollection { record, channel, cover, .. } =
                OpenCollection::find(&app, id).await?.ok_or_else(absent)?;
            (format!("/embed/c/{id}"), cover, None, record.title, channel)
        }
        _ => return Err(absent()),
    };
    let thumbnail = match &pictured {
        Some(video) => fitting_poster(&app, video, &query).await,
        None => None,
    };
    let address = |path: &str| page_address(app.public_url.as_deref(), &headers, path);
    let size = published.map_or(SIZE_DEFAULT, |published| (published.width, published.height));
    let (width, height) = fitted(size, query.maxwidth, query.maxheight);
    let parameters = player_query(&query.url).map_or_default(|pairs| format!("?{pairs}"));
    let (poster, thumbnail) = thumbnail.unzip();
    let mut response = Json(Oembed {
        kind: "video",
        version: "1.0",
        provider_name: site::read(&app.store).await?.name,
        provider_url: address("/"),
        html: player(&address(&format!("{embed}{parameters}")), &title, width, height),
        title,
        author_url: channel.as_ref().map(|channel| address(&channel.page_path())),
        author_name: channel.map(|channel| channel.name),
        width,
        height,
        thumbnail_url: poster.map(|path| address(&path)),
        thumbnail_width: thumbnail.map(|(width, _)| width),
        thumbnail_height: thumbnail.map(|(_, height)| height),
    })
    .into_response();
    cross_origin::allow(response.headers_mut());
    Ok(response)
}

/// The path and the size of the largest poster within the limits.
async fn fitting_poster(app: &Library, video: &VideoRecord, query: &OembedQuery) -> Option<(String, (u32, u32))> {
    let (path, published) = (video.poster_path()?, video.published.as_ref()?);
    let fits = |size: (u32, u32)| fitted(size, query.maxwidth, query.maxheight) == size;
    let large = poster_size(published.width, published.height);
    if fits(large) {
        return Some((path, large));
    }
    let small = Some(small_size(large)).filter(|size| fits(*size))?;
    let key = match video.shown_poster() {
        Some(name) => BlobSet::Poster(name.to_owned()).key(video.id)?,
        None => VideoRecord::still_file(video.id, published.generation, "poster.jpg"),
    };
    // Without the cache or a small copy, this address would give the large poster.
    let poster = app.hot_cache.get(&key).await.ok()??;
    small_poster(&poster.content).map(|_| (format!("{path}&small=true"), small))
}

/// The size of a poster's small copy. ffmpeg rounds its width down, and its height to the nearest pixel.
fn small_size((width, height): (u32, u32)) -> (u32, u32) {
    let small_width = width * SMALL_POSTER_SIDE / SMALL_POSTER_SIDE.max(width).max(height);
    (small_width, (small_width * height + width / 2) / width)
}

/// The path in a page's address, without its first slash.
pub fn page_path(address: &str) -> Option<&str> {
    let (_, rest) = address.split_once("://")?;
    let (_, path) = rest.split_once('/')?;
    path.split(['?', '#']).next()
}

/// The parameters of the address that the player gets. `autoplay` is not among them, because anybody may paste an
/// address into a forum.
pub fn player_query(address: &str) -> Option<String> {
    let address = url::Url::parse(address).ok()?;
    let fragment = url::form_urlencoded::parse(address.fragment().unwrap_or_default().as_bytes());
    let value_of = |names: &[&str]| {
        address.query_pairs().chain(fragment).find(|(name, _)| names.contains(&name.as_ref())).map(|(_, value)| value)
    };
    let values = [
        ("t", value_of(&["t", "start"]).filter(|value| is_time(value))),
        ("end", value_of(&["end"]).filter(|value| is_time(value))),
        ("loop", value_of(&["loop"]).filter(|value| value == "1")),
        ("muted", value_of(&["muted"]).filter(|value| value == "1")),
    ];
    let pairs: Vec<_> = values.into_iter().filter_map(|(name, value)| Some(format!("{name}={}", value?))).collect();
    (!pairs.is_empty()).then(|| pairs.join("&"))
}

/// Returns true for a time in any form that the page reads.
fn is_time(text: &str) -> bool {
    (1..=20).contains(&text.len()) && text.bytes().all(|byte| b"0123456789hms:.,".contains(&byte))
}

/// The largest size with the same proportions that is within the limits.
pub fn fitted((width, height): (u32, u32), width_max: Option<u32>, height_max: Option<u32>) -> (u32, u32) {
    let (width, height) = (u64::from(width.max(1)), u64::from(height.max(1)));
    let fitted_width = u64::from(width_max.unwrap_or(u32::MAX)).min(width);
    let fitted_width = fitted_width.min(u64::from(height_max.unwrap_or(u32::MAX)) * width / height).max(1);
    let size = |pixels: u64| u32::try_from(pixels.max(1)).unwrap_or(u32::MAX);
    (size(fitted_width), size(fitted_width * height / width))
}

pub fn player(address: &str, title: &str, width: u32, height: u32) -> String {
    let (address, title) = (quick_xml::escape::escape(address), quick_xml::escape::escape(title));
    format!(
        "<iframe src=\"{address}\" title=\"{title}\" width=\"{width}\" height=\"{height}\" frameborder=\"0\" \
         allow=\"autoplay; fullscreen; picture-in-picture\" allowfullscreen></iframe>"
    )
}
