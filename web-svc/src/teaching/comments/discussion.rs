//! Decides in which discussions of a video a caller takes part, and which comments they read there.

use serde::de::IgnoredAny;
use triton_accounts::{Action, Identity, finds, gets_feedback, is_visible, may, may_collection, may_discuss};
use triton_api::{
    CollectionId, CommentId, UserId,
    rest::{account::Scope, comment::Discussion as DiscussionView, video::Visibility},
};
use triton_http::ApiError;
use triton_metadata::store::{ListedComment, StoreError, Stored, ThreadAccess, ThreadReader};
use triton_records::{
    CollectionRecord, CommentRecord, DiscussionId, EntriesRecord, RecordKey, VideoCollections, VideoRecord,
};

use crate::{library::site, teaching::Teaching};

/// Stands for a reader without an account. No person has this id.
const VISITOR: UserId = UserId::from_bytes([u8::MAX; 16]);

/// A caller at a video that they may watch or have handed in.
pub(super) struct Visit<'a> {
    pub(super) app: &'a Teaching,
    pub(super) caller: &'a Identity,
    pub(super) person: UserId,
    pub(super) video: &'a VideoRecord,
    collections: &'a VideoCollections,
    is_sender: bool,
    /// False for a sender who only reads their feedback.
    watches: bool,
    /// True if the video and the site show comments to visitors.
    admits_visitors: bool,
}

/// A discussion in which the caller takes part.
pub(super) struct Discussion {
    pub(super) id: DiscussionId,
    pub(super) collection: Option<CollectionRecord>,
    pub(super) access: ThreadAccess,
    pub(super) is_enabled: bool,
    /// True if comments are off, but the managers and the sender of a hand-in can still exchange private ones.
    is_only_for_feedback: bool,
    /// True if the caller may learn the id of its collection. That of an unlisted one opens all its videos.
    is_known: bool,
}

/// A comment that the caller may read.
pub(super) struct Found {
    pub(super) discussion: Discussion,
    pub(super) comment: Stored<CommentRecord>,
    /// The first comment of its thread.
    pub(super) thread: ListedComment,
}

impl Discussion {
    /// A caller who names an unlisted collection knows its id already.
    pub(super) fn named_by(self, collection: Option<CollectionId>) -> Self {
        let is_named = collection.is_some() && collection == self.id.collection_id && self.access != ThreadAccess::Own;
        Self { is_known: self.is_known || is_named, ..self }
    }

    pub(super) fn is_managed(&self) -> bool {
        self.access == ThreadAccess::All
    }
}

impl<'a> Visit<'a> {
    pub(super) fn new(
        app: &'a Teaching,
        caller: &'a Identity,
        video: &'a VideoRecord,
        collections: &'a VideoCollections,
    ) -> Result<Self, ApiError> {
        let is_sender = gets_feedback(caller, video);
        let watches = !is_sender || is_visible(caller, video, collections, app.now());
        Ok(Self {
            app,
            caller,
            person: reader_id(caller)?,
            video,
            collections,
            is_sender,
            watches,
            admits_visitors: false,
        })
    }

    /// Like [`Self::new`], and knows of public comments. A visitor without an account gets only those.
    pub(super) async fn with_visitors(
        app: &'a Teaching,
        caller: &'a Identity,
        video: &'a VideoRecord,
        collections: &'a VideoCollections,
    ) -> Result<Self, ApiError> {
        let admits_visitors = video.public_comments && site::read(&app.store).await?.allow_public_comments;
        if admits_visitors && matches!(caller, Identity::Anonymous { .. }) {
            return Ok(Self {
                app,
                caller,
                person: VISITOR,
                video,
                collections,
                is_sender: false,
                watches: true,
                admits_visitors,
            });
        }
        Ok(Self { admits_visitors, ..Self::new(app, caller, video, collections)? })
    }

    /// Refuses a visitor, who can only read.
    pub(super) fn require_account(&self) -> Result<(), ApiError> {
        reader_id(self.caller).map(drop)
    }

