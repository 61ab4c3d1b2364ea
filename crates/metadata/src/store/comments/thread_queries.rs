//! Reads threads. An index has each order, so the cost of a page does not depend on the size of the discussion.

use std::{collections::HashSet, ops::Range};

use serde_json::{Value, json};
use sqlx::{QueryBuilder, Row as _, Sqlite, sqlite::SqliteRow};
use triton_api::{CollectionId, CommentId, UserId, VideoId};
use triton_records::{CommentRecord, DiscussionId, Media};

use super::{OUTLIVES_AUTHOR, collection_column, position};
use crate::store::{During, ListViewer, Store, StoreError, library::json_list};

/// The threads of a discussion that a person may read, from the most to the fewest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ThreadAccess {
    All,
    /// Those that are not private, and the person's own.
    Audience,
    /// Those that the person has begun, and feedback for them.
    Own,
    /// Those that were written for visitors. The index does not know them, so only queries with the record can ask for them.
    Public,
}

/// A person who reads a discussion. Without access to all threads, they get none whose moment the video no longer shows.
#[derive(Debug, Clone, Copy)]
pub struct ThreadReader<'a> {
    pub discussion: DiscussionId,
    pub person: UserId,
    pub access: ThreadAccess,
    pub media: &'a Media,
    /// True for the sender of a hand-in. They also get the feedback from its former homes, and that on their replaced file.
    pub gets_feedback: bool,
    /// False for a sender who can no longer watch. They get no thread about a moment of a replacing file.
    pub watches: bool,
}

/// A comment whose author still has an account, feedback, or an emptied comment with replies.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedComment {
    pub id: CommentId,
    pub record: CommentRecord,
    /// `None` for the built-in administrator, and for a removed person.
    pub author_name: Option<String>,
}

impl Store {
    /// A page of threads: pinned ones first, then the newest. `after` tells if the last one was pinned, and its id.
    pub async fn threads(
        &self,
        reader: ThreadReader<'_>,
        after: Option<(bool, CommentId)>,
        limit: u32,
    ) -> Result<Vec<ListedComment>, StoreError> {
        let mut query = select("comments c INDEXED BY comments_in_order");
        reader.restrict(&mut query);
        if let Some((is_pinned, id)) = after {
            query.push(" AND (c.is_pinned, c.position, c.id) < (").push_bind(is_pinned).push(", ");
            query.push_bind(position(id)).push(", ").push_bind(id.to_string()).push(")");
        }
        query.push(" ORDER BY c.is_pinned DESC, c.position DESC, c.id DESC LIMIT ").push_bind(limit);
        self.listed_comments(query).await
    }

    /// The first comment of one thread, if the person may read it.
    pub async fn thread(&self, reader: ThreadReader<'_>, id: CommentId) -> Result<Option<ListedComment>, StoreError> {
        let mut query = select("comments c");
        reader.restrict(query.push(" AND c.id = ").push_bind(id.to_string()));
        Ok(self.listed_comments(query).await?.pop())
    }

    /// The replies to these threads, in the order of the threads and then the oldest first, at most `limit`.
    pub async fn replies(
        &self,
        video: VideoId,
        threads: &[CommentId],
        limit: u32,
    ) -> Result<Vec<ListedComment>, StoreError> {
        let mut query = QueryBuilder::new("WITH t AS (SELECT key AS place, value AS id FROM json_each(");
        query.push_bind(json_list(threads)).push(")) ");
        push_select(&mut query, "t CROSS JOIN comments c INDEXED BY comments_in_order");
        push_video(query.push(" AND c.thread = t.id"), video);
        query.push(" ORDER BY t.place, c.position, c.id LIMIT ").push_bind(limit);
        self.listed_comments(query).await
    }

