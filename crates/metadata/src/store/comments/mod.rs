//! The derived rows of comments and discussions.

mod lost_comments;
pub(super) mod thread_queries;

use sqlx::{Row as _, SqliteConnection};
use triton_api::CommentId;
use triton_records::{CommentRecord, DiscussionId, RecordKey};

use super::{During, StoreError};

/// The condition for a row of `comments c` that stays when its author is removed. It holds for an emptied comment with replies,
/// and for feedback: a manager has written it in a private thread with the sender of a hand-in, who need not have an account.
const OUTLIVES_AUTHOR: &str = "(EXISTS (
    SELECT 1 FROM comments reply CROSS JOIN records own ON own.key = 'comment/' || c.id
    WHERE reply.discussion = c.discussion AND reply.thread = c.id AND own.value ->> 'text' = ''
) OR EXISTS (
    SELECT 1 FROM comments head CROSS JOIN records own ON own.key = 'comment/' || c.id
    CROSS JOIN records video ON video.key = 'video/' || (own.value ->> 'video_id')
    WHERE head.id = coalesce(c.thread, c.id) AND head.is_private AND own.value ->> 'by_manager'
      AND video.value ->> 'hand_in' IS NOT NULL AND c.author IS NOT video.value ->> '$.hand_in.sender'
      AND (head.sender IS video.value ->> '$.hand_in.sender' OR head.author = video.value ->> '$.hand_in.sender')))";

/// Lists a comment, or closes a discussion. A comment that this version cannot read is not listed.
pub(super) async fn put(connection: &mut SqliteConnection, key: &RecordKey, json: &str) -> Result<(), StoreError> {
    if let Some(discussion) = DiscussionId::closed_by(key) {
        return set_closed(connection, discussion, true).await.map(drop);
    }
    let (Some(id), Ok(comment)) = (comment_id(key), serde_json::from_str::<CommentRecord>(json)) else {
        return delete(connection, key).await;
    };
    let discussion = row_of(connection, comment.discussion()).await?;
    let query = sqlx::query(
        "INSERT OR REPLACE INTO comments
             (id, discussion, thread, position, author, sender, is_private, is_pinned, is_open, at_ms, file)
         VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
    )
    .bind(id.to_string())
    .bind(discussion)
    .bind(comment.reply_to.map(|id| id.to_string()))
    .bind(position(id))
    .bind(comment.author.to_string())
    .bind(comment.sender.map(|id| id.to_string()))
    .bind(comment.private)
    .bind(comment.pinned)
    .bind(comment.is_open_question())
    .bind(comment.at_ms.map(|ms| i64::try_from(ms).unwrap_or(i64::MAX)))
    .bind(comment.file.map(|id| id.to_string()));
    query.execute(connection).await.during("listing a comment").map(drop)
}

pub(super) async fn delete(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    let discussion = if let Some(discussion) = DiscussionId::closed_by(key) {
        Some(set_closed(connection, discussion, false).await?)
    } else {
        let query = sqlx::query("DELETE FROM comments WHERE id = ? RETURNING discussion");
        let row = query.bind(comment_id(key).map(|id| id.to_string())).fetch_optional(&mut *connection).await;
        row.during("unlisting a comment")?.map(|row| row.get::<i64, _>(0))
    };
    let query = sqlx::query(
        "DELETE FROM discussions
         WHERE row_id = ?1 AND NOT is_closed AND NOT EXISTS (SELECT 1 FROM comments WHERE discussion = ?1)",
    );
    query.bind(discussion).execute(connection).await.during("unlisting a discussion").map(drop)
}

async fn set_closed(connection: &mut SqliteConnection, id: DiscussionId, is_closed: bool) -> Result<i64, StoreError> {
    let row_id = row_of(connection, id).await?;
    let query = sqlx::query("UPDATE discussions SET is_closed = ? WHERE row_id = ?").bind(is_closed).bind(row_id);
    query.execute(connection).await.during("closing a discussion").map(|_| row_id)
}

/// Finds or adds the row of a discussion.
async fn row_of(connection: &mut SqliteConnection, id: DiscussionId) -> Result<i64, StoreError> {
    let query = sqlx::query(
        "INSERT INTO discussions (video, collection) VALUES (?, ?)
         ON CONFLICT (video, collection) DO UPDATE SET is_closed = is_closed RETURNING row_id",
    );
    let row = query.bind(id.video_id.to_string()).bind(collection_column(id)).fetch_one(connection).await;
    Ok(row.during("listing a discussion")?.get(0))
}

fn collection_column(id: DiscussionId) -> String {
    id.collection_id.map_or_default(|id| id.to_string())
}

fn comment_id(key: &RecordKey) -> Option<CommentId> {
    key.as_str().strip_prefix("comment/")?.parse().ok()
}

/// The time in an id. The texts of ids do not sort by time.
fn position(id: CommentId) -> i64 {
    id.as_bytes().first_chunk().copied().map_or(0, i64::from_be_bytes)
}