    /// Returns true if visitors read the public comments of this discussion.
    pub(super) fn is_public(&self, discussion: &Discussion) -> bool {
        let home = self.collections.home.as_ref();
        let now = self.app.now();
        self.admits_visitors
            // The managers of the video do not decide for other people's collections.
            && discussion.id.collection_id.is_none_or(|id| Some(id) == self.video.collection)
            && !self.is_only_private(discussion)
            && is_visible(&Identity::ANYBODY, self.video, self.collections, now)
            && may_discuss(&Identity::ANYBODY, self.video, home, discussion.collection.as_ref(), now)
    }

    /// The discussion that a request names, or else the default one.
    pub(super) async fn choose(&self, collection: Option<CollectionId>, own: bool) -> Result<Discussion, ApiError> {
        let chosen = match collection {
            _ if own => self.own(),
            Some(_) => self.named(collection).await?.map(|one| one.named_by(collection)),
            None => self.by_default(),
        };
        chosen.ok_or_else(|| ApiError::not_found("The video has no such discussion."))
    }

    /// The discussion of a collection, or without one that of the video's own audience.
    pub(super) async fn named(&self, collection: Option<CollectionId>) -> Result<Option<Discussion>, StoreError> {
        let Some(id) = collection else { return Ok(self.own()) };
        if let Some(known) = self.collections.home.iter().chain(&self.collections.borrowers).find(|one| one.id == id) {
            return Ok(self.within(known));
        }
        let entries = self.app.store.get::<EntriesRecord>(&RecordKey::entries(id)).await?;
        if !entries.is_some_and(|entries| entries.value.shortcuts.contains(&self.video.id)) {
            return Ok(None);
        }
        Ok(self.app.store.collection(id).await?.and_then(|collection| self.within(&collection.value)))
    }

    /// The discussions that the caller finds without knowing an address. A private video with a home has no audience of its own.
    pub(super) fn choices(&self) -> Vec<Discussion> {
        let VideoRecord { visibility, access, .. } = self.video;
        let has_audience = *visibility != Visibility::Private || !access.users.is_empty() || !access.groups.is_empty();
        let home = self.home().filter(|home| home.is_known || self.is_sender);
        let own = self.own().filter(|own| (has_audience && own.access != ThreadAccess::Own) || home.is_none());
        let mut lent: Vec<Discussion> =
            self.collections.borrowers.iter().filter_map(|one| self.within(one)).filter(|one| one.is_known).collect();
        lent.sort_by_key(|one| one.collection.as_ref().is_some_and(|collection| collection.is_archived));
        home.into_iter().chain(own).chain(lent).collect()
    }

    /// A comment, if the caller may read it.
    pub(super) async fn find(&self, id: CommentId) -> Result<Option<Found>, StoreError> {
        let comment = self.app.store.get::<CommentRecord>(&CommentRecord::key(id)).await?;
        let Some(comment) = comment.filter(|comment| comment.value.video_id == self.video.id) else { return Ok(None) };
        let named = self.named(comment.value.collection_id).await?.filter(|one| one.is_enabled);
        let Some(discussion) = named.or_else(|| self.with_feedback()) else { return Ok(None) };
        let thread = self.app.store.thread(self.reader(&discussion), comment.value.reply_to.unwrap_or(id)).await?;
        Ok(thread.map(|thread| Found { discussion, comment, thread }))
    }