    /// The first thread in each of these ranges of the original.
    pub async fn first_threads_in(
        &self,
        reader: ThreadReader<'_>,
        ranges_ms: &[Range<u64>],
    ) -> Result<Vec<(CommentId, u64)>, StoreError> {
        let ranges: Value = ranges_ms.iter().map(|range| json!([range.start, range.end])).collect();
        let mut query = QueryBuilder::new("SELECT m.id, m.at_ms FROM json_each(");
        query.push_bind(ranges.to_string()).push(
            ") b CROSS JOIN comments m ON m.id = (SELECT c.id FROM comments c INDEXED BY comments_by_moment
               WHERE c.at_ms >= b.value ->> 0 AND c.at_ms < b.value ->> 1 AND c.file IS ",
        );
        reader.restrict(query.push_bind(reader.file()));
        let rows = query.push(" ORDER BY c.at_ms LIMIT 1)").build().fetch_all(&self.readers).await;
        let mark = |row: &SqliteRow| Some((row.get::<&str, _>(0).parse().ok()?, row.get::<i64, _>(1).unsigned_abs()));
        Ok(rows.during("reading the moments of comments")?.iter().filter_map(mark).collect())
    }

    /// The people who take part in a private thread. All others with [`ThreadAccess::Audience`] read the same threads.
    pub async fn people_in_private_threads(&self, id: DiscussionId) -> Result<HashSet<UserId>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT DISTINCT c.author, c.sender FROM comments c WHERE c.thread IS NULL AND c.is_private",
        );
        push_discussion(query.push(" AND "), id);
        let rows = query.build().fetch_all(&self.readers).await.during("looking for private threads")?;
        let people = rows.iter().flat_map(|row| [row.get::<Option<&str>, _>(0), row.get(1)]);
        Ok(people.filter_map(|id| id?.parse().ok()).collect())
    }

    /// The numbers of all comments in a discussion, and of those that a person has written.
    pub async fn count_comments(&self, id: DiscussionId, author: UserId) -> Result<(u32, u32), StoreError> {
        let query = sqlx::query(
            "WITH d AS (SELECT row_id FROM discussions WHERE video = ? AND collection = ?)
             SELECT (SELECT count(*) FROM comments WHERE discussion = (SELECT row_id FROM d)),
                    (SELECT count(*) FROM comments WHERE discussion = (SELECT row_id FROM d) AND author = ?)",
        );
        let query = query.bind(id.video_id.to_string()).bind(collection_column(id)).bind(author.to_string());
        let row = query.fetch_one(&self.readers).await.during("counting comments")?;
        Ok((row.get(0), row.get(1)))
    }

    /// The newest discussions with open questions for whose collection, or else for whose video, a person answers or which
    /// they edit. With `collection`, all of that collection. The caller checks the rights.
    pub async fn discussions_with_questions(
        &self,
        viewer: &ListViewer,
        collection: Option<CollectionId>,
        limit: u32,
    ) -> Result<Vec<DiscussionId>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT d.video, d.collection FROM discussions d
             WHERE EXISTS (SELECT 1 FROM comments INDEXED BY open_comments WHERE discussion = d.row_id AND is_open)",
        );
        if let Some(collection) = collection {
            query.push(" AND d.collection = ").push_bind(collection.to_string());
        } else if matches!(viewer, ListViewer::Person { .. }) {
            viewer.push_answers_for_collection(query.push(" AND CASE WHEN d.collection <> '' THEN "), "d.collection");
            viewer.push_edits(
                query.push(" ELSE EXISTS (SELECT 1 FROM videos v WHERE v.id = d.video AND ("),
                "v.collection",
            );
            viewer.push_answers_for_video(query.push(" OR "));
            query.push(")) END");
        }
        let rows = query.push(" ORDER BY d.row_id DESC LIMIT ").push_bind(limit).build().fetch_all(&self.readers).await;
        Ok(rows.during("looking for open questions")?.iter().filter_map(discussion_in).collect())
    }

    /// A page of the open questions in these discussions, the newest first.
    pub async fn open_questions(
        &self,
        discussions: &[DiscussionId],
        after: Option<CommentId>,
        limit: u32,
    ) -> Result<Vec<ListedComment>, StoreError> {
        let names: Value = discussions.iter().map(|id| json!([id.video_id, collection_column(*id)])).collect();
        let mut query = select("comments c INDEXED BY open_comments");
        query.push(" AND c.is_open AND c.discussion IN (SELECT d.row_id FROM json_each(").push_bind(names.to_string());
        query.push(") n CROSS JOIN discussions d ON d.video = n.value ->> 0 AND d.collection = n.value ->> 1)");
        if let Some(id) = after {
            query.push(" AND (c.position, c.id) < (").push_bind(position(id)).push(", ");
            query.push_bind(id.to_string()).push(")");
        }
        query.push(" ORDER BY c.position DESC, c.id DESC LIMIT ").push_bind(limit);
        self.listed_comments(query).await
    }

    async fn listed_comments(&self, mut query: QueryBuilder<Sqlite>) -> Result<Vec<ListedComment>, StoreError> {
        let rows = query.build().fetch_all(&self.readers).await.during("listing comments")?;
        let comment = |row: &SqliteRow| {
            let (id, record) = (row.get::<&str, _>(0).parse().ok()?, serde_json::from_str(row.get(1)).ok()?);
            Some(ListedComment { id, record, author_name: row.get(2) })
        };
        Ok(rows.iter().filter_map(comment).collect())
    }
}

