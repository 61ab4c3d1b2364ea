//! Fills the marks of the page: the tags for link previews and search engines, and the text for browsers without scripts.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use triton_api::rest::{collection::route::FEED, site::Site, video::Visibility};
use triton_media::poster_size;
use triton_records::{ChannelRecord, VideoRecord};

use super::{
    feeds::SITE_FEED,
    plain_page, structured_data,
    subject::{OpenCollection, OpenVideo, Subject},
    summary, text,
};

/// The maximum length of a description in a preview, in characters. Chats show two or three lines.
const DESCRIPTION_CHARS_MAX: usize = 300;
const RSS: &str = "application/rss+xml";

/// Adds the site and the subject to the page. Returns `None` if the page has no marks.
pub fn page_of(page: &str, site: &Site, subject: Option<&Subject>, origin: Option<&str>) -> Option<String> {
    let mut tags = match subject.zip(origin) {
        Some((subject, origin)) => subject_tags(site, subject, origin),
        None => site_tags(site, origin),
    };
    if !site.allow_indexing || !subject.is_some_and(Subject::is_for_search_engines) {
        tags.name("robots", "noindex");
    }
    tags.property("og:site_name", &site.name);
    if let Some(accent) = &site.accent {
        // Some chats colour the preview with it. Browsers use the page's own tag, which comes first.
        tags.name("theme-color", accent);
    }
    // The page reads this before its first paint, so it needs no request and never shows the defaults.
    tags.name("site-settings", &serde_json::to_string(site).ok()?);
    let page = replaced(page, "text", &plain_page::of(site, subject))?;
    let page = replaced(&page, "preview", &tags.0)?;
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

fn subject_tags(site: &Site, subject: &Subject, origin: &str) -> Tags {
    let plain = |title: &str, description: &str, path: &str| {
        let mut tags = Tags::of_page(site, title, description, &format!("{origin}{path}"));
        tags.property("og:type", "website");
        tags.small_card(site, Some(origin));
        tags
    };
    match subject {
        Subject::Start(path, _) => {
            let mut tags = site_tags(site, Some(origin));
            tags.link("canonical", &format!("{origin}{path}"));
            tags.alternate(RSS, &format!("{origin}/{SITE_FEED}"));
            tags
        }
        Subject::About(about) => plain("About", about, "/about"),
        Subject::Video(video) => video_tags(site, video, origin),
        Subject::Collection(collection) => collection_tags(site, collection, origin),
        Subject::Channel(channel, _) => channel_tags(site, channel, origin),
        Subject::Stream(stream) => plain(&stream.title, "", &format!("/live/{}", stream.id)),
    }
}

fn site_tags(site: &Site, origin: Option<&str>) -> Tags {
    let mut tags = Tags(format!("<title>{}</title>", text(&site.name)));
    tags.describe(site.description.as_deref().unwrap_or_default());
    tags.property("og:type", "website");
    tags.property("og:title", &site.name);
    tags.small_card(site, origin);
    tags
}

fn channel_tags(site: &Site, channel: &ChannelRecord, origin: &str) -> Tags {
    let name = channel.view();
    let mut tags = Tags::of_page(site, &name.name, &channel.about, &format!("{origin}{}", name.page_path()));
    tags.property("og:type", "profile");
    tags.alternate(RSS, &format!("{origin}{}", name.feed_path()));
    if let Some(picture) = name.picture {
        tags.name("twitter:card", "summary");
        tags.property("og:image", &format!("{origin}{picture}"));
    } else {
        tags.small_card(site, Some(origin));
    }
    tags
}

fn collection_tags(site: &Site, OpenCollection { record, cover, .. }: &OpenCollection, origin: &str) -> Tags {
    let address = format!("{origin}/c/{}", record.id);
    let mut tags = Tags::of_page(site, &record.title, &record.description, &address);
    tags.offer_player(origin, &address);
    tags.property("og:type", "website");
    if record.visibility == Visibility::Public {
        tags.alternate(RSS, &format!("{origin}{}", FEED.replace("{id}", &record.id.to_string())));
    }
    tags.card(site, cover.as_ref(), origin);
    tags
}

fn video_tags(site: &Site, video: &OpenVideo, origin: &str) -> Tags {
    let record = &video.record;
    let address = format!("{origin}/v/{}", record.id);
    let mut tags = Tags::of_page(site, &record.title, &record.description, &address);
    tags.offer_player(origin, &address);
    tags.property("og:type", "video.other");
    if let Some(channel) = &video.channel {
        tags.name("author", &channel.name);
        tags.alternate(RSS, &format!("{origin}{}", channel.feed_path()));
    }
    if let Some(published) = record.playing() {
        // Chats that support this play the video inside the preview.
        tags.property("og:video:url", &format!("{origin}/embed/{}", record.id));
        tags.property("og:video:type", "text/html");
        tags.property("og:video:width", &published.width.to_string());
        tags.property("og:video:height", &published.height.to_string());
        tags.property("video:duration", &published.duration_ms.div_ceil(1000).to_string());
    }
    tags.card(site, Some(record), origin);
    if let Some(json) = structured_data::of_video(video, origin).filter(|_| video.is_listed && site.allow_indexing) {
        tags.push(&["<script type=\"application/ld+json\">", &json, "</script>"]);
    }
    tags
}

/// HTML tags. All values are escaped, because users can write anything into them.
struct Tags(String);

impl Tags {
    /// The tags that all pages with an address of their own share.
    fn of_page(site: &Site, title: &str, description: &str, address: &str) -> Self {
        let mut tags = Self(format!("<title>{} – {}</title>", text(title), text(&site.name)));
        tags.link("canonical", address);
        tags.property("og:url", address);
        tags.property("og:title", title);
        tags.name("twitter:title", title);
        tags.describe(description);
        tags
    }

    fn describe(&mut self, description: &str) {
        let description = summary(description, DESCRIPTION_CHARS_MAX);
        if !description.is_empty() {
            self.name("description", &description);
            self.property("og:description", &description);
            self.name("twitter:description", &description);
        }
    }

    fn offer_player(&mut self, origin: &str, address: &str) {
        let query = url_query(&[("url", address), ("format", "json")]);
        self.alternate("application/json+oembed", &format!("{origin}/oembed?{query}"));
    }

    /// Asks for a preview with the poster of a video, if there is one.
    fn card(&mut self, site: &Site, video: Option<&VideoRecord>, origin: &str) {
        let poster = video.and_then(|video| Some((video.poster_path()?, video.published.as_ref()?, &video.title)));
        let Some((path, published, title)) = poster else { return self.small_card(site, Some(origin)) };
        let image = format!("{origin}{path}");
        let (width, height) = poster_size(published.width, published.height);
        self.property("og:image", &image);
        self.property("og:image:type", "image/jpeg");
        self.property("og:image:width", &width.to_string());
        self.property("og:image:height", &height.to_string());
        self.property("og:image:alt", title);
        self.name("twitter:image", &image);
        self.name("twitter:card", "summary_large_image");
    }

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
        self.push(&["<meta property=\"", name, "\" content=\"", &text(value), "\" />"]);
    }

    fn name(&mut self, name: &str, value: &str) {
        self.push(&["<meta name=\"", name, "\" content=\"", &text(value), "\" />"]);
    }

    fn link(&mut self, relation: &str, address: &str) {
        self.push(&["<link rel=\"", relation, "\" href=\"", &text(address), "\" />"]);
    }

    fn alternate(&mut self, media_type: &str, address: &str) {
        self.push(&["<link rel=\"alternate\" type=\"", media_type, "\" href=\"", &text(address), "\" />"]);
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
