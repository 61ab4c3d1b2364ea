//! `robots.txt`, and the sitemap (<https://www.sitemaps.org/protocol.html>) with Google's extension for videos.
//!
//! A small site has one file. That of a large one is an index of parts, whose names have a period of uploads. So a part is found
//! without counting the videos before it, and every web service gives it the same content.

use jiff::Timestamp;
use triton_api::rest::{site::Site, video::VideoSort};
use triton_metadata::store::{ChannelListing, CollectionListing, ListViewer, StoreError, VideoListing};

use super::{element, subject::OpenVideo, summary, text};
use crate::library::{Library, channels};

pub(crate) const MEDIA_TYPE: &str = "application/xml; charset=utf-8";
const VIDEOS_PER_PART: usize = 1_000;
/// A part can have more videos, because those of one millisecond stay together.
const PART_VIDEOS_MAX: u32 = 3_000;
/// The maximum number of channels, and of collections. A file may have 50,000 addresses.
const PAGES_MAX: usize = 20_000;
/// The limits of Google's schema.
const TITLE_CHARS_MAX: usize = 100;
const DESCRIPTION_CHARS_MAX: usize = 2_048;
const DURATION_MAX_S: u64 = 8 * 60 * 60;
const TAGS_MAX: usize = 32;

const HEAD: &str = r#"<?xml version="1.0" encoding="UTF-8"?>"#;
const NAMESPACE: &str = "http://www.sitemaps.org/schemas/sitemap/0.9";
const VIDEO_NAMESPACE: &str = "http://www.google.com/schemas/sitemap-video/1.1";

/// The paths that cost much and help no search engine. Pages stay allowed even if indexing is off: a crawler has to fetch a page
/// to see its `noindex`, and would otherwise list its bare address.
const DISALLOWED: [&str; 7] = [
    "/search",
    "/docs",
    "/api/v1/search",
    "/api/v1/download",
    "/api/v1/videos/*/download",
    "/api/v1/videos/*/events",
    "/api/v1/collections/*/download",
];

pub(crate) fn robots(site: &Site, origin: &str) -> String {
    let rules = DISALLOWED.map(|path| format!("Disallow: {path}\n")).concat();
    let end = if site.allow_indexing {
        format!("Sitemap: {origin}/sitemap.xml")
    } else {
        "# Every page of this site says noindex.".to_owned()
    };
    format!("User-agent: *\n{rules}\n{end}\n")
}

/// The content of the sitemap, or of its part, with this file name. `None` if there is no such file.
pub(crate) async fn file(app: &Library, site: &Site, name: &str, origin: &str) -> Result<Option<String>, StoreError> {
    let part = name.strip_prefix("sitemap").and_then(|rest| rest.strip_suffix(".xml")).filter(|_| site.allow_indexing);
    let entries = match part {
        Some("") => {
            let borders = app.store.times_dividing_public_videos(VIDEOS_PER_PART).await?;
            if !borders.is_empty() {
                return Ok(Some(index(&borders, origin)));
            }
            pages(app, site, origin).await? + &videos(app, (None, None), origin).await?
        }
        Some("-pages") => pages(app, site, origin).await?,
        Some(part) => match period_in(part) {
            Some(period) => videos(app, period, origin).await?,
            None => String::new(),
        },
        None => String::new(),
    };
    // The schema allows no empty list.
    let list =
        || format!("{HEAD}\n<urlset xmlns=\"{NAMESPACE}\" xmlns:video=\"{VIDEO_NAMESPACE}\">\n{entries}</urlset>\n");
    Ok((!entries.is_empty()).then(list))
}

/// The start and the end of the uploads in a part. The first part has no start, and the last one no end.
type Period = (Option<Timestamp>, Option<Timestamp>);

