//! Finds the records of comments that have to be deleted.

use sqlx::{AssertSqlSafe, Row as _};
use triton_api::{CollectionId, UserId};
use triton_records::{DiscussionId, RecordKey};

use super::OUTLIVES_AUTHOR;
use crate::store::{During, Store, StoreError};

/// The sender of a hand-in, if the thread `c` of the discussion `d` is for their feedback. They may have begun it themselves.
const GETS_FEEDBACK: &str = "coalesce(c.sender, (
    SELECT hand_in_sender FROM videos WHERE id = d.video AND hand_in_sender = c.author AND c.is_private))";

impl Store {
    /// The discussions whose video or collection no longer exists. Feedback outlives the collection while its sender can read it.
    pub async fn lost_discussions(&self) -> Result<Vec<DiscussionId>, StoreError> {
        let query = sqlx::query(AssertSqlSafe(format!(
            "SELECT video, collection FROM discussions d
             WHERE NOT EXISTS (SELECT 1 FROM records WHERE key = 'video/' || d.video)
                OR (collection <> '' AND NOT EXISTS (SELECT 1 FROM records WHERE key = 'collection/' || d.collection)
                    AND NOT EXISTS (SELECT 1 FROM comments c CROSS JOIN records u ON u.key = 'user/' || {GETS_FEEDBACK}
                                    WHERE c.discussion = d.row_id))",
        )));
        let rows = query.fetch_all(&self.readers).await.during("looking for lost discussions")?;
        Ok(rows.iter().filter_map(super::thread_queries::discussion_in).collect())
    }

    /// The number of comments in the discussions of a collection, without the feedback that outlives it.
    pub async fn count_comments_in(&self, collection: CollectionId) -> Result<u32, StoreError> {
        let query = sqlx::query(AssertSqlSafe(format!(
            "SELECT count(*) FROM discussions d CROSS JOIN comments one ON one.discussion = d.row_id
             WHERE d.collection = ?
               AND NOT EXISTS (SELECT 1 FROM comments c CROSS JOIN records u ON u.key = 'user/' || {GETS_FEEDBACK}
                               WHERE c.id = coalesce(one.thread, one.id))",
        )));
        let row = query.bind(collection.to_string()).fetch_one(&self.readers).await;
        Ok(row.during("counting the comments of a collection")?.get(0))
    }

    /// The discussions of a collection.
    pub async fn discussions_of(&self, collection: CollectionId) -> Result<Vec<DiscussionId>, StoreError> {
        let query = sqlx::query("SELECT video, collection FROM discussions WHERE collection = ?");
        let rows = query.bind(collection.to_string()).fetch_all(&self.readers).await.during("listing discussions")?;
        Ok(rows.iter().filter_map(super::thread_queries::discussion_in).collect())
    }

    /// The keys of all records of a discussion.
    pub async fn discussion_records(&self, id: DiscussionId) -> Result<Vec<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT 'comment/' || c.id FROM discussions d CROSS JOIN comments c ON c.discussion = d.row_id
             WHERE d.video = ? AND d.collection = ?",
        );
        let rows =
            query.bind(id.video_id.to_string()).bind(super::collection_column(id)).fetch_all(&self.readers).await;
        let rows = rows.during("listing the comments of a discussion")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).chain([id.closing_key()]).collect())
    }

    /// The keys of the comments that the removal of their author deletes.
    pub(crate) async fn comments_going_with(&self, author: UserId) -> Result<Vec<RecordKey>, StoreError> {
        let sql = format!("SELECT 'comment/' || id FROM comments c WHERE author = ? AND NOT {OUTLIVES_AUTHOR}");
        let rows = sqlx::query(AssertSqlSafe(sql)).bind(author.to_string()).fetch_all(&self.readers).await;
        Ok(rows.during("listing a person's comments")?.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }

    /// The keys of each of these comments and of a reply to it, sorted by the comment.
    pub async fn replies_going_with(&self, author: UserId) -> Result<Vec<(RecordKey, RecordKey)>, StoreError> {
        let query = sqlx::query(AssertSqlSafe(format!(
            "SELECT 'comment/' || c.id, 'comment/' || r.id
             FROM comments c CROSS JOIN comments r ON r.discussion = c.discussion AND r.thread = c.id
             WHERE c.author = ? AND NOT {OUTLIVES_AUTHOR} ORDER BY c.id",
        )));
        let rows =
            query.bind(author.to_string()).fetch_all(&self.readers).await.during("listing replies to a person")?;
        Ok(rows.iter().map(|row| (RecordKey::from_stored(row.get(0)), RecordKey::from_stored(row.get(1)))).collect())
    }

    /// The keys of comments that have ended with their author, their collection or their thread, at most `limit`.
    pub async fn lost_comments(&self, limit: u32) -> Result<Vec<RecordKey>, StoreError> {
        let query = sqlx::query(AssertSqlSafe(format!(
            "SELECT 'comment/' || id FROM comments c WHERE author IN
                 (SELECT author FROM (SELECT DISTINCT author FROM comments) a
                  WHERE author <> ? AND NOT EXISTS (SELECT 1 FROM records WHERE key = 'user/' || a.author))
                 AND NOT {OUTLIVES_AUTHOR}
             UNION
             SELECT 'comment/' || c.id FROM discussions d CROSS JOIN comments c ON c.discussion = d.row_id
             WHERE d.collection <> '' AND NOT EXISTS (SELECT 1 FROM records WHERE key = 'collection/' || d.collection)
                 AND c.thread IS NULL AND {GETS_FEEDBACK} IS NULL
             UNION
             SELECT 'comment/' || id FROM comments c
             WHERE thread IS NOT NULL AND NOT EXISTS (SELECT 1 FROM records WHERE key = 'comment/' || c.thread)
             LIMIT ?",
        )));
        let rows = query.bind(UserId::LOCAL.to_string()).bind(limit).fetch_all(&self.readers).await;
        Ok(rows.during("looking for lost comments")?.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }
}