    pub(super) fn reader(&self, discussion: &Discussion) -> ThreadReader<'a> {
        let home = self.collections.home.as_ref().map(|home| home.id);
        let gets_feedback = self.is_sender && discussion.id.collection_id == home;
        ThreadReader {
            discussion: discussion.id,
            person: self.person,
            access: discussion.access,
            media: self.video,
            gets_feedback,
            watches: self.watches,
        }
    }

    pub(super) async fn is_closed(&self, discussion: &Discussion) -> Result<bool, StoreError> {
        Ok(!self.watches || self.app.store.get::<IgnoredAny>(&discussion.id.closing_key()).await?.is_some())
    }

    /// Returns true if all new threads of the caller are private. So feedback on a hand-in stays private after its release.
    pub(super) fn is_only_private(&self, discussion: &Discussion) -> bool {
        self.video.is_unreleased() || discussion.is_only_for_feedback || discussion.access == ThreadAccess::Own
    }

    pub(super) fn view(&self, discussion: &Discussion) -> DiscussionView {
        let known = discussion.collection.as_ref().filter(|_| discussion.is_known);
        DiscussionView {
            collection: known.map(|collection| collection.id),
            title: known.map(|collection| collection.title.clone()),
            own: discussion.collection.is_none(),
            enabled: discussion.is_enabled,
            can_manage: discussion.is_managed(),
            only_private: self.is_only_private(discussion),
            public: self.is_public(discussion),
        }
    }

    /// An unlisted home comes last, so that people who only know the video do not end up among its class.
    fn by_default(&self) -> Option<Discussion> {
        self.choices().into_iter().next().or_else(|| self.home())
    }

    /// The discussion in which the sender of a hand-in reads all its feedback.
    fn with_feedback(&self) -> Option<Discussion> {
        if self.is_sender { self.home().or_else(|| self.own()) } else { None }
    }

    fn home(&self) -> Option<Discussion> {
        self.within(self.collections.home.as_ref()?)
    }

    /// The discussion of the home, of a borrower, or of a collection with a shortcut.
    fn within(&self, collection: &CollectionRecord) -> Option<Discussion> {
        let (caller, video) = (self.caller, self.video);
        let is_home = video.collection == Some(collection.id);
        let is_in_audience = self.watches
            && (is_home || self.person != VISITOR)
            && may_discuss(caller, video, self.collections.home.as_ref(), Some(collection), self.app.now());
        let is_sender = is_home && self.is_sender;
        let manages = self.watches && may_collection(caller, Action::Manage, collection, self.app.now());
        let is_allowed = video.allow_comments || collection.allow_comments;
        let is_only_for_feedback = !is_allowed && is_home && video.hand_in.is_some() && (manages || is_sender);
        let access = self.access(manages, is_in_audience && !is_only_for_feedback, is_sender)?;
        Some(Discussion {
            id: DiscussionId { video_id: video.id, collection_id: Some(collection.id) },
            collection: Some(collection.clone()),
            access,
            is_enabled: is_allowed || is_only_for_feedback,
            is_only_for_feedback,
            is_known: finds(caller, collection, self.app.now()),
        })
    }

    fn own(&self) -> Option<Discussion> {
        let is_in_audience = self.watches && may_discuss(self.caller, self.video, None, None, self.app.now());
        let manages = may(self.caller, Action::Manage, self.video, self.collections, self.app.now());
        let has_feedback = self.video.hand_in.is_some() && self.collections.home.is_none();
        let is_only_for_feedback = !self.video.allow_comments && has_feedback && (manages || self.is_sender);
        Some(Discussion {
            id: DiscussionId { video_id: self.video.id, collection_id: None },
            collection: None,
            access: self.access(manages, is_in_audience && !is_only_for_feedback, self.is_sender)?,
            is_enabled: self.video.allow_comments || is_only_for_feedback,
            is_only_for_feedback,
            is_known: true,
        })
    }

    fn access(&self, manages: bool, is_in_audience: bool, is_sender: bool) -> Option<ThreadAccess> {
        let of_audience = if self.person == VISITOR { ThreadAccess::Public } else { ThreadAccess::Audience };
        let all = [(manages, ThreadAccess::All), (is_in_audience, of_audience), (is_sender, ThreadAccess::Own)];
        all.into_iter().find_map(|(holds, access)| holds.then_some(access))
    }
}

/// The person who reads comments. Operators act as the built-in administrator.
pub(super) fn reader_id(caller: &Identity) -> Result<UserId, ApiError> {
    match caller {
        Identity::Operator { .. } => Ok(UserId::LOCAL),
        Identity::Person(person) if person.scopes.iter().any(|scope| matches!(scope, Scope::Read | Scope::Manage)) => {
            Ok(person.id)
        }
        _ => Err(caller.refusal("To read comments, an API token needs the scope `read`.")),
    }
}