fn index(borders: &[Timestamp], origin: &str) -> String {
    let names: Vec<String> = borders.iter().map(|time| time.as_millisecond().to_string()).collect();
    let starts = ["first"].into_iter().chain(names.iter().map(String::as_str));
    let ends = names.iter().map(String::as_str).chain(["last"]);
    let parts = ["pages".to_owned()].into_iter().chain(starts.zip(ends).map(|(start, end)| format!("{start}-{end}")));
    let entry = |part| format!("<sitemap><loc>{}/sitemap-{part}.xml</loc></sitemap>\n", text(origin));
    format!("{HEAD}\n<sitemapindex xmlns=\"{NAMESPACE}\">\n{}</sitemapindex>\n", parts.map(entry).collect::<String>())
}

fn period_in(part: &str) -> Option<Period> {
    let (start, end) = part.strip_prefix('-')?.split_once('-')?;
    let time = |name: &str| Timestamp::from_millisecond(name.parse().ok()?).ok();
    let since = if start == "first" { None } else { Some(time(start)?) };
    let before = if end == "last" { None } else { Some(time(end)?) };
    Some((since, before))
}

/// The entries of the home page, the About page, the channels and the collections.
async fn pages(app: &Library, site: &Site, origin: &str) -> Result<String, StoreError> {
    let mut paths = vec!["/".to_owned()];
    paths.extend(site.has_about.then(|| "/about".to_owned()));
    let with_videos_for = Some(ListViewer::Public);
    for found in
        app.store.channels(&ChannelListing { with_videos_for, limit: PAGES_MAX, ..ChannelListing::default() }).await?
    {
        paths.extend(channels::name_of(app, found.id.parse().ok()).await?.map(|channel| channel.page_path()));
    }
    let collections =
        app.store.collections(&CollectionListing { limit: PAGES_MAX, ..CollectionListing::default() }).await?;
    paths.extend(collections.iter().map(|collection| format!("/c/{}", collection.id)));
    Ok(paths.iter().map(|path| entry(&format!("{origin}{path}"), "")).collect())
}

async fn videos(app: &Library, (since, before): Period, origin: &str) -> Result<String, StoreError> {
    let listing =
        VideoListing { sort: VideoSort::Oldest, since, before, limit: PART_VIDEOS_MAX, ..VideoListing::default() };
    let mut entries = String::new();
    for (record, _) in app.store.videos(&listing).await? {
        let Some(video) = OpenVideo::of(app, record).await?.filter(|video| video.is_listed) else { continue };
        let details = video_details(&video, origin).unwrap_or_default();
        entries.push_str(&entry(&format!("{origin}/v/{}", video.record.id), &details));
    }
    Ok(entries)
}

fn entry(address: &str, details: &str) -> String {
    format!("<url><loc>{}</loc>{details}</url>\n", text(address))
}

/// The schema fixes the order of the elements. `None` without a poster, which it requires.
fn video_details(OpenVideo { record, published_at, channel, .. }: &OpenVideo, origin: &str) -> Option<String> {
    let description = if record.description.trim().is_empty() { &record.title } else { &record.description };
    let duration_s = record.playing()?.duration_ms.div_ceil(1000);
    let details = [
        ("thumbnail_loc", Some(format!("{origin}{}", record.poster_path()?))),
        ("title", Some(summary(&record.title, TITLE_CHARS_MAX))),
        ("description", Some(summary(description, DESCRIPTION_CHARS_MAX))),
        ("player_loc", Some(format!("{origin}/embed/{}", record.id))),
        ("duration", (1..=DURATION_MAX_S).contains(&duration_s).then(|| duration_s.to_string())),
        ("expiration_date", record.available_until.map(|end| format!("{end:.0}"))),
        ("publication_date", Some(format!("{published_at:.0}"))),
    ];
    let tags = record.tags.iter().take(TAGS_MAX).map(|tag| ("tag", Some(tag.clone())));
    let uploader = ("uploader", channel.as_ref().map(|channel| channel.name.clone()));
    let elements = details.into_iter().chain(tags).chain([uploader]);
    let content: String = elements.map(|(name, value)| element(&format!("video:{name}"), value.as_deref())).collect();
    Some(format!("<video:video>{content}</video:video>"))
}