impl ThreadReader<'_> {
    /// Adds the conditions for the threads that the person may read to a query over `comments c`.
    fn restrict(&self, query: &mut QueryBuilder<Sqlite>) {
        query.push(" AND c.thread IS NULL");
        if self.gets_feedback {
            push_video(query, self.discussion.video_id);
            query.push(" AND (c.sender = ").push_bind(self.person.to_string());
            query.push(" OR (c.is_private AND c.author = ").push_bind(self.person.to_string());
            push_discussion(query.push(") OR "), self.discussion);
            query.push(")");
        } else {
            push_discussion(query.push(" AND "), self.discussion);
        }
        if self.access == ThreadAccess::All {
            return;
        }
        if self.access == ThreadAccess::Public {
            query.push(" AND NOT c.is_private AND r.value ->> 'public'");
        } else {
            query.push(" AND (").push_bind(self.person.to_string()).push(" IN (c.author, c.sender)");
            query.push(if self.access == ThreadAccess::Audience { " OR NOT c.is_private)" } else { ")" });
        }
        query.push(" AND (c.at_ms IS NULL");
        let is_replaced = self.file().is_some();
        if is_replaced && self.gets_feedback {
            query.push(" OR (c.file IS NULL AND c.is_private)");
        }
        if self.watches || !is_replaced {
            self.push_shown_moment(query.push(" OR "));
        }
        query.push(")");
    }

    fn push_shown_moment(&self, query: &mut QueryBuilder<Sqlite>) {
        query.push("(c.file IS ").push_bind(self.file());
        let timeline = self.media.timeline();
        if timeline.is_cut() {
            let kept: Value = timeline.0.iter().map(|part| json!([part.start_ms, part.end_ms])).collect();
            query.push(" AND EXISTS (SELECT 1 FROM json_each(").push_bind(kept.to_string());
            query.push(") k WHERE c.at_ms >= k.value ->> 0 AND c.at_ms < k.value ->> 1)");
        }
        query.push(")");
    }

    fn file(&self) -> Option<String> {
        CommentRecord::file_of(self.media).map(|id| id.to_string())
    }
}

fn select(tables: &'static str) -> QueryBuilder<Sqlite> {
    let mut query = QueryBuilder::new("");
    push_select(&mut query, tables);
    query
}

/// The comments of a removed person disappear at once, although their records are deleted later.
fn push_select(query: &mut QueryBuilder<Sqlite>, tables: &'static str) {
    query.push(format_args!(
        "SELECT c.id, r.value, u.value ->> 'display_name' FROM {tables}
         CROSS JOIN records r ON r.key = 'comment/' || c.id LEFT JOIN records u ON u.key = 'user/' || c.author
         WHERE (u.key IS NOT NULL OR c.author = '{}' OR {OUTLIVES_AUTHOR})",
        UserId::LOCAL
    ));
}

fn push_video(query: &mut QueryBuilder<Sqlite>, video: VideoId) {
    query.push(" AND c.discussion IN (SELECT row_id FROM discussions WHERE video = ");
    query.push_bind(video.to_string()).push(")");
}

fn push_discussion(query: &mut QueryBuilder<Sqlite>, id: DiscussionId) {
    query.push("c.discussion = (SELECT row_id FROM discussions WHERE video = ").push_bind(id.video_id.to_string());
    query.push(" AND collection = ").push_bind(collection_column(id)).push(")");
}

/// The discussion in a row that begins with its video and its collection.
pub(super) fn discussion_in(row: &SqliteRow) -> Option<DiscussionId> {
    Some(DiscussionId {
        video_id: row.get::<&str, _>(0).parse().ok()?,
        collection_id: row.get::<&str, _>(1).parse().ok(),
    })
}
