//! Reads the threads of one page, in a form that does not depend on their reader.

use triton_api::{
    CommentId, UserId,
    rest::{
        activity::REMOVED_PERSON,
        comment::{Comment, CommentMark},
    },
};
use triton_metadata::store::{ListedComment, StoreError, ThreadAccess};
use triton_records::{CommentRecord, VideoRecord};

use super::{
    discussion::{Discussion, Visit},
    public_name,
};

/// A page ends early rather than have more replies.
const PAGE_REPLIES_MAX: u32 = 500;
/// The number of parts of the timeline, each with one mark.
const MARKS: u64 = 100;

/// The threads that a page asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Window {
    /// Tells if the thread before the page is pinned, and its id.
    pub(super) after: Option<(bool, CommentId)>,
    pub(super) limit: u32,
}

#[derive(Default)]
pub(super) struct ThreadList {
    pub(super) threads: Vec<Thread>,
    pub(super) has_more: bool,
    pub(super) marks: Vec<CommentMark>,
    /// The hash of the other fields. All web services of a version calculate the same one.
    pub(super) digest: [u8; 32],
    /// An estimate of its size in memory.
    pub(super) bytes: usize,
}

#[derive(Debug)]
pub(super) struct Thread {
    first: ListedComment,
    replies: Vec<ListedComment>,
}

impl ThreadList {
    pub(super) async fn read(visit: &Visit<'_>, discussion: &Discussion, window: Window) -> Result<Self, StoreError> {
        let mut firsts = visit.app.store.threads(visit.reader(discussion), window.after, window.limit + 1).await?;
        let count = firsts.len();
        firsts.truncate(window.limit as usize);
        let threads = with_replies(visit, discussion, firsts).await?;
        let has_more = threads.len() < count;
        let has_marks = window.after.is_none() && count > 0 && discussion.access != ThreadAccess::Public;
        let marks = if has_marks { marks(visit, discussion).await? } else { Vec::new() };
        let content = format!("{threads:?} {has_more} {marks:?}");
        Ok(Self { threads, has_more, marks, digest: blake3::hash(content.as_bytes()).into(), bytes: content.len() })
    }
}

impl Thread {
    pub(super) fn view(&self, visit: &Visit<'_>) -> Comment {
        let show = |comment| view(visit.video, visit.person, comment, &self.first.record);
        Comment { replies: self.replies.iter().map(show).collect(), ..show(&self.first) }
    }
}

/// The thread that begins with this comment.
pub(super) async fn whole_thread(
    visit: &Visit<'_>,
    discussion: &Discussion,
    first: ListedComment,
) -> Result<Option<Comment>, StoreError> {
    Ok(with_replies(visit, discussion, vec![first]).await?.pop().map(|thread| thread.view(visit)))
}

/// A comment without its replies. `thread` is the first comment of its thread.
pub(super) fn view(video: &VideoRecord, reader: UserId, comment: &ListedComment, thread: &CommentRecord) -> Comment {
    let record = &comment.record;
    let author_removed = comment.author_name.is_none() && record.author != UserId::LOCAL;
    let nameless = if author_removed { REMOVED_PERSON } else { "Administrator" };
    Comment {
        id: comment.id,
        text: record.text.clone(),
        author: comment.author_name.clone().unwrap_or_else(|| nameless.to_owned()),
        author_removed,
        is_own: record.author == reader,
        by_manager: record.by_manager,
        created_at: record.created_at,
        edited: record.edited,
        at_ms: record.shown_moment(video),
        reply_to: record.reply_to,
        private: thread.private,
        public: record.public,
        hidden: thread.at_ms.is_some()
            && thread.shown_moment(video).is_none()
            && !is_on_replaced_hand_in(video, thread),
        pinned: record.pinned,
        answered: record.answered,
        replies: Vec::new(),
    }
}

/// Returns true for a private thread with the sender about their own file, after another file has replaced it.
fn is_on_replaced_hand_in(video: &VideoRecord, thread: &CommentRecord) -> bool {
    let sender = video.hand_in.as_ref().and_then(|hand_in| hand_in.sender);
    let is_with_sender = thread.sender.is_some() || (thread.private && sender == Some(thread.author));
    is_with_sender && thread.file.is_none() && CommentRecord::file_of(video).is_some()
}

/// Whole threads. The last ones are left out if there are too many replies.
async fn with_replies(
    visit: &Visit<'_>,
    discussion: &Discussion,
    firsts: Vec<ListedComment>,
) -> Result<Vec<Thread>, StoreError> {
    let ids: Vec<CommentId> = firsts.iter().map(|first| first.id).collect();
    let replies = visit.app.store.replies(discussion.id.video_id, &ids, PAGE_REPLIES_MAX + 1).await?;
    let incomplete = replies.get(PAGE_REPLIES_MAX as usize).and_then(|reply| reply.record.reply_to);
    let count = ids.iter().position(|id| Some(*id) == incomplete).map_or(ids.len(), |count| count.max(1));
    let whole = |first: ListedComment| {
        let is_read = |reply: &&ListedComment| reply.record.public || discussion.access != ThreadAccess::Public;
        let replies =
            replies.iter().filter(|reply| reply.record.reply_to == Some(first.id)).filter(is_read).cloned().collect();
        Thread { first, replies }
    };
    let mut threads: Vec<Thread> = firsts.into_iter().take(count).map(whole).collect();
    if discussion.access == ThreadAccess::Public {
        for thread in &mut threads {
            for comment in thread.replies.iter_mut().chain([&mut thread.first]) {
                public_name::apply(visit.app, visit.video, comment).await?;
            }
        }
    }
    Ok(threads)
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
