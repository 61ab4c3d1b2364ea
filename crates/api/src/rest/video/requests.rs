//! The bodies and parameters of requests about videos.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{SharedWith, VideoState, Visibility};
use crate::{
    CollectionId, json_object,
    rest::{
        account::present,
        caption::CaptionFilter,
        library::Tag,
        schema::{Binary, Name},
    },
};

/// Changes to a video. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct VideoPatch {
    /// The title, at most 300 characters and not empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 300, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub title: Option<String>,
    /// The description, at most 10,000 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 10_000)]
    pub description: Option<String>,
    /// The audience that can find the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visibility: Option<Visibility>,
    /// The people and groups with whom the video is shared while it is private.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub shared_with: Option<SharedWith>,
    /// Set this to false so that only the people who manage the video can download it. It also applies to share links.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_download: Option<bool>,
    /// True gives the uploaded file to everybody who may download the video, unless it is cut. That file can contain the place
    /// of the recording, and scenes that do not play. The offer does not cover a later file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offer_original: Option<bool>,
    /// True turns on all discussions of the video. False hides their comments, except in collections that allow comments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_comments: Option<bool>,
    /// True lets visitors read the comments that people write for them from now on. The site has to allow this, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_comments: Option<bool>,
    /// Set this to true to hide the slides from their list and from the search.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slides_hidden: Option<bool>,
    /// The new home, which the caller must be allowed to edit. Null takes the video out of its home.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<CollectionId>)]
    pub collection: Option<Option<CollectionId>>,
    /// Replaces the tags. A video has at most 50.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<Tag>>, max_items = 50)]
    pub tags: Option<Vec<String>>,
    /// Adds these tags.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<Tag>>, max_items = 50)]
    pub add_tags: Option<Vec<String>>,
    /// Removes these tags.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<Tag>>, max_items = 50)]
    pub remove_tags: Option<Vec<String>>,
    /// The time of the recording, in the years 1800 to 2200. Null if it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub recorded_at: Option<Option<Timestamp>>,
    /// Keeps the video from its audience and its links until this time, in the years 1800 to 2200. Null for at once.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub available_from: Option<Option<Timestamp>>,
    /// Ends the access of its audience, its loans and its links at this time, in the years 1800 to 2200. Null for never.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub available_until: Option<Option<Timestamp>>,
    /// The user name of the new owner, into whose quota the video must fit. Only for the owner and administrators.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Name>)]
    pub owner: Option<String>,
    /// True releases a draft, a hand-in or a recovered video to its audience. False takes the first two back.
    /// Other videos ignore it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub released: Option<bool>,
    /// False takes the video out of its owner's channel. Only the owner may set it to true. Hand-ins begin outside of the
    /// channel, and so does a video with a new owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channel: Option<bool>,
}

/// Parameters of the list of related videos.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct RelatedQuery {
    /// The number of videos, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
}

/// Parameters of a single video.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ShowQuery {
    /// The collection through which the caller came. If it is the video's home, the answer names it even if it is unlisted.
    /// If the video is lent to it, `loan` and `attendance` describe that collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
}

/// Parameters of an upload.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct UploadQuery {
    /// The audience that can find the video, unless the form or the metadata names one.
    #[serde(default, alias = "Visibility", skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub visibility: Option<Visibility>,
    /// The home of the video, unless the form or the metadata names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// True for a part of an import. Its encoding gives way to other uploads and their captions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bulk: bool,
    /// The time at which the video gets all its qualities. The default is that of the server's flag `--encode`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub encode: Option<EncodeTime>,
}

/// The time at which a video gets all its qualities.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum EncodeTime {
    /// After its upload.
    Always,
    /// When people watch it. Until then, it plays in one quality.
    WhenWatched,
}

impl EncodeTime {
    /// Its name in flags and in the API.
    pub fn name(self) -> &'static str {
        match self {
            Self::Always => "always",
            Self::WhenWatched => "when-watched",
        }
    }

    /// Reads the value of a flag.
    pub fn parse(name: &str) -> Result<Self, &'static str> {
        let found = [Self::Always, Self::WhenWatched].into_iter().find(|time| time.name() == name);
        found.ok_or("write `always` or `when-watched`")
    }
}

