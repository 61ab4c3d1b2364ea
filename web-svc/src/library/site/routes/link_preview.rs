//! Link previews for chats and search results: Open Graph and Twitter card tags.
//!
//! Their crawlers run no scripts, so the tags must be part of the HTML.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use quick_xml::escape::escape;
use triton_accounts::{Action, Identity, may, may_collection};
use triton_api::rest::{collection::route::FEED, site::Site, video::Visibility};
use triton_media::poster_size;
use triton_metadata::store::StoreError;
use triton_records::{CollectionRecord, StreamRecord, VideoRecord};

use crate::library::{Library, access::visible_video};

/// The maximum length of a description in a preview, in characters. Chats show two or three lines.
const DESCRIPTION_CHARS_MAX: usize = 300;

/// The subject of a page, if everybody may watch it.
#[derive(Debug)]
pub enum Subject {
    Video(Box<VideoRecord>, Visibility),
    Collection(Box<CollectionRecord>),
    Stream(Box<StreamRecord>),
}

impl Subject {
    /// Reads the subject of the page at `path`, which has no leading slash.
    pub(super) async fn of(app: &Library, path: &str) -> Result<Option<Self>, StoreError> {
        let path = path.trim_end_matches('/');
        if let Some(id) = path.trim_start_matches("embed/").strip_prefix("c/").and_then(|id| id.parse().ok()) {
            let collection = app.store.collection(id).await?.map(|collection| Box::new(collection.value));
            return Ok(collection
                .filter(|found| may_collection(&Identity::ANYBODY, Action::Watch, found, app.now()))
                .map(Self::Collection));
        }
        if let Some(id) = path.strip_prefix("live/").and_then(|id| id.parse().ok()) {
            let Some(stream) = app.store.stream(id).await? else { return Ok(None) };
            let video = stream.value.as_video(app.now());
            let is_open =
                may(&Identity::ANYBODY, Action::Watch, &video, app.store.home_of(&video).await?.as_ref(), app.now());
            return Ok(is_open.then(|| Self::Stream(Box::new(stream.value))));
        }
        let id = path.strip_prefix("v/").or_else(|| path.strip_prefix("embed/"));
        let Some(id) = id.and_then(|id| id.parse().ok()) else { return Ok(None) };
        let Some(video) = visible_video(app, &Identity::ANYBODY, id).await? else { return Ok(None) };
        let home = app.store.home_of(&video).await?;
        // A preview lasts, so it cannot use the grant that a loan needs.
        if !may(&Identity::ANYBODY, Action::Watch, &video, home.as_ref(), app.now()) {
            return Ok(None);
        }
        let visibility = match (video.visibility, home) {
            (Visibility::Internal | Visibility::Private, Some(home)) => home.visibility,
            (own, _) => own,
        };
        Ok(Some(Self::Video(Box::new(video), visibility)))
    }
}

/// Adds the tags of the site and of the subject to the page. Returns `None` if the page has no marks.
pub fn page_of(page: &str, site: &Site, subject: Option<&Subject>, origin: Option<&str>) -> Option<String> {
    let mut tags = match subject.zip(origin) {
        Some((Subject::Video(video, visibility), origin)) => video_tags(site, video, *visibility, origin),
        Some((Subject::Collection(collection), origin)) => collection_tags(site, collection, origin),
        Some((Subject::Stream(stream), origin)) => stream_tags(site, stream, origin),
        None => site_tags(site, origin),
    };
    tags.property("og:site_name", &site.name);
    if let Some(accent) = &site.accent {
        // Some chats colour the preview with it. Browsers use the page's own tag, which comes first.
        tags.name("theme-color", accent);
    }
    // The page reads this before its first paint, so it needs no request and never shows the defaults.
    tags.name("site-settings", &serde_json::to_string(site).ok()?);
    let page = replaced(page, "preview", &tags.0)?;
    let Some(logo) = &site.logo else { return Some(page) };
    let mut icon = Tags(String::new());
    icon.link("icon", &logo.url);
    replaced(&page, "icon", &icon.0)
}

/// Replaces the part of the page between `<!--mark-->` and `<!--/mark-->`.
fn replaced(page: &str, mark: &str, tags: &str) -> Option<String> {
    let (before, rest) = page.split_once(&format!("<!--{mark}-->"))?;
    let (_, after) = rest.split_once(&format!("<!--/{mark}-->"))?;
    Some(format!("{before}{tags}{after}"))
}

fn site_tags(site: &Site, origin: Option<&str>) -> Tags {
    let mut tags = Tags(format!("<title>{}</title>", escape(&site.name)));
    tags.name("description", "A self-hosted video platform.");
    tags.property("og:type", "website");
    tags.property("og:title", &site.name);
    tags.small_card(site, origin);
    tags
}

