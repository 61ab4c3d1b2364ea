//! Serves the embedded web page. It gets every path outside the API, because its own router handles them.

use std::borrow::Cow;

use axum::{
    extract::State,
    response::{Html, IntoResponse, Redirect, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use http::{HeaderMap, HeaderValue, Method, StatusCode, header, request::Parts};
use percent_encoding::percent_decode_str;
use rust_embed::EmbeddedFile;
use triton_api::{
    CollectionId, VideoId,
    rest::lti::{self, LtiStep},
};
use triton_http::{ApiError, public_url::own_origin};
use triton_metadata::store::StoreError;

use super::feed_routes;
use crate::{
    base::http::immutable_content::IMMUTABLE,
    library::{
        Library,
        site::{
            self,
            public::{address::Address, link_preview, subject::Subject},
        },
    },
};

const NOT_BUILT: &str = "This build does not contain the web page. Run `scripts/ui.sh`, then build web-svc again.\n";

/// A copy of the only inline script of index.html.
const INLINE_SCRIPT: &str = "early-requests.js";

pub(crate) async fn page(State(app): State<Library>, parts: Parts) -> Response {
    let Parts { method, uri, headers: request, .. } = &parts;
    let path = uri.path().trim_start_matches('/');
    let of_api = ["api", "media", "docs"].iter().any(|prefix| path.split('/').next() == Some(prefix));
    if of_api || !matches!(*method, Method::GET | Method::HEAD) {
        return StatusCode::NOT_FOUND.into_response();
    }
    if let Some(clean) = without_punctuation(uri.path()) {
        let query = uri.query().map_or_default(|query| format!("?{query}"));
        return Redirect::temporary(&format!("{clean}{query}")).into_response();
    }
    match site::web_app::file(&app.store, path).await {
        Ok(Some(content)) => {
            let hash = *blake3::hash(content.as_bytes()).as_bytes();
            return answer(&app, uri.path(), path, Cow::Owned(content.into_bytes()), hash, request);
        }
        Ok(None) => {}
        Err(error) => return ApiError::from(error).into_response(),
    }
    match (app.page_files)(path) {
        Some(file) => {
            let compressed = compressed(&app, path, request);
            let is_compressed = compressed.is_some();
            let file = compressed.unwrap_or(file);
            let mut response = answer(&app, uri.path(), path, file.data, file.metadata.sha256_hash(), request);
            response.headers_mut().insert(header::VARY, HeaderValue::from_static("accept-encoding"));
            if is_compressed {
                response.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
            }
            response
        }
        // Answer 404 for a missing asset. The HTML page in its place would only be confusing.
        None if path.starts_with("assets/") => StatusCode::NOT_FOUND.into_response(),
        None => {
            Box::pin(document(&app, path, &parts)).await.unwrap_or_else(|error| ApiError::from(error).into_response())
        }
    }
}

/// The page for an unknown address, and for everything that the visitor may not know of. It offers to sign in.
pub(crate) async fn not_found(app: &Library, path: &str, request: &HeaderMap) -> Response {
    let Some(page) = html(app, None, request).await else { return not_built() };
    // Without the request's headers, the answer cannot become a 304, which would keep an earlier status.
    let mut response = html_answer(app, path, page, &HeaderMap::new());
    *response.status_mut() = StatusCode::NOT_FOUND;
    response
}

/// The answer for a path that is no file of the page's build.
async fn document(app: &Library, path: &str, parts: &Parts) -> Result<Response, StoreError> {
    let Parts { uri, headers: request, .. } = parts;
    if let Some(file) = feed_routes::fixed_file(app, path, request).await? {
        return Ok(file);
    }
    let address = Address::of(path);
    // Without the subject, the page still works. It then gets the cause from the API.
    let warn = |error: &StoreError| tracing::warn!(%error, "cannot read the subject of a page");
    let found = Subject::of(app, &address).await.inspect_err(warn);
    match &found {
        Ok(Some(Subject::Channel(channel, _))) if address != Address::Channel(&channel.handle.to_string()) => {
            // Browsers must not remember this, because the channel can return to its former handle.
            let headers =
                [(header::LOCATION, channel.view().page_path()), (header::CACHE_CONTROL, "no-cache".to_owned())];
            return Ok((StatusCode::MOVED_PERMANENTLY, headers).into_response());
        }
        Ok(None) if !address.exists_for(app, parts).await.inspect_err(warn).unwrap_or(true) => {
            return Ok(not_found(app, uri.path(), request).await);
        }
        _ => {}
    }
    let Some(page) = html(app, found.ok().flatten().as_ref(), request).await else { return Ok(not_built()) };
    let mut response = html_answer(app, uri.path(), page, request);
    if let Some(frames) = frames_of_course(app, uri.path()).await? {
        response.headers_mut().extend(policy_for(app, &frames));
    }
    Ok(response)
}

fn html_answer(app: &Library, path: &str, page: String, request: &HeaderMap) -> Response {
    let hash = *blake3::hash(page.as_bytes()).as_bytes();
    answer(app, path, "index.html", Cow::Owned(page.into_bytes()), hash, request)
}

fn not_built() -> Response {
    (StatusCode::SERVICE_UNAVAILABLE, NOT_BUILT).into_response()
}

/// The page for a step of a launch. It contains secrets, so other sites may not read it, and only `frames` may show it.
pub(crate) async fn with_step(app: &Library, step: &LtiStep, frames: &[String], request: &HeaderMap) -> Response {
    let Some(page) = html(app, None, request).await else { return not_built() };
    let step = serde_json::json!(step).to_string();
    let tag = format!(r#"<meta name="lti-step" content="{}"></head>"#, quick_xml::escape::escape(step.as_str()));
    let headers = [(header::X_CONTENT_TYPE_OPTIONS, "nosniff"), (header::REFERRER_POLICY, "same-origin")];
    (policy_for(app, frames), headers, Html(page.replacen("</head>", &tag, 1))).into_response()
}

/// The sites of the platform, if this is a page of one of its courses. Such a page ignores cookies, and has no menu.
async fn frames_of_course(app: &Library, path: &str) -> Result<Option<Vec<String>>, StoreError> {
    let id = path.strip_prefix(lti::route::COURSE_PAGES).and_then(|rest| rest.split('/').next()?.parse().ok());
    let Some(id) = id else { return Ok(None) };
    let Some(course) = app.store.collection(id).await?.and_then(|collection| collection.value.course) else {
        return Ok(None);
    };
    Ok(app.accounts.platform(course.platform).await?.map(|platform| platform.value.frame_sources().collect()))
}

/// Allows browsers to load resources only from this service, and media also from its cache.
fn source_policy(app: &Library) -> String {
    let cache = app.media_url.as_ref().map_or_default(|url| format!(" {url}"));
    let inline = (app.page_files)(INLINE_SCRIPT)
        .map_or_default(|script| format!(" 'sha256-{}'", STANDARD.encode(script.metadata.sha256_hash())));
    format!(
        "default-src 'self'; img-src 'self' data: blob:; media-src 'self' blob:{cache}; connect-src 'self'{cache}; \
         script-src 'self'{inline}; style-src 'self' 'unsafe-inline'; worker-src 'self' blob:; base-uri 'self'; \
         object-src 'none'"
    )
}

/// The header that lets only these sites show a page in a frame.
fn policy_for(app: &Library, frames: &[String]) -> HeaderMap {
    let sources = if frames.is_empty() { "'none'".to_owned() } else { frames.join(" ") };
    let policy = HeaderValue::try_from(format!("{}; frame-ancestors {sources}", source_policy(app)));
    let policy = policy.unwrap_or(HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'"));
    HeaderMap::from_iter([(header::CONTENT_SECURITY_POLICY, policy)])
}

/// Removes punctuation after an id or a token. Mail programs and chats take it from the sentence around a link.
pub fn without_punctuation(path: &str) -> Option<&str> {
    let folder = ["/v/", "/c/", "/s/", "/cs/", "/live/", "/l/", "/hand-in/", "/invite/", "/password/"]
        .into_iter()
        .find(|folder| path.starts_with(folder))?;
    let is_of_name = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_');
    let name_bytes = path.get(folder.len()..)?.find(|letter| !is_of_name(letter)).filter(|bytes| *bytes > 0)?;
    let (clean, rest) = path.split_at_checked(folder.len() + name_bytes)?;
    let rest = percent_decode_str(rest).decode_utf8().ok()?;
    rest.chars().all(|letter| !letter.is_alphanumeric() && !matches!(letter, '/' | '-' | '_')).then_some(clean)
}

/// The compressed form of a file, which the build of the page has made.
fn compressed(app: &Library, path: &str, request: &HeaderMap) -> Option<EmbeddedFile> {
    let accepted = request.get(header::ACCEPT_ENCODING)?.to_str().ok()?;
    let accepts_gzip = accepted.split(',').any(|coding| coding.trim() == "gzip");
    accepts_gzip.then(|| (app.page_files)(&format!("{path}.gz")))?
}

/// The document, with the settings of the site and the subject. Without them, it still works. `None` if the build has no page.
async fn html(app: &Library, subject: Option<&Subject>, request: &HeaderMap) -> Option<String> {
    let index = (app.page_files)("index.html")?;
    let index = String::from_utf8_lossy(&index.data);
    let warn = |error: &StoreError| tracing::warn!(%error, "cannot add the settings to a page");
    let site = site::read(&app.store).await.inspect_err(warn).ok();
    let origin = own_origin(app.public_url.as_deref(), request);
    let filled = site.and_then(|site| link_preview::page_of(&index, &site, subject, origin.as_deref()));
    Some(filled.unwrap_or_else(|| index.into_owned()))
}

/// Returns true if the page shows nothing but a player at this path. At every other one, it may show its menu, and
/// another site could trick people into using that.
pub fn is_embed(path: &str) -> bool {
    let Some(name) = path.strip_prefix("/embed/") else { return false };
    match name.split_once('/') {
        Some(("s" | "cs", token)) => token.len() == 32 && token.bytes().all(|byte| byte.is_ascii_hexdigit()),
        Some(("c", id)) => id.parse::<CollectionId>().is_ok(),
        _ => name.parse::<VideoId>().is_ok(),
    }
}

/// The answer with a file of the page. `path` is the requested path, from which only embeds may be shown in frames of
/// other sites.
fn answer(
    app: &Library,
    path: &str,
    file: &str,
    content: Cow<'static, [u8]>,
    hash: [u8; 32],
    request: &HeaderMap,
) -> Response {
    let frames = if is_embed(path) { app.embed_origins.as_deref() } else { Some("'self'") };
    let policy = match frames {
        Some(origins) => format!("{}; frame-ancestors {origins}", source_policy(app)),
        // The value `*` would allow all websites, but not the pages in apps.
        None => source_policy(app),
    };
    let hash = hex::encode(hash);
    // The file names of assets contain their hash.
    let cache = if file.starts_with("assets/") { IMMUTABLE } else { "no-cache" };
    let headers = [
        (header::ETAG, format!("\"{hash}\"")),
        (header::CACHE_CONTROL, cache.to_owned()),
        (header::CONTENT_SECURITY_POLICY, policy),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff".to_owned()),
        (header::REFERRER_POLICY, "same-origin".to_owned()),
        // WordPress puts players into a sandboxed frame. For browsers, the player's files then belong to another site.
        (header::ACCESS_CONTROL_ALLOW_ORIGIN, "*".to_owned()),
    ];
    // A proxy that compresses makes the tag weak, or adds a suffix.
    if request.get(header::IF_NONE_MATCH).and_then(|tags| tags.to_str().ok()).is_some_and(|tags| tags.contains(&hash)) {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    let media_type = mime_guess::from_path(file).first_or_octet_stream().to_string();
    (headers, [(header::CONTENT_TYPE, media_type)], content).into_response()
}
