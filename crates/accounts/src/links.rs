//! The rules that guest links, hand-in links, invitations and password links share.
//!
//! The token of a link contains a secret. The link works until it expires, or until its maker loses the right to make it.
//! An assignment belongs to its collection, so it then stays, and gets a new address.

use std::{str::FromStr, sync::Arc};

use triton_api::{
    CollectionId, ProblemType, StreamId, UserId, VideoId,
    rest::account::{Role, Scope},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{LoanScope, StoreError, Stored},
};
use triton_records::{CollectionLinkTarget, CollectionRecord, LinkRecord, RecordKey, VideoRecord};

use crate::{
    Accounts, Action, Identity, Person, may, may_collection, may_manage_stream,
    people::users,
    records::{InvitationRecord, UserRecord},
    secrets,
};

const ID_CHARS: usize = 22;
pub(crate) const SECRET_CHARS: usize = 32;
/// Each assignment takes two operations of a change.
pub const ASSIGNMENTS_PER_CHANGE: usize = 50;

pub fn new_secret() -> String {
    secrets::generate().chars().take(SECRET_CHARS).collect()
}

/// Compares in constant time.
pub fn is_same_secret(given: &str, secret: &str) -> bool {
    secrets::matches(given, &secrets::hash(secret))
}

/// Stands for a token in keys and records.
pub fn token_hash(token: &str) -> String {
    blake3::hash(token.as_bytes()).to_hex().to_string()
}

