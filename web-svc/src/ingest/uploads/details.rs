//! The details that a sender provides with a file, in a form or in the metadata of a resumable upload.

use jiff::Timestamp;
use triton_accounts::{Action, Identity, may_collection, may_upload_into};
use triton_api::{
    CollectionId, ProblemType, Refusal, VideoId,
    rest::{
        feature::Feature,
        video::{EncodeTime, UploadQuery, Visibility},
    },
};
use triton_records::{Event, Title, TitleError, VideoRecord, checked_tags};

use super::{UploadError, replacement};
use crate::{
    ingest::Ingest,
    library::{access::find_collection, collections::entries, site, videos::details::checked_time},
};

/// The names of the details.
pub(super) const NAMES: [&str; 9] = [
    "title",
    "description",
    "visibility",
    "collection",
    "tags",
    "recorded_at",
    "available_from",
    "available_until",
    "watch_again",
];

/// The details of a new video.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent details")]
pub struct Details {
    pub title: Option<Title>,
    pub(super) description: Option<String>,
    pub visibility: Option<Visibility>,
    collection: Option<CollectionId>,
    tags: Vec<String>,
    recorded_at: Option<Timestamp>,
    available_from: Option<Timestamp>,
    available_until: Option<Timestamp>,
    /// True if the video waits for its release.
    pub is_draft: bool,
    /// True if its encoding gives way to other uploads.
    pub(super) is_bulk: bool,
    encode: Option<EncodeTime>,
    /// The video whose file the upload replaces. All details except `watch_again` are ignored then.
    pub(super) replaces: Option<VideoId>,
    pub(super) watch_again: bool,
    /// True if `collection` or `replaces` was not an id. The sender may have relied on the audience of that target.
    pub has_unreadable_target: bool,
}

impl Details {
    /// Sets the detail with one of the [`NAMES`]. Forms also send fields that nobody has filled in.
    pub(super) fn set(&mut self, name: &str, text: &str) -> Result<(), UploadError> {
        let invalid = |expected: &str| UploadError::Form(format!("The {name} must be {expected}."));
        let filled = Some(text.trim()).filter(|text| !text.is_empty());
        let time = || {
            let time =
                filled.map(str::parse).transpose().map_err(|_| invalid("a time such as 2026-07-12T14:30:00Z"))?;
            Ok::<_, UploadError>(time.map(|time| checked_time(name, time)).transpose()?)
        };
        match name {
            "title" => {
                self.title = match Title::parse(text) {
                    Err(TitleError::Empty) => None,
                    parsed => Some(parsed?),
                }
            }
            "description" => {
                Title::check_description(text)?;
                self.description = Some(text.to_owned());
            }
            "visibility" => {
                let visibility = serde_json::from_value(text.trim().into());
                self.visibility = Some(visibility.map_err(|_| invalid("public, unlisted, internal or private"))?);
            }
            "collection" => {
                let id = filled.map(str::parse).transpose().map_err(|_| invalid("the id of a collection"))?;
                self.collection = id.or(self.collection);
            }
            "tags" => {
                let split = |_| text.split(',').map(str::to_owned).collect();
                let added: Vec<String> = serde_json::from_str(text).unwrap_or_else(split);
                self.tags = checked_tags(self.tags.iter().chain(&added))?;
            }
            "recorded_at" => self.recorded_at = time()?,
            "available_from" => self.available_from = time()?,
            "available_until" => self.available_until = time()?,
            "watch_again" => self.watch_again = matches!(&*text.trim().to_lowercase(), "true" | "yes" | "on" | "1"),
            _ => {}
        }
        Ok(())
    }

    /// Takes the details from the address that are still missing.
    pub(super) fn add_query(&mut self, query: &UploadQuery) {
        self.visibility = self.visibility.or(query.visibility);
        self.collection = self.collection.or(query.collection);
        self.is_bulk = query.bulk;
        self.encode = query.encode;
    }

    /// Checks that the caller may upload into the collection, and that no older service would ignore a restriction.
    pub(super) async fn check(&self, app: &Ingest, caller: &Identity) -> Result<(), UploadError> {
        if let Some(id) = self.replaces {
            if self.watch_again {
                app.membership.require(Feature::WatchAgain)?;
            }
            return replacement::check(app, caller, id).await.map(drop);
        }
        if self.visibility.is_some_and(Visibility::is_restricted) {
            app.membership.require(Feature::Accounts)?;
        }
        if self.available_from.is_some() {
            app.membership.require(Feature::WithheldVideos)?;
        }
        if self.available_until.is_some() {
            app.membership.require(Feature::Ends)?;
        }
        if self.is_draft {
            app.membership.require(Feature::Drafts)?;
        }
        let Some(id) = self.collection else { return Ok(()) };
        match find_collection(app, id).await?.map(|found| found.value) {
            Some(home) if may_upload_into(caller, &home) => Ok(entries::check_room(app, &home, 1).await??),
            Some(home) if may_collection(caller, Action::Watch, &home, app.now()) => {
                let detail = "Only the owner of the collection, its editors and administrators may upload into it.";
                Err(Refusal::new(ProblemType::Forbidden, detail).into())
            }
            _ => Err(Refusal::new(ProblemType::NotFound, format!("There is no collection {id}.")).into()),
        }
    }

    /// Chooses the audience if the sender named none, and checks the details. In a collection, the video is private, so
    /// that the collection decides. Elsewhere, the settings of the site do.
    pub(super) async fn complete(&mut self, app: &Ingest, caller: &Identity) -> Result<(), UploadError> {
        if self.replaces.is_some() {
            let Self { replaces, watch_again, .. } = *self;
            *self = Self { replaces, watch_again, visibility: Some(Visibility::Private), ..Self::default() };
        }
        if self.visibility.is_none() {
            let has_target = self.collection.is_some() || self.has_unreadable_target;
            self.visibility =
                Some(if has_target { Visibility::Private } else { site::default_visibility(&app.store).await? });
        }
        self.check(app, caller).await
    }

    /// The details of a video that is handed in. Its sender chooses only the title and the description.
    pub(super) fn handed_in(self, home: CollectionId) -> Self {
        let Self { title, description, .. } = self;
        Self { title, description, visibility: Some(Visibility::Private), collection: Some(home), ..Self::default() }
    }

    /// Copies the details into the video's record.
    pub(super) fn apply(&self, record: &mut VideoRecord, now: Timestamp) -> Result<(), Refusal> {
        if let Some(title) = self.title.clone() {
            record.title = title.into_string();
        }
        record.visibility = self.visibility.unwrap_or_default();
        record.collection = self.collection;
        record.tags.clone_from(&self.tags);
        record.recorded_at = self.recorded_at;
        record.available_from = self.available_from;
        record.available_until = self.available_until;
        record.check_times()?;
        record.is_released = self.is_draft.then_some(false);
        record.is_bulk = self.is_bulk;
        if let Some(time) = self.encode {
            record.apply(Event::EncodeTimeChosen(time), now)?;
        }
        record.set_replaced(self.replaces, self.watch_again);
        record.apply(Event::Described(self.description.clone().unwrap_or_default()), now)
    }
}
