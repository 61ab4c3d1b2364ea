//! The links of a collection. Guest links play its videos without an account; hand-in links share this code.

use triton_accounts::{Action, Identity, NotedChange, may_collection};
use triton_api::{
    CollectionId, LinkId, clock,
    rest::{activity::ActivityKind, hand_in::HAND_IN_LINKS_MAX, share::LINKS_MAX},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, RecordKey, decide},
    records::{CollectionLinkTarget, CollectionRecord, LinkRecord},
    store::Stored,
};

use super::{find, noted};
use crate::{
    access::require_on_collection,
    app::App,
    videos::share_links::{find_link, make_room, mark_ended, no_link},
};

/// The purpose of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LinkKind {
    Guest,
    HandIn,
}

impl LinkKind {
    fn links(self, collection: &mut CollectionRecord) -> &mut Vec<LinkRecord> {
        match self {
            Self::Guest => &mut collection.links,
            Self::HandIn => &mut collection.hand_in_links,
        }
    }

    fn noted(self, id: CollectionId, ended: bool) -> Vec<NotedChange> {
        let event = match (self, ended) {
            (Self::Guest, false) => "collection-link-created",
            (Self::Guest, true) => "collection-link-ended",
            (Self::HandIn, false) => "hand-in-link-created",
            (Self::HandIn, true) => "hand-in-link-ended",
        };
        let kind = if ended { ActivityKind::AudienceChanged } else { ActivityKind::LinkCreated };
        vec![NotedChange { kind, ..noted(event, id) }]
    }

    /// Adds a link to a collection.
    pub(crate) async fn add(
        self,
        app: &App,
        caller: &Identity,
        id: CollectionId,
        link: &LinkRecord,
    ) -> Result<(), ApiError> {
        let max = if self == Self::Guest { LINKS_MAX } else { HAND_IN_LINKS_MAX };
        self.change(app, caller, id, |links| {
            let target = CollectionLinkTarget { v: 1, collection_id: id };
            let mut change = Change::new().put(link_key(&link.token), Expect::Absent, &target)?;
            if let Some(ended) = make_room(links, max)? {
                change = change.delete(link_key(&ended.token), Expect::Anything);
            }
            links.push(link.clone());
            Ok(change)
        })
        .await?;
        app.accounts.note(caller, self.noted(id, false)).await;
        Ok(())
    }

    /// Ends a link, or makes it work again. Both take effect at once.
    pub(crate) async fn set_ended(
        self,
        app: &App,
        caller: &Identity,
        id: CollectionId,
        link: LinkId,
        ended: bool,
    ) -> Result<LinkRecord, ApiError> {
        let mark = |links: &mut Vec<LinkRecord>| mark_ended(links, caller, link, ended).map(|()| Change::new());
        let mut links = self.change(app, caller, id, mark).await?;
        app.accounts.note(caller, self.noted(id, ended)).await;
        find_link(&mut links, link).cloned()
    }

    /// Finds the collection of a link that works.
    pub(crate) async fn open(self, app: &App, token: &str) -> Result<(CollectionRecord, LinkRecord), ApiError> {
        let target = app.store.get::<CollectionLinkTarget>(&link_key(token)).await?.ok_or_else(no_link)?;
        let mut collection = app.store.collection(target.value.collection_id).await?.ok_or_else(no_link)?.value;
        let link = self.links(&mut collection).iter().find(|link| link.token == token && link.is_live(clock::now()));
        let link = link.cloned().ok_or_else(no_link)?;
        // The links of a former editor end in a later commit than their right, and a crash can come in between.
        if app.accounts.is_unentitled(&link, |maker| may_collection(maker, Action::Manage, &collection)).await? {
            return Err(no_link());
        }
        Ok((collection, link))
    }

    async fn change(
        self,
        app: &App,
        caller: &Identity,
        id: CollectionId,
        edit: impl Fn(&mut Vec<LinkRecord>) -> Result<Change, ApiError>,
    ) -> Result<Vec<LinkRecord>, ApiError> {
        decide(&*app.journal, || async {
            let Stored { value: mut collection, revision } = find(app, id).await?;
            require_on_collection(caller, Action::Manage, &collection)?;
            let change =
                edit(self.links(&mut collection))?.put(RecordKey::collection(id), Expect::At(revision), &collection)?;
            Ok((self.links(&mut collection).clone(), Some(change)))
        })
        .await
    }
}

/// The record that finds the collection of a token.
pub(super) fn link_key(token: &str) -> RecordKey {
    RecordKey::collection_link(&blake3::hash(token.as_bytes()).to_hex())
}