/// The record that finds the collection of a token.
pub fn collection_link_key(token: &str) -> RecordKey {
    RecordKey::collection_link(&token_hash(token))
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
        let Some(user) = self.active_user(id).await? else { return Ok(None) };
        Ok(Some(Identity::Person(Arc::new(self.person(user, Scope::ALL.to_vec(), RecordKey::user(id)).await?))))
    }

    /// Returns true if an invitation still works.
    pub(crate) async fn invitation_works(&self, invitation: &InvitationRecord) -> Result<bool, StoreError> {
        let InvitationRecord { created_by, appointment, role, groups, expires_at, .. } = invitation;
        let covers = |group: &String| *role == Role::Viewer && groups.len() == 1 && groups.contains(group);
        Ok(*expires_at > self.now() && self.may_admit(*created_by, appointment.as_deref(), covers).await?)
    }

    /// Returns true if a person has a password link that has not ended.
    pub(crate) async fn password_link_works(&self, user: &UserRecord) -> Result<bool, StoreError> {
        let Some(link) = &user.password_link else { return Ok(false) };
        let covers = |group: &String| user.allows_link_of_leader() && user.groups.contains(group);
        let is_live = !user.disabled && link.expires_at > self.now();
        Ok(is_live && self.may_admit(link.created_by, link.appointment.as_deref(), covers).await?)
    }

    /// Returns true if the maker of a link still has the right with which they made it: as an administrator, or as the
    /// leader of a group that `covers` the link. Others cannot let anybody in, not even themselves.
    async fn may_admit(
        &self,
        maker: Option<UserId>,
        appointment: Option<&str>,
        covers: impl Fn(&String) -> bool,
    ) -> Result<bool, StoreError> {
        let Some(maker) = maker else { return Ok(appointment.is_none()) };
        Ok(self.user(maker).await?.is_some_and(|maker| match appointment {
            Some(id) => maker.appointments().iter().any(|held| held.id == id && covers(&held.group)),
            None => maker.is_active_admin(),
        }))
    }

    /// Returns true if the maker of a link has an account here, and `has_right` is false for it. Links from an import
    /// without people have no such maker.
    pub async fn is_unentitled(
        &self,
        link: &LinkRecord,
        has_right: impl Fn(&Identity) -> bool,
    ) -> Result<bool, StoreError> {
        self.lacks_right(link.created_by, has_right).await
    }

    pub(crate) async fn lacks_right(
        &self,
        maker: Option<UserId>,
        has_right: impl Fn(&Identity) -> bool,
    ) -> Result<bool, StoreError> {
        let Some(maker) = maker else { return Ok(false) };
        Ok(self.user(maker).await?.is_some_and(|maker| maker.disabled || !has_right(&identity(maker))))
    }

    /// Ends the links and the loans in a video's record whose makers have lost the right. The caller commits the record.
    pub async fn end_unentitled_links(
        &self,
        video: &mut VideoRecord,
        home: Option<&CollectionRecord>,
    ) -> Result<(), StoreError> {
        let mut links = std::mem::take(&mut video.links);
        self.end_some(&mut links, None, |maker| may(maker, Action::Manage, video, home, self.now())).await?;
        video.links = links;
        self.drop_lapsed_loans(video, home).await
    }

    /// Call this after a collection has lost editors, or was deleted. It also ends loans.
    pub async fn end_unentitled_links_in(&self, id: CollectionId) -> Result<(), ApiError> {
        self.end_unentitled_loans(LoanScope::From(id)).await?;
        self.end_unentitled_loans(LoanScope::To(id)).await?;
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
        self.end_lapsed_leading(maker).await?;
        self.end_unentitled_loans(LoanScope::By(maker)).await?;
        self.end_in_records_of(maker, None).await
    }

    /// Deletes the appointments of a person who can no longer lead, and a leader's password link that no longer covers
    /// the person. Both have stopped working already, but must not return with the role or the group.
    async fn end_lapsed_leading(&self, id: UserId) -> Result<(), ApiError> {
        let Some(seen) = self.user(id).await? else { return Ok(()) };
        let is_of_leader = seen.password_link.as_ref().is_some_and(|link| link.appointment.is_some());
        let has_lapsed_link = is_of_leader && !self.password_link_works(&seen).await?;
        let ids = [id];
        let ended = users::edit_many(self, &ids, |user| {
            user.leads = user.appointments().to_vec();
            if has_lapsed_link && user.password_link == seen.password_link {
                user.password_link = None;
            }
            Ok(())
        });
        ended.await.map(drop)
    }

    /// Ends all links and loans of a person.
    pub(crate) async fn end_links_of(&self, maker: UserId) -> Result<(), ApiError> {
        self.end_loans_by(maker).await?;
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
            let Some(before) = self.store().video(id).await? else { return Ok(((), None)) };
            let mut video = before.value.clone();
            let home = self.store().home_of(&video).await?;
            self.end_some(&mut video.links, leaving, |maker| {
                may(maker, Action::Manage, &before.value, home.as_ref(), self.now())
            })
            .await?;
            let change = Change::new().put_video(self.store(), &before, &mut video).await?;
            Ok(((), (video != before.value).then_some(change)))
        })
        .await
    }

    async fn end_in_collection(&self, id: CollectionId, leaving: Option<UserId>) -> Result<(), ApiError> {
        while decide(self.journal(), || self.end_next_in_collection(id, leaving)).await? {}
        Ok(())
    }

    /// Ends guest links, and gives some assignments a new address. Returns true if more of them may need one.
    async fn end_next_in_collection(
        &self,
        id: CollectionId,
        leaving: Option<UserId>,
    ) -> Result<(bool, Option<Change>), ApiError> {
        let Some(before) = self.store().collection(id).await? else { return Ok((false, None)) };
        let has_right = |maker: &Identity| may_collection(maker, Action::Manage, &before.value, self.now());
        let mut collection = before.value.clone();
        self.end_some(&mut collection.links, leaving, has_right).await?;
        let mut change = Change::new();
        let mut renewed = 0;
        for link in collection.hand_in_links.iter_mut() {
            if renewed < ASSIGNMENTS_PER_CHANGE && self.has_lost_maker(link, leaving, has_right).await? {
                change = with_new_address(change, id, link)?;
                renewed += 1;
            }
        }
        let change = change.put_collection(self.store(), self.journal(), &before, &mut collection).await?;
        Ok((renewed == ASSIGNMENTS_PER_CHANGE, (collection != before.value).then_some(change)))
    }

    async fn end_in_stream(&self, id: StreamId, leaving: Option<UserId>) -> Result<(), ApiError> {
        decide(self.journal(), || async {
            let Some(Stored { value: before, revision }) = self.store().stream(id).await? else {
                return Ok(((), None));
            };
            let mut stream = before.clone();
            self.end_some(&mut stream.links, leaving, |maker| may_manage_stream(maker, &before, self.now())).await?;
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
        for link in links {
            if self.has_lost_maker(link, leaving, &has_right).await? {
                link.ended_at = Some(self.now());
            }
        }
        Ok(())
    }

    async fn has_lost_maker(
        &self,
        link: &LinkRecord,
        leaving: Option<UserId>,
        has_right: impl Fn(&Identity) -> bool,
    ) -> Result<bool, StoreError> {
        let is_leaving = leaving.is_some() && link.created_by == leaving;
        Ok(link.is_live(self.now()) && (is_leaving || self.is_unentitled(link, has_right).await?))
    }
}

/// Replaces the address of an assignment. No person has made the new one, so it lasts as long as the assignment.
pub fn with_new_address(
    change: Change,
    collection_id: CollectionId,
    link: &mut LinkRecord,
) -> Result<Change, ApiError> {
    let change = change.delete(collection_link_key(&link.token), Expect::Anything);
    link.token = new_secret();
    link.created_by = None;
    Ok(change.put(collection_link_key(&link.token), Expect::Absent, &CollectionLinkTarget { v: 1, collection_id })?)
}

fn identity(user: UserRecord) -> Identity {
    let credential = RecordKey::user(user.id);
    Identity::Person(Arc::new(Person::new(user, Scope::ALL.to_vec(), credential)))
}
