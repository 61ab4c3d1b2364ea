//! Builds the pages of a discussion, and the list of open questions.

use std::{collections::HashMap, sync::Arc};

use triton_accounts::{Identity, is_visible, list_viewer};
use triton_api::{
    CommentId, Page,
    rest::comment::{CommentPage, CommentQuery, Discussion as DiscussionView, OpenQuestion, QuestionQuery},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::Revision,
    store::{ListedComment, StoreError},
};
use triton_records::{DiscussionId, VideoRecord};

use super::{
    discussion::{Visit, reader_id},
    thread_list::{ThreadList, Window, view, whole_thread},
};
use crate::{library::channels, teaching::Teaching};

const THREADS_DEFAULT: u32 = 20;
const THREADS_MAX: u32 = 100;
const QUESTIONS_PER_PAGE: u32 = 50;
/// The number of discussions that the list of open questions covers. Each needs a check of the rights.
const DISCUSSIONS_MAX: u32 = 500;
/// Begins the cursor after a pinned thread. It is no character of ids.
const PINNED: &str = "~";

/// Everything that was read for a page.
pub(super) struct PageParts {
    /// The page without its threads and marks.
    head: CommentPage,
    list: Arc<ThreadList>,
}

impl PageParts {
    /// A hash that changes with the page. `video` is the revision of the visit's video.
    pub(super) fn digest(&self, visit: &Visit<'_>, video: Revision) -> String {
        let personal = format!("{} {video} {:?}", visit.person, self.head);
        blake3::keyed_hash(&self.list.digest, personal.as_bytes()).to_string()
    }

    pub(super) fn into_page(self, visit: &Visit<'_>) -> CommentPage {
        let items: Vec<_> = self.list.threads.iter().map(|thread| thread.view(visit)).collect();
        let last = items.last().filter(|_| self.list.has_more);
        let next_cursor = last.map(|last| format!("{}{}", if last.pinned { PINNED } else { "" }, last.id));
        CommentPage { items, next_cursor, marks: self.list.marks.clone(), ..self.head }
    }
}

/// `followed` is the revision of the video if the caller asks repeatedly. Sharing would cost a single request more than it saves.
pub(super) async fn read(
    visit: &Visit<'_>,
    query: &CommentQuery,
    followed: Option<Revision>,
) -> Result<PageParts, ApiError> {
    let limit = query.limit.unwrap_or(THREADS_DEFAULT);
    if !(1..=THREADS_MAX).contains(&limit) {
        return Err(ApiError::bad_request(format!("`limit` must be between 1 and {THREADS_MAX}.")));
    }
    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let found = match query.comment {
        Some(id) => visit.find(id).await?,
        None => None,
    };
    let (discussion, linked) = match found {
        Some(found) => {
            let linked = whole_thread(visit, &found.discussion, found.thread).await?;
            (found.discussion.named_by(query.collection), linked)
        }
        None => (visit.choose(query.collection, query.own).await?, None),
    };
    let public_name = match visit.caller.user_id() {
        Some(person) if visit.is_public(&discussion) => {
            channels::public_name(visit.app, Some(person), Some(person)).await?
        }
        _ => None,
    };
    let head = CommentPage {
        items: Vec::new(),
        next_cursor: None,
        discussion: visit.view(&discussion),
        closed: visit.is_closed(&discussion).await?,
        discussions: visit.choices().iter().map(|one| visit.view(one)).collect(),
        marks: Vec::new(),
        linked,
        public_name,
    };
    let window = Window { after, limit };
    let list = match followed {
        _ if !discussion.is_enabled => Arc::default(),
        Some(video) => visit
            .app
            .shared_threads
            .read(visit, video, &discussion, window)
            .await
            .map_err(StoreError::into_api_error)?,
        None => Arc::new(ThreadList::read(visit, &discussion, window).await?),
    };
    Ok(PageParts { head, list })
}

fn parse_cursor(cursor: &str) -> Result<(bool, CommentId), ApiError> {
    let id = cursor.strip_prefix(PINNED).unwrap_or(cursor).parse::<CommentId>();
    let id = id.map_err(|_| ApiError::bad_request("`cursor` must be the `next_cursor` of the previous page."))?;
    Ok((cursor.starts_with(PINNED), id))
}

pub(super) async fn open_questions(
    app: &Teaching,
    caller: &Identity,
    query: &QuestionQuery,
) -> Result<Page<OpenQuestion>, ApiError> {
    let person = reader_id(caller)?;
    // Administrators manage every discussion, but only their own and those without a manager wait for them.
    let viewer = list_viewer(caller, caller.user_id().is_none());
    let mut managed = HashMap::<DiscussionId, (VideoRecord, DiscussionView)>::new();
    for id in app.store.discussions_with_questions(&viewer, query.collection, DISCUSSIONS_MAX).await? {
        managed.extend(if_managed(app, caller, id).await?.map(|found| (id, found)));
    }
    let ids: Vec<DiscussionId> = managed.keys().copied().collect();
    let mut questions = app.store.open_questions(&ids, query.cursor, QUESTIONS_PER_PAGE + 1).await?;
    let has_more = questions.len() > QUESTIONS_PER_PAGE as usize;
    questions.truncate(QUESTIONS_PER_PAGE as usize);
    let item = |question: &ListedComment| {
        let (video, discussion) = managed.get(&question.record.discussion())?;
        let comment = view(video, person, question, &question.record);
        Some(OpenQuestion {
            video_id: video.id,
            video_title: video.title.clone(),
            discussion: discussion.clone(),
            comment,
        })
    };
    let next_cursor = questions.last().filter(|_| has_more).map(|last| last.id.to_string());
    Ok(Page { items: questions.iter().filter_map(item).collect(), next_cursor })
}

async fn if_managed(
    app: &Teaching,
    caller: &Identity,
    id: DiscussionId,
) -> Result<Option<(VideoRecord, DiscussionView)>, ApiError> {
    let Some(video) = app.store.video(id.video_id).await?.map(|video| video.value) else { return Ok(None) };
    let collections = app.store.collections_of(&video).await?;
    let visit = Visit::new(app, caller, &video, &collections)?;
    let discussion = visit.named(id.collection_id).await?.filter(|one| one.is_managed() && one.is_enabled);
    let discussion =
        discussion.filter(|_| is_visible(caller, &video, &collections, app.now())).map(|one| visit.view(&one));
    Ok(discussion.map(|discussion| (video, discussion)))
}
