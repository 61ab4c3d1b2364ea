//! Reads what a page is about, if everybody may see that.

use jiff::Timestamp;
use triton_accounts::{Action, Identity, finds, is_visible, may_collection, may_find};
use triton_api::{
    CollectionId, UserId, VideoId,
    rest::{
        channel::ChannelName,
        video::{VideoSort, Visibility},
    },
};
use triton_metadata::store::{EntryListing, StoreError, VideoListing};
use triton_records::{ChannelRecord, CollectionRecord, StreamRecord, VideoRecord};

use super::address::Address;
use crate::library::{
    Library,
    access::stream_access::is_stream_visible,
    channels,
    collections::{collection_view::covers, entries},
    site::front_page,
};

/// The number of videos to which a page without scripts links. The sitemap has all.
const LINKED_VIDEOS: u32 = 24;

/// The subject of a page. Each list has the ids and the titles of some videos.
#[derive(Debug)]
pub enum Subject {
    /// The home page, or a list of everything, with its path.
    Start(String, Vec<(VideoId, String)>),
    About(String),
    Video(Box<OpenVideo>),
    Collection(Box<OpenCollection>),
    Channel(Box<ChannelRecord>, Vec<(VideoId, String)>),
    Stream(Box<StreamRecord>),
}

/// A video that everybody with its address may watch without a grant.
#[derive(Debug)]
pub struct OpenVideo {
    pub record: VideoRecord,
    /// False if it, or the collection that opens it, is unlisted.
    pub is_listed: bool,
    pub published_at: Timestamp,
    pub channel: Option<ChannelName>,
    /// Its home, if everybody finds that.
    pub home: Option<CollectionRecord>,
}

/// A collection that everybody with its address may watch.
#[derive(Debug)]
pub struct OpenCollection {
    pub record: CollectionRecord,
    pub channel: Option<ChannelName>,
    /// The video whose poster stands for it.
    pub cover: Option<VideoRecord>,
    pub videos: Vec<(VideoId, String)>,
}

impl Subject {
    pub(crate) async fn of(app: &Library, address: &Address<'_>) -> Result<Option<Self>, StoreError> {
        Ok(match *address {
            Address::Home => Some(Self::Start("/".to_owned(), newest(app, None).await?)),
            Address::List(name) => Some(Self::Start(format!("/{name}"), newest(app, None).await?)),
            Address::About => {
                Some(front_page::read(&app.store).await?.about).filter(|about| !about.is_empty()).map(Self::About)
            }
            Address::Video(id) => OpenVideo::find(app, id).await?.map(|video| Self::Video(Box::new(video))),
            Address::Collection(id) => OpenCollection::find(app, id).await?.map(|one| Self::Collection(Box::new(one))),
            Address::Channel(handle) => match channels::with_handle(app, handle).await? {
                Some(channel) => {
                    let videos = newest(app, Some(channel.owner)).await?;
                    Some(Self::Channel(Box::new(channel), videos))
                }
                None => None,
            },
            Address::Stream(id) => match app.store.stream(id).await? {
                Some(stream) if is_stream_visible(app, &Identity::ANYBODY, &stream.value).await? => {
                    Some(Self::Stream(Box::new(stream.value)))
                }
                _ => None,
            },
            Address::Tool | Address::ToolFor(_) | Address::Link(_) | Address::Unknown => None,
        })
    }

    /// Returns true if search engines should list its page. They list the broadcasts of a stream instead of it.
    pub(super) fn is_for_search_engines(&self) -> bool {
        match self {
            Self::Start(_, videos) | Self::Channel(_, videos) => !videos.is_empty(),
            Self::About(_) => true,
            Self::Video(video) => video.is_listed,
            Self::Collection(one) => one.record.visibility == Visibility::Public && !one.record.is_archived,
            Self::Stream(_) => false,
        }
    }
}

impl OpenVideo {
    pub(crate) async fn find(app: &Library, id: VideoId) -> Result<Option<Self>, StoreError> {
        match app.store.video(id).await? {
            Some(video) => Self::of(app, video.value).await,
            None => Ok(None),
        }
    }

    /// `None` also for a video that visitors reach only through a loan, because that needs a grant.
    pub(super) async fn of(app: &Library, record: VideoRecord) -> Result<Option<Self>, StoreError> {
        let home = app.store.home_of(&record).await?;
        if !is_visible(&Identity::ANYBODY, &record, home.as_ref(), app.now()) {
            return Ok(None);
        }
        let published_at = record.published_at(home.as_ref());
        let home = home.filter(|home| finds(&Identity::ANYBODY, home, app.now()));
        let is_listed = record.visibility != Visibility::Unlisted
            && may_find(&Identity::ANYBODY, &record, home.as_ref(), app.now());
        let channel = channels::name_of(app, record.channel_owner()).await?;
        Ok(Some(Self { record, is_listed, published_at, channel, home }))
    }
}

impl OpenCollection {
    pub(crate) async fn find(app: &Library, id: CollectionId) -> Result<Option<Self>, StoreError> {
        let record = app.store.collection(id).await?.map(|collection| collection.value);
        let Some(record) = record.filter(|one| may_collection(&Identity::ANYBODY, Action::Watch, one, app.now()))
        else {
            return Ok(None);
        };
        let listed = entries::listed(app, &Identity::ANYBODY, &record, EntryListing::default()).await?;
        let mut cover = None;
        for candidate in covers(&record, &listed).take(LINKED_VIDEOS as usize) {
            cover = OpenVideo::find(app, candidate.id).await?.map(|video| video.record);
            if cover.is_some() {
                break;
            }
        }
        let mut videos = Vec::new();
        for video in listed.iter().take(LINKED_VIDEOS as usize) {
            videos.extend(app.store.video(video.id).await?.map(|found| (video.id, found.value.title)));
        }
        let channel = channels::name_of(app, record.channel_owner()).await?;
        Ok(Some(Self { record, channel, cover, videos }))
    }
}

/// The latest public videos of the site, or of a channel.
pub(super) async fn latest(app: &Library, channel: Option<UserId>, limit: u32) -> Result<Vec<VideoRecord>, StoreError> {
    let listing = VideoListing { sort: VideoSort::Published, channel, limit, ..VideoListing::default() };
    Ok(app.store.videos(&listing).await?.into_iter().map(|(video, _)| video).collect())
}

async fn newest(app: &Library, channel: Option<UserId>) -> Result<Vec<(VideoId, String)>, StoreError> {
    Ok(latest(app, channel, LINKED_VIDEOS).await?.into_iter().map(|video| (video.id, video.title)).collect())
}
