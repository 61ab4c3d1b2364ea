//! The RSS feeds of the site, of channels and of collections.

use std::collections::BTreeMap;

use jiff::{fmt::rfc2822, tz::TimeZone};
use triton_accounts::{Identity, is_visible, may_download};
use triton_api::rest::{channel::ChannelName, collection::route::FEED, site::Site, video::route::EPISODE};
use triton_metadata::store::{EntryListing, StoreError};
use triton_records::{ChannelRecord, CollectionRecord, VideoRecord};

use super::{
    element,
    subject::{OpenVideo, latest},
    text,
};
use crate::library::{Library, access::visible_video, channels, collections::entries, playback::episode::Episode};

/// The file name of the feeds of the site and of channels.
pub(crate) const SITE_FEED: &str = "feed.xml";
pub(crate) const MEDIA_TYPE: &str = "application/rss+xml; charset=utf-8";
/// The number of videos in a feed.
const ITEMS_MAX: u32 = 200;

/// The content of a feed. The paths are relative to the origin.
pub(crate) struct Feed {
    title: String,
    description: String,
    author: Option<String>,
    page_path: String,
    own_path: String,
    image_path: Option<String>,
    videos: Vec<VideoRecord>,
}

impl Feed {
    pub(crate) async fn of_site(app: &Library, site: &Site) -> Result<Self, StoreError> {
        Ok(Self {
            title: site.name.clone(),
            description: site.description.clone().unwrap_or_else(|| site.name.clone()),
            author: None,
            page_path: "/".to_owned(),
            own_path: format!("/{SITE_FEED}"),
            image_path: logo_path(site),
            videos: latest(app, None, ITEMS_MAX).await?,
        })
    }

    pub(crate) async fn of_channel(app: &Library, site: &Site, channel: &ChannelRecord) -> Result<Self, StoreError> {
        let name = channel.view();
        Ok(Self {
            title: name.name.clone(),
            description: if channel.about.is_empty() { name.name.clone() } else { channel.about.clone() },
            page_path: name.page_path(),
            own_path: name.feed_path(),
            author: Some(name.name),
            image_path: name.picture.or_else(|| logo_path(site)),
            videos: latest(app, Some(channel.owner), ITEMS_MAX).await?,
        })
    }

    /// The editors of a collection get the same feed as its readers, who have no session.
    pub(crate) async fn of_collection(
        app: &Library,
        site: &Site,
        collection: &CollectionRecord,
    ) -> Result<Self, StoreError> {
        let mut listed = entries::listed(app, &Identity::ANYBODY, collection, EntryListing::default()).await?;
        listed.retain(|video| video.duration_ms.is_some());
        listed.sort_unstable_by_key(|video| video.id);
        let newest = listed.iter().rev().take(ITEMS_MAX as usize);
        let mut videos = Vec::new();
        for video in newest.clone() {
            videos.extend(visible_video(app, &Identity::ANYBODY, video.id).await?);
        }
        // Without a chosen cover, the oldest poster keeps the picture of a podcast steady.
        let mut image_path = None;
        for candidate in listed.iter().filter(|video| collection.cover == Some(video.id)).chain(newest.rev()) {
            image_path = OpenVideo::find(app, candidate.id).await?.and_then(|video| video.record.poster_path());
            if image_path.is_some() {
                break;
            }
        }
        Ok(Self {
            title: collection.title.clone(),
            description: collection.description.clone(),
            author: channels::name_of(app, collection.channel_owner()).await?.map(|channel| channel.name),
            page_path: format!("/c/{}", collection.id),
            own_path: FEED.replace("{id}", &collection.id.to_string()),
            image_path: image_path.or_else(|| logo_path(site)),
            videos,
        })
    }

    pub(crate) async fn into_xml(self, app: &Library, origin: &str) -> Result<String, StoreError> {
        let mut items = String::new();
        for video in self.videos.iter().filter(|video| video.playing().is_some()) {
            let home = app.store.home_of(video).await?;
            let channel = channels::name_of(app, video.channel_owner()).await?;
            items.push_str(&item(video, home.as_ref(), channel.as_ref(), origin, app.now()));
        }
        let [title, description] = [&self.title, &self.description].map(|value| text(value));
        let [link, own] = [&self.page_path, &self.own_path].map(|path| text(&format!("{origin}{path}")));
        let language = element("language", self.language().as_deref());
        let author = element("itunes:author", self.author.as_deref());
        let image = self.image_path.map_or_else(String::new, |path| {
            let url = text(&format!("{origin}{path}"));
            format!("<image><url>{url}</url><title>{title}</title><link>{link}</link></image>\n<itunes:image href=\"{url}\"/>\n")
        });
        Ok(format!(
            r#"<?xml version="1.0" encoding="UTF-8"?>
<rss version="2.0" xmlns:atom="http://www.w3.org/2005/Atom" xmlns:media="http://search.yahoo.com/mrss/" xmlns:itunes="http://www.itunes.com/dtds/podcast-1.0.dtd" xmlns:dc="http://purl.org/dc/elements/1.1/">
<channel>
<title>{title}</title>
<link>{link}</link>
<description>{description}</description>{language}{author}
<atom:link href="{own}" rel="self" type="application/rss+xml"/>
{image}{items}</channel>
</rss>
"#
        ))
    }

    /// The language in which most of the videos have captions.
    fn language(&self) -> Option<String> {
        let mut counts = BTreeMap::<String, u32>::new();
        for caption in self.videos.iter().flat_map(|video| video.shown_captions()) {
            *counts.entry(caption.record.language.to_string()).or_default() += 1;
        }
        counts.remove("und");
        counts.into_iter().max_by_key(|(_, count)| *count).map(|(language, _)| language)
    }
}

fn item(
    video: &VideoRecord,
    home: Option<&CollectionRecord>,
    channel: Option<&ChannelName>,
    origin: &str,
    now: jiff::Timestamp,
) -> String {
    let (id, title, origin) = (video.id, text(&video.title), text(origin));
    // Readers take a description for HTML.
    let description = text(&text(&video.description).replace('\n', "<br>"));
    let date = rfc2822::to_string(&video.published_at(home).to_zoned_datetime(TimeZone::UTC)).unwrap_or_default();
    let author = element("dc:creator", channel.map(|channel| channel.name.as_str()));
    let published = video.published.as_ref().filter(|_| !video.is_on_air());
    let duration =
        element("itunes:duration", published.map(|one| one.duration_ms.div_ceil(1000).to_string()).as_deref());
    // The addresses in a feed have no grant, which a loan needs.
    let poster = video.poster_path().filter(|_| is_visible(&Identity::ANYBODY, video, home, now));
    let poster = poster.map_or_default(|path| format!(r#"<media:thumbnail url="{origin}{}"/>"#, text(&path)));
    let episode = Episode::of(video).filter(|_| may_download(&Identity::ANYBODY, video, home, now));
    let file = episode.map_or_else(String::new, |episode| {
        let path = EPISODE.replace("{id}", &id.to_string()).replace("{file}", &episode.name);
        let (bytes, media_type) = (episode.announced_bytes, episode.media_type);
        format!(r#"<enclosure url="{origin}{path}" length="{bytes}" type="{media_type}"/>"#)
    });
    format!(
        "<item><title>{title}</title><link>{origin}/v/{id}</link><guid isPermaLink=\"false\">{id}</guid>\
         <pubDate>{date}</pubDate><description>{description}</description>{author}{duration}{poster}{file}</item>\n"
    )
}

fn logo_path(site: &Site) -> Option<String> {
    site.logo.as_ref().map(|logo| logo.url.clone())
}
