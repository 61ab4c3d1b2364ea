//! Builds the pages of a discussion, and the list of open questions.

use std::collections::HashMap;

use triton_accounts::{Identity, is_visible, list_viewer};
use triton_api::{
    CommentId, Page, UserId,
    rest::comment::{
        Comment, CommentMark, CommentPage, CommentQuery, Discussion as DiscussionView, OpenQuestion, QuestionQuery,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    records::{CommentRecord, DiscussionId, VideoRecord},
    store::{ListedComment, StoreError},
};

use super::discussion::{Discussion, Visit, reader_id};
use crate::app::App;

const THREADS_DEFAULT: u32 = 20;
const THREADS_MAX: u32 = 100;
/// A page ends early rather than have more replies.
const PAGE_REPLIES_MAX: u32 = 500;
/// The number of parts of the timeline, each with one mark.
const MARKS: u64 = 100;
const QUESTIONS_PER_PAGE: u32 = 50;
/// The number of discussions that the list of open questions covers. Each needs a check of the rights.
const DISCUSSIONS_MAX: u32 = 500;
/// Begins the cursor after a pinned thread. It is no character of ids.
const PINNED: &str = "~";

pub(super) async fn page(visit: &Visit<'_>, query: &CommentQuery) -> Result<CommentPage, ApiError> {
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
            let linked = with_replies(visit, &found.discussion, vec![found.thread]).await?.pop();
            (found.discussion.named_by(query.collection), linked)
        }
        None => (visit.choose(query.collection, query.own).await?, None),
    };
    let mut page = CommentPage {
        items: Vec::new(),
        next_cursor: None,
        discussion: visit.view(&discussion),
        closed: visit.is_closed(&discussion).await?,
        discussions: visit.choices().iter().map(|one| visit.view(one)).collect(),
        marks: Vec::new(),
        linked,
    };
    if !discussion.is_enabled {
        return Ok(page);
    }
    let mut threads = visit.app.store.threads(visit.reader(&discussion), after, limit + 1).await?;
    let count = threads.len();
    threads.truncate(limit as usize);
    page.items = with_replies(visit, &discussion, threads).await?;
    let last = page.items.last().filter(|_| page.items.len() < count);
    page.next_cursor = last.map(|last| format!("{}{}", if last.pinned { PINNED } else { "" }, last.id));
    if after.is_none() && count > 0 {
        page.marks = marks(visit, &discussion).await?;
    }
    Ok(page)
}

fn parse_cursor(cursor: &str) -> Result<(bool, CommentId), ApiError> {
    let id = cursor.strip_prefix(PINNED).unwrap_or(cursor).parse::<CommentId>();
    let id = id.map_err(|_| ApiError::bad_request("`cursor` must be the `next_cursor` of the previous page."))?;
    Ok((cursor.starts_with(PINNED), id))
}

/// Whole threads. The last ones are left out if there are too many replies.
pub(super) async fn with_replies(
    visit: &Visit<'_>,
    discussion: &Discussion,
    threads: Vec<ListedComment>,
) -> Result<Vec<Comment>, StoreError> {
    let ids: Vec<CommentId> = threads.iter().map(|thread| thread.id).collect();
    let replies = visit.app.store.replies(discussion.id, &ids, PAGE_REPLIES_MAX + 1).await?;
    let incomplete = replies.get(PAGE_REPLIES_MAX as usize).and_then(|reply| reply.record.reply_to);
    let count = ids.iter().position(|id| Some(*id) == incomplete).map_or(ids.len(), |count| count.max(1));
    let whole = |thread: ListedComment| {
        let own = replies.iter().filter(|reply| reply.record.reply_to == Some(thread.id));
        let replies = own.map(|reply| view(visit.video, visit.person, reply, &thread.record)).collect();
        Comment { replies, ..view(visit.video, visit.person, &thread, &thread.record) }
    };
    Ok(threads.into_iter().take(count).map(whole).collect())
}

/// A comment without its replies. `thread` is the first comment of its thread.
pub(super) fn view(video: &VideoRecord, reader: UserId, comment: &ListedComment, thread: &CommentRecord) -> Comment {
    let record = &comment.record;
    Comment {
        id: comment.id,
        text: record.text.clone(),
        author: comment.author_name.clone().unwrap_or_else(|| "Administrator".to_owned()),
        is_own: record.author == reader,
        by_manager: record.by_manager,
        created_at: record.created_at,
        edited: record.edited,
        at_ms: record.shown_moment(video),
        reply_to: record.reply_to,
        private: thread.private,
        hidden: thread.at_ms.is_some() && thread.shown_moment(video).is_none(),
        pinned: record.pinned,
        answered: record.answered,
        replies: Vec::new(),
    }
}

async fn marks(visit: &Visit<'_>, discussion: &Discussion) -> Result<Vec<CommentMark>, StoreError> {
    let duration_ms = visit.video.published.as_ref().map_or(0, |published| published.duration_ms);
    if duration_ms == 0 {
        return Ok(Vec::new());
    }
    let (timeline, step_ms) = (visit.video.timeline(), duration_ms / MARKS + 1);
    let ranges: Vec<_> =
        (0..MARKS).flat_map(|part| timeline.original_ranges(part * step_ms..(part + 1) * step_ms)).collect();
    let first = visit.app.store.first_threads_in(visit.reader(discussion), &ranges).await?;
    let mut marks: Vec<_> =
        first.into_iter().map(|(comment, at_ms)| CommentMark { at_ms: timeline.to_cut(at_ms), comment }).collect();
    if visit.video.plays_broadcast() {
        // The index has the times of the recording, which lacks the gaps.
        for mark in &mut marks {
            let stored = visit.app.store.get::<CommentRecord>(&CommentRecord::key(mark.comment)).await?;
            mark.at_ms = stored.and_then(|stored| stored.value.live_at_ms).unwrap_or(mark.at_ms);
        }
    }
    Ok(marks)
}

pub(super) async fn open_questions(
    app: &App,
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
    app: &App,
    caller: &Identity,
    id: DiscussionId,
) -> Result<Option<(VideoRecord, DiscussionView)>, ApiError> {
    let Some(video) = app.store.video(id.video_id).await?.map(|video| video.value) else { return Ok(None) };
    let collections = app.store.collections_of(&video).await?;
    let visit = Visit::new(app, caller, &video, &collections)?;
    let discussion = visit.named(id.collection_id).await?.filter(|one| one.is_managed() && one.is_enabled);
    let discussion = discussion.filter(|_| is_visible(caller, &video, &collections)).map(|one| visit.view(&one));
    Ok(discussion.map(|discussion| (video, discussion)))
}
