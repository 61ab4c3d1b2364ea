//! Queries over all videos.

use std::{
    collections::{HashMap, HashSet},
    time::Duration,
};

use jiff::Timestamp;
use sqlx::{QueryBuilder, Row, Sqlite, sqlite::SqliteRow};
use triton_api::{
    Language, UserId, VideoId,
    rest::video::{VideoSort, VideoState},
};
use triton_media::SourceInfo;

use super::{
    During, Store, StoreError, Stored, decode_row,
    projection::{DELETED, enum_name},
    search_words::match_expression,
    title_order,
};
use crate::{journal::RecordKey, records::VideoRecord};

/// A position in a list: the last entry of the previous page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VideoPosition {
    /// The sort key: creation in milliseconds, or the title.
    pub key: String,
    /// The id of the video, which decides between equal keys.
    pub id: String,
}

/// The filter and order of a list of videos.
#[derive(Debug, Clone, Default)]
pub struct VideoListing {
    /// Search words; `None` for all videos.
    pub search: Option<String>,
    /// The order.
    pub sort: VideoSort,
    /// The language whose alphabet decides the order of titles.
    pub language: Option<Language>,
    /// Only videos whose upload began before this time.
    pub before: Option<Timestamp>,
    /// The position after which the page starts.
    pub after: Option<VideoPosition>,
    /// The maximum number of entries.
    pub limit: u32,
    /// The person who asks. The list contains only videos that are listed for this person.
    pub viewer: ListViewer,
    /// List deleted videos instead of the others.
    pub deleted: bool,
}

impl VideoListing {
    /// A query for these columns of all listed videos. `None` if no video can match.
    fn select(&self, columns: &str) -> Option<QueryBuilder<Sqlite>> {
        let mut query = QueryBuilder::new(format!("SELECT {columns} FROM videos v"));
        query.push(" JOIN records r ON r.key = v.record_key");
        query.push(if self.deleted { " WHERE v.state = " } else { " WHERE v.state <> " }).push_bind(DELETED);
        self.viewer.restrict(&mut query);
        if let Some(time) = self.before {
            query.push(" AND v.created_ms < ").push_bind(time.as_millisecond());
        }
        if let Some(text) = self.search.as_deref().map(str::trim).filter(|text| !text.is_empty()) {
            // No title matches a text without any word.
            let words = match_expression(text)?;
            query.push(" AND v.row_id IN (SELECT rowid FROM video_search WHERE video_search MATCH ").push_bind(words);
            query.push(")");
        }
        Some(query)
    }
}

/// The person who asks for a list of videos.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum ListViewer {
    /// Everybody: public videos.
    #[default]
    Public,
    /// A person who is signed in: also internal videos, and private ones that are shared with the person.
    Person {
        /// The person.
        id: UserId,
        /// The groups of the person.
        groups: Vec<String>,
        /// Also list the person's own unlisted and private videos.
        own: bool,
        /// Also list other people's videos that are being uploaded or have failed.
        is_admin: bool,
    },
    /// A person who asks only for their own videos.
    Owner(UserId),
    /// An administrator who asks for all videos.
    Administrator,
}

/// True for videos that others can watch now or soon. A failed video may still play in an earlier generation.
const WATCHABLE: &str = "(+v.state NOT IN ('uploading', 'failed') OR r.value ->> '$.published' IS NOT NULL)";

