//! The rules that guest links, hand-in links, invitations and password links share.
//!
//! The token of a link contains a secret. The link works until it expires, or until its maker loses the right to make it.

use std::{str::FromStr, sync::Arc};

use jiff::Timestamp;
use triton_api::{CollectionId, ProblemType, StreamId, UserId, VideoId, clock, rest::account::Scope};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, RecordKey, decide},
    records::{CollectionRecord, LinkRecord, VideoRecord},
    store::{StoreError, Stored},
};

use crate::{Accounts, Action, Identity, Person, may, may_collection, may_manage_stream, records::UserRecord, secrets};

const ID_CHARS: usize = 22;
pub(crate) const SECRET_CHARS: usize = 32;

pub fn new_secret() -> String {
    secrets::generate().chars().take(SECRET_CHARS).collect()
}

/// Compares in constant time.
pub fn is_same_secret(given: &str, secret: &str) -> bool {
    secrets::matches(given, &secrets::hash(secret))
}

/// Splits the token of an invitation or a password link into the id of its record and the secret.
pub(crate) fn split_token<Id: FromStr>(token: &str) -> Option<(Id, &str)> {
    let (id, secret) = token.split_at_checked(ID_CHARS)?;
    Some((id.parse().ok()?, secret))
}

/// Refuses a new link if there are `max` links, unless it can replace one that has ended.
pub fn check_limit(count: usize, max: usize, can_replace: bool, noun: &str, advice: &str) -> Result<(), ApiError> {
    let detail = format!("There are {max} {noun}, which is the maximum. {advice}");
    if count < max || can_replace { Ok(()) } else { Err(ApiError::new(ProblemType::Conflict, detail)) }
}

impl Accounts {
    /// A person with their current role and groups; `None` if they were removed or disabled.
    pub async fn identity_of(&self, id: UserId) -> Result<Option<Identity>, StoreError> {
        Ok(self.user(id).await?.filter(|user| !user.disabled).map(identity))
    }

    /// Returns true if an invitation or a password link still works. People who are no longer administrators cannot let
    /// anybody in, not even themselves.
    pub(crate) async fn link_admits(&self, maker: Option<UserId>, expires_at: Timestamp) -> Result<bool, StoreError> {
        let is_live = expires_at > clock::now();
        let Some(maker) = maker else { return Ok(is_live) };
        Ok(is_live && self.user(maker).await?.is_some_and(|maker| maker.is_active_admin()))
    }

    /// Returns true if the maker of a link has an account here, and `has_right` is false for it. Links from an import
    /// without people have no such maker.
    pub async fn is_unentitled(
        &self,
        link: &LinkRecord,
        has_right: impl Fn(&Identity) -> bool,
    ) -> Result<bool, StoreError> {
        let Some(maker) = link.created_by else { return Ok(false) };
        Ok(self.user(maker).await?.is_some_and(|maker| maker.disabled || !has_right(&identity(maker))))
    }

    /// Ends the links in a video's record whose makers may not manage it. The caller commits the record.
    pub async fn end_unentitled_links(
        &self,
        video: &mut VideoRecord,
        home: Option<&CollectionRecord>,
    ) -> Result<(), StoreError> {
        let mut links = std::mem::take(&mut video.links);
        self.end_some(&mut links, None, |maker| may(maker, Action::Manage, video, home)).await?;
        video.links = links;
        Ok(())
    }

    /// Call this after a collection has lost editors, or was deleted.
    pub async fn end_unentitled_links_in(&self, id: CollectionId) -> Result<(), ApiError> {
        self.end_in_collection(id, None).await?;
        for video in self.store().videos_with_links_in(id).await? {
            self.end_in_video(video, None).await?;
        }
        Ok(())
    }

    /// Call this after a stream has got another owner.
    pub async fn end_unentitled_links_on(&self, id: StreamId) -> Result<(), ApiError> {
        self.end_in_stream(id, None).await
    }

    /// Call this after a person has lost a role or a group, or was disabled.
    pub(crate) async fn end_unentitled_links_of(&self, maker: UserId) -> Result<(), ApiError> {
        self.end_in_records_of(maker, None).await
    }

    /// Ends all links of a person.
    pub(crate) async fn end_links_of(&self, maker: UserId) -> Result<(), ApiError> {
        self.end_in_records_of(maker, Some(maker)).await
    }

    async fn end_in_records_of(&self, maker: UserId, leaving: Option<UserId>) -> Result<(), ApiError> {
        for video in self.store().videos_with_links_of(maker).await? {
            self.end_in_video(video, leaving).await?;
        }
        for collection in self.store().collections_with_links_of(maker).await? {
            self.end_in_collection(collection, leaving).await?;
        }
        for stream in self.store().streams_with_links_of(maker).await? {
            self.end_in_stream(stream, leaving).await?;
        }
        Ok(())
    }

    async fn end_in_video(&self, id: VideoId, leaving: Option<UserId>) -> Result<(), ApiError> {
        decide(self.journal(), || async {
            let Some(Stored { value: before, revision }) = self.store().video(id).await? else { return Ok(((), None)) };
            let (mut video, home) = (before.clone(), self.store().home_of(&before).await?);
            self.end_some(&mut video.links, leaving, |maker| may(maker, Action::Manage, &before, home.as_ref()))
                .await?;
            let change = Change::new().put(RecordKey::video(id), Expect::At(revision), &video)?;
            Ok(((), (video != before).then_some(change)))
        })
        .await
    }

    async fn end_in_collection(&self, id: CollectionId, leaving: Option<UserId>) -> Result<(), ApiError> {
        decide(self.journal(), || async {
            let Some(Stored { value: before, revision }) = self.store().collection(id).await? else {
                return Ok(((), None));
            };
            let mut collection = before.clone();
            for links in [&mut collection.links, &mut collection.hand_in_links] {
                self.end_some(links, leaving, |maker| may_collection(maker, Action::Manage, &before)).await?;
            }
            let change = Change::new().put(RecordKey::collection(id), Expect::At(revision), &collection)?;
            Ok(((), (collection != before).then_some(change)))
        })
        .await
    }

    async fn end_in_stream(&self, id: StreamId, leaving: Option<UserId>) -> Result<(), ApiError> {
        decide(self.journal(), || async {
            let Some(Stored { value: before, revision }) = self.store().stream(id).await? else {
                return Ok(((), None));
            };
            let mut stream = before.clone();
            self.end_some(&mut stream.links, leaving, |maker| may_manage_stream(maker, &before)).await?;
            let change = Change::new().put(RecordKey::stream(id), Expect::At(revision), &stream)?;
            Ok(((), (stream != before).then_some(change)))
        })
        .await
    }

    /// Ends the links of the person who is `leaving`, and of those without the right.
    async fn end_some(
        &self,
        links: &mut [LinkRecord],
        leaving: Option<UserId>,
        has_right: impl Fn(&Identity) -> bool,
    ) -> Result<(), StoreError> {
        let now = clock::now();
        for link in links {
            let is_leaving = leaving.is_some() && link.created_by == leaving;
            if link.is_live(now) && (is_leaving || self.is_unentitled(link, &has_right).await?) {
                link.ended_at = Some(now);
            }
        }
        Ok(())
    }
}

fn identity(user: UserRecord) -> Identity {
    let credential = RecordKey::user(user.id);
    Identity::Person(Arc::new(Person::new(user, Scope::ALL.to_vec(), credential)))
}
