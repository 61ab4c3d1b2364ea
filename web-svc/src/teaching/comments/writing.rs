//! Writes, changes and deletes comments, and closes discussions.

use jiff::Timestamp;
use serde_json::json;
use triton_accounts::{Identity, NotedChange};
use triton_api::{
    CommentId, Generation, ProblemCode, ProblemType, UserId,
    rest::{
        account::Scope,
        comment::{COMMENT_CHARS_MAX, Comment, CommentPatch, DiscussionPatch, MOMENT_MS_MAX, NewComment},
        feature::Feature,
        video::Visibility,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{ListedComment, Stored},
};
use triton_records::{CommentRecord, NoticeEntry, NoticeKind, NoticeRecord, Recipient};

use super::{
    discussion::{Discussion, Found, Visit},
    sweep, thread_list,
};
use crate::{
    base::events::{self, Event},
    library::{channels, live::stored_segments::original_ms},
    teaching::Teaching,
};

/// A thread with all its replies fits into one change.
pub(super) const REPLIES_MAX: u32 = 100;
const DISCUSSION_COMMENTS_MAX: u32 = 20_000;
/// The number of comments that one person writes in a discussion that they do not manage.
const OWN_COMMENTS_MAX: u32 = 500;

pub(super) async fn create(
    visit: &Visit<'_>,
    new: &NewComment,
    generation: Option<Generation>,
) -> Result<Comment, ApiError> {
    require_writing(visit.caller)?;
    let (id, text) = (CommentId::generate(), checked_text(&new.text)?);
    let (discussion, is_thread_public) = match new.reply_to {
        Some(thread) => find(visit, thread).await.map(|found| (found.discussion, found.thread.record.public))?,
        None => (visit.choose(new.collection, new.own).await?, !new.private),
    };
    require_open(visit, &discussion).await?;
    require_room(visit, &discussion).await?;
    visit.app.membership.require(Feature::Comments)?;
    let mut record = CommentRecord::new(discussion.id, visit.person, text, visit.app.now());
    (record.reply_to, record.by_manager) = (new.reply_to, discussion.is_managed());
    record.public = new.public && is_thread_public && visit.is_public(&discussion);
    record.as_channel = record.public && channels::of_owner(visit.app, visit.caller.user_id()).await?.is_some();
    if new.reply_to.is_none() {
        begin_thread(visit, &discussion, new, generation, &mut record).await?;
    }
    visit.app.comment_rates.spend(visit.person, discussion.is_managed()).await?;
    let comment = ListedComment { id, record, author_name: name_of(visit.caller) };
    decide(&*visit.app.journal, || async {
        let (thread, change, notices) = match new.reply_to {
            Some(thread) => continue_thread(visit, thread, new).await?,
            None => (comment.record.clone(), Change::new(), notices_of_thread(visit, &comment.record, visit.app.now())),
        };
        let view = thread_list::view(visit.video, visit.person, &comment, &thread);
        let change = change.put(CommentRecord::key(id), Expect::Absent, &comment.record)?;
        // The receivers of events keep links, which have to fit the recording of a broadcast.
        let at_ms = if comment.record.live_at_ms.is_some() { comment.record.at_ms } else { view.at_ms };
        let announced = Comment { at_ms, ..view.clone() };
        Ok::<_, ApiError>((view, Some(announce(visit, &discussion, &announced, change, notices).await?)))
    })
    .await
}

async fn begin_thread(
    visit: &Visit<'_>,
    discussion: &Discussion,
    new: &NewComment,
    generation: Option<Generation>,
    record: &mut CommentRecord,
) -> Result<(), ApiError> {
    let video = visit.video;
    if let Some(at_ms) = new.at_ms {
        let version = video.version(generation)?;
        let complete = video.published.as_ref().filter(|published| {
            published.growing_since.is_none() && generation.is_none_or(|named| named == published.generation)
        });
        if at_ms > complete.map_or(MOMENT_MS_MAX, |published| published.duration_ms) {
            return Err(ApiError::new(ProblemType::Unprocessable, "`at_ms` is after the end of the video."));
        }
        let original_ms = Box::pin(original_ms(visit.app, video.id, version, at_ms)).await;
        record.set_moment(video, original_ms);
        record.live_at_ms = (video.plays_broadcast() && original_ms != at_ms).then_some(at_ms);
    }
    record.private = new.private || visit.is_only_private(discussion);
    let is_at_home = discussion.id.collection_id.is_none_or(|id| Some(id) == video.collection);
    let is_feedback = record.private && record.by_manager && is_at_home;
    record.sender = video.hand_in.as_ref().and_then(|hand_in| hand_in.sender).filter(|_| is_feedback);
    Ok(())
}

fn notices_of_thread(visit: &Visit<'_>, thread: &CommentRecord, now: Timestamp) -> Vec<NoticeEntry> {
    if thread.by_manager {
        vec![NoticeEntry::new(NoticeKind::Feedback, thread.sender.map(Recipient::Person), now)]
    } else {
        vec![NoticeEntry::new(NoticeKind::Question, managers(visit, thread), now)]
    }
}

/// The first comment of the thread, the change that a reply makes to it, and the notices. A manager's reply answers a question,
/// and a further one of its author opens it again.
async fn continue_thread(
    visit: &Visit<'_>,
    id: CommentId,
    new: &NewComment,
) -> Result<(CommentRecord, Change, Vec<NoticeEntry>), ApiError> {
    let Found { discussion, comment: Stored { value: mut thread, revision }, .. } = find(visit, id).await?;
    let refusals = [
        (thread.reply_to.is_some(), "Replies have one level. Reply to the first comment of the thread."),
        (
            thread.discussion() != discussion.id,
            "The hand-in has moved since this feedback. Write a new comment instead.",
        ),
        (new.private && !thread.private, "Everybody in the discussion reads this thread. Begin a private one instead."),
        (
            new.collection.is_some_and(|named| Some(named) != thread.collection_id),
            "The thread belongs to another discussion.",
        ),
    ];
    if let Some((_, detail)) = refusals.into_iter().find(|(is_refused, _)| *is_refused) {
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let replies = visit.app.store.replies(discussion.id.video_id, &[id], REPLIES_MAX).await?;
    if replies.len() >= REPLIES_MAX as usize {
        return Err(ApiError::new(
            ProblemType::Conflict,
            format!("The thread has {REPLIES_MAX} replies. Begin a new one."),
        ));
    }
    let mut people: Vec<UserId> = replies.iter().map(|reply| reply.record.author).collect();
    people.extend(thread.sender.into_iter().chain([thread.author]));
    people.sort();
    people.dedup();
    let follows_up = thread.author == visit.person && !discussion.is_managed();
    let recipients = people.into_iter().filter(|person| *person != visit.person).map(Recipient::Person);
    let notice = NoticeEntry::new(
        NoticeKind::Reply,
        recipients.chain(managers(visit, &thread).into_iter().filter(|_| follows_up)),
        visit.app.now(),
    );
    let answered = !thread.by_manager && !follows_up && (thread.answered || discussion.is_managed());
    // Most replies leave the thread as it is, so that a whole class can reply at once without conflicts.
    let change = if std::mem::replace(&mut thread.answered, answered) == answered {
        Change::new().require(CommentRecord::key(id), Expect::At(revision))
    } else {
        Change::new().put(CommentRecord::key(id), Expect::At(revision), &thread)?
    };
    Ok((thread, change, vec![notice]))
}

fn managers(visit: &Visit<'_>, thread: &CommentRecord) -> Vec<Recipient<'static>> {
    thread.collection_id.map_or_else(|| Recipient::owner_of(visit.video).into(), |id| vec![Recipient::Managers(id)])
}

/// Adds the notices and the event of a new comment to its change.
async fn announce(
    visit: &Visit<'_>,
    discussion: &Discussion,
    comment: &Comment,
    change: Change,
    notices: Vec<NoticeEntry>,
) -> Result<Change, ApiError> {
    // The sender of a hand-in must not learn the id of an unlisted collection. The comment alone also opens its discussion.
    let is_secret =
        discussion.collection.as_ref().is_some_and(|collection| collection.visibility == Visibility::Unlisted);
    let complete = |notice: NoticeEntry| NoticeEntry {
        by: Some(visit.person),
        videos: vec![visit.video.id],
        collection: discussion.id.collection_id.filter(|_| !is_secret || notice.kind == NoticeKind::Question),
        comment: Some(comment.id),
        ..notice
    };
    let change = change.with_notices(notices.into_iter().map(complete).collect(), visit.app.now())?;
    let data = json!({
        "comment_id": comment.id,
        "collection_id": discussion.id.collection_id,
        "reply_to": comment.reply_to,
        "author_id": visit.person,
        "at_ms": comment.at_ms,
        "private": comment.private,
        "text": (!comment.private).then_some(&comment.text),
    });
    let event = Event::of_video(visit.app, "comment.created", visit.video, data);
    Ok(events::add_to(visit.app, change, vec![event]).await?)
}

pub(super) async fn edit(visit: &Visit<'_>, id: CommentId, patch: &CommentPatch) -> Result<Comment, ApiError> {
    require_writing(visit.caller)?;
    let Found { discussion, comment, .. } = find(visit, id).await?;
    let text = patch.text.as_deref().map(checked_text).transpose()?;
    if patch.pinned.is_some() || patch.answered.is_some() {
        require_managing(visit, &discussion)?;
        if comment.value.reply_to.is_some() {
            let detail = "Only the first comment of a thread can be pinned or marked as answered.";
            return Err(ApiError::new(ProblemType::Unprocessable, detail));
        }
    }
    if text.is_some() {
        if comment.value.author != visit.person {
            return Err(visit.caller.refusal("Only the author of a comment may change its text."));
        }
        require_open(visit, &discussion).await?;
        visit.app.comment_rates.spend(visit.person, discussion.is_managed()).await?;
    }
    decide(&*visit.app.journal, || async {
        let Stored { value: mut record, revision } = find(visit, id).await?.comment;
        let before = record.clone();
        if let Some(text) = text.clone().filter(|text| *text != before.text) {
            (record.text, record.edited) = (text, true);
            // Without the notice, the author does not expect that visitors will read the new text later.
            record.public &= visit.is_public(&discussion);
        }
        (record.pinned, record.answered) =
            (patch.pinned.unwrap_or(record.pinned), patch.answered.unwrap_or(record.answered));
        let change = Change::new().put(CommentRecord::key(id), Expect::At(revision), &record)?;
        Ok::<_, ApiError>(((), (record != before).then_some(change)))
    })
    .await?;
    let Found { discussion, thread, .. } = find(visit, id).await?;
    let thread = thread_list::whole_thread(visit, &discussion, thread).await?.ok_or_else(|| no_comment(id))?;
    Ok(thread.replies.iter().find(|reply| reply.id == id).cloned().unwrap_or(thread))
}

pub(super) async fn delete(visit: &Visit<'_>, id: CommentId) -> Result<(), ApiError> {
    require_writing(visit.caller)?;
    let comment = find_deletable(visit, id).await?;
    delete_with_replies(visit.app, visit.caller, id, &comment).await
}

/// The caller must have the right to delete the comment. The sweep finds a reply that arrives at the same moment.
pub(crate) async fn delete_with_replies(
    app: &Teaching,
    caller: &Identity,
    id: CommentId,
    comment: &CommentRecord,
) -> Result<(), ApiError> {
    let author = comment.author;
    let replies = app.store.replies(comment.video_id, &[id], REPLIES_MAX).await?;
    // The notices go too, so that writing and deleting cannot push others out of a teacher's list.
    for key_of in [NoticeRecord::key_of_comment, CommentRecord::key] {
        let keys = replies.iter().map(|reply| reply.id).chain([id]).map(key_of);
        app.journal.commit(keys.fold(Change::new(), |change, key| change.delete(key, Expect::Anything))).await?;
    }
    if Some(author) != caller.viewer_id() {
        let video = Some(comment.video_id);
        let collection = comment.collection_id;
        let noted =
            NotedChange { video, collection, person: Some(author), ..NotedChange::of_access("comment-deleted") };
        app.accounts.note(caller, vec![noted]).await;
    }
    sweep::delete_lost_reports(app).await
}

/// An administrator can delete a reported comment even after its discussion was turned off, or has lost the video.
async fn find_deletable(visit: &Visit<'_>, id: CommentId) -> Result<CommentRecord, ApiError> {
    if visit.caller.is_admin() {
        let stored = visit.app.store.get::<CommentRecord>(&CommentRecord::key(id)).await?;
        let comment = stored.map(|stored| stored.value).filter(|comment| comment.video_id == visit.video.id);
        return comment.ok_or_else(|| no_comment(id));
    }
    let Found { discussion, comment, .. } = find(visit, id).await?;
    if comment.value.author != visit.person {
        require_managing(visit, &discussion)?;
    }
    Ok(comment.value)
}

pub(super) async fn set_closed(visit: &Visit<'_>, patch: DiscussionPatch) -> Result<(), ApiError> {
    let discussion = visit.choose(patch.collection, patch.own).await?;
    require_managing(visit, &discussion)?;
    let key = discussion.id.closing_key();
    let change = if patch.closed {
        visit.app.membership.require(Feature::Comments)?;
        Change::new().put(key, Expect::Anything, &discussion.id)?
    } else {
        Change::new().delete(key, Expect::Anything)
    };
    Ok(visit.app.journal.commit(change).await.map(drop)?)
}

async fn find(visit: &Visit<'_>, id: CommentId) -> Result<Found, ApiError> {
    visit.find(id).await?.ok_or_else(|| no_comment(id))
}

fn no_comment(id: CommentId) -> ApiError {
    ApiError::not_found(format!("There is no comment {id}."))
}

/// The text without surrounding space and control characters, except line breaks and tabs.
fn checked_text(text: &str) -> Result<String, ApiError> {
    let text: String = text.chars().filter(|c| !c.is_control() || matches!(c, '\n' | '\t')).collect();
    let text = text.trim();
    if text.is_empty() || text.chars().count() > COMMENT_CHARS_MAX {
        let detail = format!("A comment needs between 1 and {COMMENT_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(text.to_owned())
}

fn name_of(caller: &Identity) -> Option<String> {
    let Identity::Person(person) = caller else { return None };
    Some(person.display_name.clone())
}

fn require_writing(caller: &Identity) -> Result<(), ApiError> {
    match caller {
        Identity::Person(person) if !person.scopes.contains(&Scope::Manage) => {
            Err(caller.refusal("To write comments, an API token needs the scope `manage`."))
        }
        _ => Ok(()),
    }
}

fn require_managing(visit: &Visit<'_>, discussion: &Discussion) -> Result<(), ApiError> {
    if discussion.is_managed() {
        Ok(())
    } else {
        Err(visit.caller.refusal("Only the managers of the discussion may do this."))
    }
}

async fn require_open(visit: &Visit<'_>, discussion: &Discussion) -> Result<(), ApiError> {
    if !discussion.is_enabled {
        return Err(visit
            .caller
            .refusal("Comments are off here. The owner of the video or the collection can allow them."));
    }
    if !discussion.is_managed() && visit.is_closed(discussion).await? {
        return Err(ApiError::new(ProblemType::Conflict, "The discussion is closed. You can still read it.")
            .with_code(ProblemCode::DiscussionClosed));
    }
    Ok(())
}

async fn require_room(visit: &Visit<'_>, discussion: &Discussion) -> Result<(), ApiError> {
    let (all, own) = visit.app.store.count_comments(discussion.id, visit.person).await?;
    let detail = if all >= DISCUSSION_COMMENTS_MAX {
        format!("The discussion is full: it has {DISCUSSION_COMMENTS_MAX} comments.")
    } else if own >= OWN_COMMENTS_MAX && !discussion.is_managed() {
        format!("You have written {OWN_COMMENTS_MAX} comments here. Delete some of them first.")
    } else {
        return Ok(());
    };
    Err(ApiError::new(ProblemType::Conflict, detail))
}