impl ListViewer {
    /// Adds the condition to a query over `videos v` and `records r`, so that SQLite applies it before it counts and
    /// sorts. It lists only what `may` in `crates/accounts/src/permission.rs` permits, and less: unlisted videos appear
    /// only for their owner and for `Administrator`.
    pub(super) fn restrict(&self, query: &mut QueryBuilder<Sqlite>) {
        match self {
            Self::Public => {
                query.push(" AND v.visibility = 'public' AND ").push(WATCHABLE);
            }
            Self::Person { id, groups, own, is_admin } => {
                // The plus signs keep SQLite from collecting and sorting the videos of each visibility. It is faster to
                // read them in the order of the list.
                query.push(
                    " AND (+v.visibility IN ('public', 'internal') OR (+v.visibility = 'private' AND (
                       EXISTS (SELECT 1 FROM json_each(r.value, '$.access.users') WHERE value = ",
                );
                query.push_bind(id.to_string()).push(")");
                for group in groups {
                    query.push(" OR EXISTS (SELECT 1 FROM json_each(r.value, '$.access.groups') WHERE value = ");
                    query.push_bind(group.clone()).push(")");
                }
                query.push("))");
                if *own {
                    query.push(" OR +v.owner = ").push_bind(id.to_string());
                }
                query.push(")");
                if !is_admin {
                    query.push(" AND (").push(WATCHABLE).push(" OR +v.owner = ").push_bind(id.to_string()).push(")");
                }
            }
            Self::Owner(id) => {
                query.push(" AND v.owner = ").push_bind(id.to_string());
            }
            Self::Administrator => {}
        }
    }
}

impl Store {
    /// Videos that were deleted before this time and can still be restored, at most `limit`.
    pub async fn videos_deleted_before(&self, time: Timestamp, limit: u32) -> Result<Vec<VideoId>, StoreError> {
        // Both times are in UTC and have the same format up to the seconds, so they can be compared as texts.
        let rows = sqlx::query(
            "SELECT v.id FROM videos v JOIN records r ON r.key = v.record_key
             WHERE v.state = ? AND r.value ->> '$.deleted_at' < ? LIMIT ?",
        )
        .bind(DELETED)
        .bind(time.strftime("%FT%T").to_string())
        .bind(limit)
        .fetch_all(&self.readers)
        .await
        .during("looking for videos to remove")?;
        Ok(rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect())
    }

    /// The videos with share links that a person has created and nobody has ended.
    pub async fn videos_with_links_of(&self, user: UserId) -> Result<Vec<VideoId>, StoreError> {
        let rows = sqlx::query(
            "SELECT v.id FROM videos v JOIN records r ON r.key = v.record_key
             WHERE EXISTS (SELECT 1 FROM json_each(r.value, '$.links') link
                           WHERE link.value ->> 'created_by' = ? AND link.value ->> 'ended_at' IS NULL)",
        )
        .bind(user.to_string())
        .fetch_all(&self.readers)
        .await
        .during("looking for share links")?;
        Ok(rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect())
    }

    /// The size of all originals of each person, in bytes.
    pub async fn used_bytes(&self) -> Result<HashMap<UserId, u64>, StoreError> {
        let rows = sqlx::query("SELECT owner, sum(original_bytes) FROM videos WHERE owner IS NOT NULL GROUP BY owner")
            .fetch_all(&self.readers)
            .await
            .during("adding up the sizes of videos")?;
        let row = |row: &SqliteRow| Some((row.get::<&str, _>(0).parse().ok()?, row.get::<i64, _>(1).unsigned_abs()));
        Ok(rows.iter().filter_map(row).collect())
    }

    /// The size of all originals of one person, in bytes.
    pub async fn used_bytes_of(&self, owner: UserId) -> Result<u64, StoreError> {
        let row = sqlx::query("SELECT ifnull(sum(original_bytes), 0) FROM videos WHERE owner = ?")
            .bind(owner.to_string())
            .fetch_one(&self.readers)
            .await
            .during("adding up the sizes of a person's videos")?;
        Ok(row.get::<i64, _>(0).unsigned_abs())
    }

    /// The length of all videos of one person that wait for processing or are being processed.
    pub async fn queued_time_of(&self, owner: UserId) -> Result<Duration, StoreError> {
        let rows = sqlx::query(
            "SELECT r.value -> '$.info' FROM videos v JOIN records r ON r.key = 'plan/' || v.id || '/' || v.generation
             WHERE v.owner = ? AND v.state IN (?, ?)",
        )
        .bind(owner.to_string())
        .bind(enum_name(&VideoState::Queued))
        .bind(enum_name(&VideoState::Processing))
        .fetch_all(&self.readers)
        .await
        .during("adding up the length of queued videos")?;
        let infos = rows.iter().filter_map(|row| serde_json::from_str::<SourceInfo>(row.get(0)).ok());
        Ok(infos.map(|info| info.duration()).sum())
    }