/// The order of a video list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum VideoSort {
    /// Newest first.
    #[default]
    Newest,
    /// Oldest first.
    Oldest,
    /// By title, from A to Z.
    Title,
    /// The latest recording first. Videos without `recorded_at` count with the time of their upload.
    Recorded,
    /// The earliest recording first.
    RecordedOldest,
    /// The largest original first.
    Largest,
    /// The latest `published_at` first.
    Published,
    /// The most watched first. Only for sites that show view counts, and for your own videos.
    Views,
}

/// Parameters of the list of videos.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent parameters of the API")]
pub struct VideoQuery {
    /// Words to search for in titles, descriptions and tags. The last word may be incomplete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// List only videos whose upload began before this time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Timestamp>,
    /// List only videos that were recorded, or else uploaded, at this time or later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_from: Option<Timestamp>,
    /// List only videos that were recorded, or else uploaded, before this time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_before: Option<Timestamp>,
    /// Without a cursor: begin after this video. The page is empty if that video is not listed for you.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<crate::VideoId>,
    /// Entries per page, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
    /// The sort order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub sort: Option<VideoSort>,
    /// Also list unlisted and private videos: your own, or everybody's if you are an administrator.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all: bool,
    /// List only your own videos.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mine: bool,
    /// With `mine` and `all`, administrators also get the videos of deleted people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inherited: Option<bool>,
    /// Instead, list the deleted videos that you can restore.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deleted: bool,
    /// List only videos with this tag. Case does not matter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<String>,
    /// List only videos in this state. `processing` includes those that are queued.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub state: Option<VideoState>,
    /// List only videos whose own visibility is this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub visibility: Option<Visibility>,
    /// List only videos without captions, or those that have only automatic ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub captions: Option<CaptionFilter>,
    /// List only broadcasts that are running.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub live: bool,
    /// List only the videos of the channel with this handle. The page is empty if there is no such channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// List only videos of the last 30 days from the channels and the collections that you follow.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub followed: bool,
}

/// The frame of a video that becomes its preview image.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PosterTime {
    /// The time of the frame, in milliseconds from the start of the video.
    pub time_ms: u64,
}

/// Parameters of a preview image.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PosterQuery {
    /// Get a small image for lists, of at most 480 by 480 pixels. The large one is returned if there is no small one, or if
    /// the cache is off or full.
    #[serde(default)]
    pub small: bool,
}

/// Parameters of the deletion of a video.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DeleteQuery {
    /// Delete the video permanently and free its space now, instead of after 30 days.
    #[serde(default)]
    pub now: bool,
}

/// The multipart form for a new video.
#[derive(Debug, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct VideoForm {
    /// The title, at most 300 characters. Without one, the video is named after its file.
    #[schema(value_type = String, required = false, max_length = 300)]
    pub title: Option<String>,
    /// The description, at most 10,000 characters.
    #[schema(value_type = String, required = false, max_length = 10_000)]
    pub description: Option<String>,
    /// The audience that can find the video. The default is `private`, unless the settings of the site name another one.
    /// In a collection, the default is always `private`, so that the collection decides.
    #[schema(value_type = Visibility, required = false)]
    pub visibility: Option<Visibility>,
    /// The home of the video, which the caller must be allowed to edit.
    #[schema(value_type = CollectionId, required = false)]
    pub collection: Option<CollectionId>,
    /// Tags, separated by commas or as a JSON array.
    #[schema(value_type = String, required = false)]
    pub tags: Option<String>,
    /// The time of the recording. Without it, the service takes the time from the file or its name.
    #[schema(value_type = Timestamp, required = false)]
    pub recorded_at: Option<Timestamp>,
    /// Keeps the video from its audience until this time.
    #[schema(value_type = Timestamp, required = false)]
    pub available_from: Option<Timestamp>,
    /// Ends the access of its audience at this time.
    #[schema(value_type = Timestamp, required = false)]
    pub available_until: Option<Timestamp>,
    /// The video file.
    #[schema(value_type = Binary)]
    pub file: Vec<u8>,
}