fn collection_tags(site: &Site, collection: &CollectionRecord, origin: &str) -> Tags {
    let CollectionRecord { id, title, description, visibility, .. } = collection;
    let mut tags = subject_tags(site, title, description, *visibility, origin, &format!("/c/{id}"));
    tags.property("og:type", "website");
    if *visibility == Visibility::Public {
        tags.alternate("application/rss+xml", &format!("{origin}{}", FEED.replace("{id}", &id.to_string())));
    }
    tags.small_card(site, Some(origin));
    tags
}

fn stream_tags(site: &Site, stream: &StreamRecord, origin: &str) -> Tags {
    let mut tags = Tags(format!("<title>{} – {}</title>", escape(&stream.title), escape(&site.name)));
    // Search engines should list the videos of its broadcasts instead.
    tags.name("robots", "noindex");
    tags.property("og:type", "website");
    tags.property("og:url", &format!("{origin}/live/{}", stream.id));
    tags.property("og:title", &stream.title);
    tags.small_card(site, Some(origin));
    tags
}

/// The tags that videos and collections share.
fn subject_tags(site: &Site, title: &str, description: &str, visibility: Visibility, origin: &str, path: &str) -> Tags {
    let (address, description) = (format!("{origin}{path}"), summary(description));
    let mut tags = Tags(format!("<title>{} – {}</title>", escape(title), escape(&site.name)));
    tags.link("canonical", &address);
    if visibility == Visibility::Unlisted {
        tags.name("robots", "noindex");
    }
    let query = url_query(&[("url", &address), ("format", "json")]);
    tags.alternate("application/json+oembed", &format!("{origin}/oembed?{query}"));
    tags.property("og:url", &address);
    tags.property("og:title", title);
    tags.name("twitter:title", title);
    if !description.is_empty() {
        tags.name("description", &description);
        tags.property("og:description", &description);
        tags.name("twitter:description", &description);
    }
    tags
}

fn video_tags(site: &Site, video: &VideoRecord, visibility: Visibility, origin: &str) -> Tags {
    let title = &video.title;
    let mut tags = subject_tags(site, title, &video.description, visibility, origin, &format!("/v/{}", video.id));
    tags.property("og:type", "video.other");
    let Some(published) = &video.published else {
        tags.small_card(site, Some(origin));
        return tags;
    };
    // Chats that support this play the video inside the preview.
    tags.property("og:video:url", &format!("{origin}/embed/{}", video.id));
    tags.property("og:video:type", "text/html");
    tags.property("og:video:width", &published.width.to_string());
    tags.property("og:video:height", &published.height.to_string());
    tags.property("video:duration", &published.duration_ms.div_ceil(1000).to_string());
    if let Some(path) = video.poster_path() {
        let image = format!("{origin}{path}");
        let (width, height) = poster_size(published.width, published.height);
        tags.property("og:image", &image);
        tags.property("og:image:type", "image/jpeg");
        tags.property("og:image:width", &width.to_string());
        tags.property("og:image:height", &height.to_string());
        tags.property("og:image:alt", title);
        tags.name("twitter:image", &image);
        tags.name("twitter:card", "summary_large_image");
    } else {
        tags.small_card(site, Some(origin));
    }
    tags
}

/// HTML tags. All values are escaped, because users can write anything into them.
struct Tags(String);

impl Tags {
    /// Asks for a preview without a poster. It shows the logo, if the site has one.
    fn small_card(&mut self, site: &Site, origin: Option<&str>) {
        self.name("twitter:card", "summary");
        if let Some((logo, origin)) = site.logo.as_ref().zip(origin) {
            self.property("og:image", &format!("{origin}{}", logo.url));
            self.property("og:image:width", &logo.width.to_string());
            self.property("og:image:height", &logo.height.to_string());
        }
    }

    fn property(&mut self, name: &str, value: &str) {
        self.push(&["<meta property=\"", name, "\" content=\"", &escape(value), "\" />"]);
    }

    fn name(&mut self, name: &str, value: &str) {
        self.push(&["<meta name=\"", name, "\" content=\"", &escape(value), "\" />"]);
    }

    fn link(&mut self, relation: &str, address: &str) {
        self.push(&["<link rel=\"", relation, "\" href=\"", &escape(address), "\" />"]);
    }

    fn alternate(&mut self, media_type: &str, address: &str) {
        self.push(&["<link rel=\"alternate\" type=\"", media_type, "\" href=\"", &escape(address), "\" />"]);
    }

    fn push(&mut self, pieces: &[&str]) {
        self.0.push_str("\n    ");
        self.0.extend(pieces.iter().copied());
    }
}

fn url_query(pairs: &[(&str, &str)]) -> String {
    let encode = |text| utf8_percent_encode(text, NON_ALPHANUMERIC);
    pairs.iter().map(|(name, value)| format!("{name}={}", encode(value))).collect::<Vec<_>>().join("&")
}

/// The beginning of a text, on one line.
fn summary(text: &str) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    match line.char_indices().nth(DESCRIPTION_CHARS_MAX) {
        Some((end, _)) => format!("{}…", line.get(..end).unwrap_or_default().trim_end()),
        None => line,
    }
}