    /// A page of videos, each with its position.
    pub async fn videos(&self, listing: &VideoListing) -> Result<Vec<(VideoRecord, VideoPosition)>, StoreError> {
        let (direction, comparison) = match listing.sort {
            VideoSort::Newest => ("DESC", "<"),
            VideoSort::Oldest => ("ASC", ">"),
            VideoSort::Title => return self.videos_by_title(listing).await,
        };
        let Some(mut query) = listing.select("r.key, r.revision, r.value, v.created_ms, v.id") else {
            return Ok(Vec::new());
        };
        if let Some(after) = &listing.after {
            query.push(format_args!(" AND (v.created_ms, v.id) {comparison} ("));
            query.push_bind(after.key.parse::<i64>().unwrap_or_default());
            query.push(", ").push_bind(after.id.clone()).push(")");
        }
        query.push(format_args!(" ORDER BY v.created_ms {direction}, v.id {direction} LIMIT "));
        query.push_bind(listing.limit);
        let rows = query.build().fetch_all(&self.readers).await.during("listing videos")?;
        let entry = |row: &SqliteRow| {
            let (_, video) = decode_row::<VideoRecord>(row)?;
            Some((video.value, VideoPosition { key: row.get::<i64, _>(3).to_string(), id: row.get(4) }))
        };
        Ok(rows.iter().filter_map(entry).collect())
    }

    /// Reads the titles of all listed videos, and then the records of one page. Both queries see the same state.
    async fn videos_by_title(&self, listing: &VideoListing) -> Result<Vec<(VideoRecord, VideoPosition)>, StoreError> {
        const OPERATION: &str = "listing videos by title";
        // One row with all titles is much faster than a row for each.
        let Some(mut query) = listing.select("json_group_array(json_array(v.title_key, v.id))") else {
            return Ok(Vec::new());
        };
        let mut transaction = self.readers.begin().await.during(OPERATION)?;
        let row = query.build().fetch_one(&mut *transaction).await.during(OPERATION)?;
        let titles = serde_json::from_str::<Vec<(String, String)>>(row.get(0));
        let titles = titles.map_err(|error| sqlx::Error::Decode(error.into())).during(OPERATION)?;
        let all = titles.into_iter().map(|(key, id)| VideoPosition { key, id }).collect();
        let page = title_order::page(all, listing.language.as_ref(), listing.after.as_ref(), listing.limit as usize);
        let ids: serde_json::Value = page.iter().map(|position| position.id.as_str()).collect();
        let rows = sqlx::query(
            "SELECT r.key, r.revision, r.value FROM json_each(?) wanted
             JOIN records r ON r.key = 'video/' || wanted.value ORDER BY wanted.key",
        )
        .bind(ids.to_string())
        .fetch_all(&mut *transaction)
        .await
        .during(OPERATION)?;
        transaction.commit().await.during(OPERATION)?;
        let entry = |(row, position)| Some((decode_row::<VideoRecord>(row)?.1.value, position));
        Ok(rows.iter().zip(page).filter_map(entry).collect())
    }

    /// One video.
    pub async fn video(&self, id: VideoId) -> Result<Option<Stored<VideoRecord>>, StoreError> {
        self.get(&RecordKey::video(id)).await
    }

    /// Those of the videos that exist, including deleted ones that can be restored.
    pub async fn existing_videos(&self, videos: &[VideoId]) -> Result<HashSet<VideoId>, StoreError> {
        let ids = serde_json::Value::from(videos.iter().map(ToString::to_string).collect::<Vec<_>>()).to_string();
        let rows = sqlx::query(
            "SELECT wanted.value FROM json_each(?) wanted JOIN records r ON r.key = 'video/' || wanted.value",
        )
        .bind(ids)
        .fetch_all(&self.readers)
        .await
        .during("looking for videos")?;
        Ok(rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect())
    }

    /// The queued videos that have no plan yet, the newest first, at most `limit`.
    pub async fn videos_without_plan(&self, limit: u32) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT id FROM videos v WHERE state = 'queued'
               AND NOT EXISTS (SELECT 1 FROM records WHERE key = 'plan/' || v.id || '/' || v.generation)
             ORDER BY +created_ms DESC LIMIT ?",
        );
        let rows = query.bind(limit).fetch_all(&self.readers).await.during("looking for videos without a plan")?;
        Ok(rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect())
    }

    /// The videos in one state, oldest first; at most `limit`.
    pub async fn videos_in_state(&self, state: VideoState, limit: u32) -> Result<Vec<Stored<VideoRecord>>, StoreError> {
        let rows = sqlx::query(
            "SELECT r.key, r.revision, r.value FROM videos v JOIN records r ON r.key = v.record_key
             WHERE v.state = ? ORDER BY v.created_ms LIMIT ?",
        )
        .bind(enum_name(&state))
        .bind(limit)
        .fetch_all(&self.readers)
        .await
        .during("listing videos by state")?;
        Ok(rows.iter().filter_map(decode_row).map(|(_, video)| video).collect())
    }
}
