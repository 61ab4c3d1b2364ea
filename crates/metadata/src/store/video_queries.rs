//! Queries over all videos.

use std::{
    collections::{HashMap, HashSet},
    time::Duration,
};

use jiff::Timestamp;
use serde::de::DeserializeOwned;
use sqlx::{QueryBuilder, Row, Sqlite, sqlite::SqliteRow};
use triton_api::{
    CollectionId, Language, UserId, VideoId,
    rest::{
        caption::CaptionFilter,
        video::{VideoSort, VideoState, Visibility},
    },
};
use triton_media_plan::SourceInfo;
use triton_records::{CaptionRecord, Media, RecordKey, VideoRecord, folded_tag};

use super::{
    During, ListViewer, Store, StoreError, Stored, decode_row,
    library::{json_list, list_viewer::Candidates},
    projection::{DELETED, enum_name},
    search_words::match_expression,
    title_order,
};

/// Sorting this many videos takes about as long as finding a page of them among 100,000.
const FEW_VIDEOS: u32 = 3_000;

/// A position in a list: the last entry of the previous page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VideoPosition {
    /// The sort key: a time in milliseconds, a size, or the title.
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
    /// Only videos whose upload began at this time or later.
    pub since: Option<Timestamp>,
    /// Only videos that were recorded, or else uploaded, in this period.
    pub recorded_from: Option<Timestamp>,
    pub recorded_before: Option<Timestamp>,
    /// The position after which the page starts.
    pub after: Option<VideoPosition>,
    /// The maximum number of entries.
    pub limit: u32,
    /// The person who asks. The list contains only videos that are listed for this person.
    pub viewer: ListViewer,
    /// List deleted videos instead of the others.
    pub deleted: bool,
    /// Only videos with this tag.
    pub tag: Option<String>,
    /// Only videos in this state. `Processing` includes `Queued`.
    pub state: Option<VideoState>,
    /// Only videos with this visibility.
    pub visibility: Option<Visibility>,
    /// Only videos with another visibility than this one.
    pub other_visibility_than: Option<Visibility>,
    /// Only videos whose captions need work.
    pub captions: Option<CaptionFilter>,
    /// Only these few videos.
    pub among: Option<Vec<VideoId>>,
    /// Only the videos in the channel of this person.
    pub channel: Option<UserId>,
    /// Only recent videos from these sources.
    pub followed: Option<Followed>,
}

/// The sources that a person follows.
#[derive(Debug, Clone)]
pub struct Followed {
    /// The owners of the channels.
    pub channels: Vec<UserId>,
    pub collections: Vec<CollectionId>,
    /// Videos that were published earlier are left out.
    pub since: Timestamp,
}

impl Followed {
    fn push(&self, query: &mut QueryBuilder<Sqlite>, now: Timestamp) {
        const LIST: &str = "IN (SELECT value FROM json_each(";
        query.push(" AND v.published_ms >= ").push_bind(self.since.as_millisecond());
        query.push(format_args!(" AND (+v.channel {LIST}")).push_bind(json_list(&self.channels));
        query.push(format_args!(")) OR +v.collection {LIST}")).push_bind(json_list(&self.collections));
        query.push(format_args!(")) OR +v.row_id IN (SELECT video FROM video_loans WHERE collection {LIST}"));
        query
            .push_bind(json_list(&self.collections))
            .push(")) AND from_ms <= ")
            .push_bind(now.as_millisecond())
            .push("))");
    }
}

impl VideoListing {
    /// A query for all listed videos. `source` names the columns and the tables. `None` if no video can match.
    pub(super) fn select(&self, source: &str, now: Timestamp) -> Option<QueryBuilder<Sqlite>> {
        let mut query = QueryBuilder::new(format!("SELECT {source}"));
        query.push(if self.deleted { " WHERE v.state = " } else { " WHERE v.state <> " }).push_bind(DELETED);
        if self.deleted {
            // Only people who can restore a video may know that it was deleted.
            self.viewer.restrict_to_managed(&mut query, now);
        } else {
            self.viewer.restrict(&mut query, Candidates::Many, now);
        }
        for (condition, time) in [
            (" AND v.created_ms < ", self.before),
            (" AND v.created_ms >= ", self.since),
            (" AND v.recorded_ms >= ", self.recorded_from),
            (" AND v.recorded_ms < ", self.recorded_before),
        ] {
            if let Some(time) = time {
                query.push(condition).push_bind(time.as_millisecond());
            }
        }
        if let Some(state) = self.state {
            let also = if state == VideoState::Processing { VideoState::Queued } else { state };
            query
                .push(" AND v.state IN (")
                .push_bind(enum_name(&state))
                .push(", ")
                .push_bind(enum_name(&also))
                .push(")");
        }
        if let Some(visibility) = self.visibility {
            query.push(" AND +v.visibility = ").push_bind(enum_name(&visibility));
        }
        if let Some(visibility) = self.other_visibility_than {
            query.push(" AND +v.visibility <> ").push_bind(enum_name(&visibility));
        }
        if let Some(filter) = self.captions {
            // Without captions, the minimum is null.
            query.push(" AND (SELECT min(blob LIKE '%' || ").push_bind(CaptionRecord::AUTOMATIC_ENDING);
            query.push(") FROM captions WHERE video = v.row_id AND source = 'speech') IS ");
            query.push(if filter == CaptionFilter::None { "NULL" } else { "1" });
        }
        if let Some(ids) = &self.among {
            query.push(" AND v.id IN (SELECT value FROM json_each(");
            query.push_bind(json_list(ids)).push("))");
        }
        if let Some(owner) = self.channel {
            query.push(" AND v.channel = ").push_bind(owner.to_string());
        }
        if let Some(followed) = &self.followed {
            followed.push(&mut query, now);
        }
        match_text(&mut query, self.search.as_deref(), self.tag.as_deref()).then_some(query)
    }
}

/// Adds the conditions for search words and a tag to a query over `videos v`. Returns false if no video can match.
pub(super) fn match_text(query: &mut QueryBuilder<Sqlite>, search: Option<&str>, tag: Option<&str>) -> bool {
    if let Some(tag) = tag {
        query
            .push(" AND v.row_id IN (SELECT video FROM video_tags WHERE folded = ")
            .push_bind(folded_tag(tag))
            .push(")");
    }
    if let Some(text) = search.map(str::trim).filter(|text| !text.is_empty()) {
        // No title matches a text without any word.
        let Some(words) = match_expression(text) else { return false };
        query.push(" AND v.row_id IN (SELECT rowid FROM video_search WHERE video_search MATCH ").push_bind(words);
        query.push(")");
    }
    true
}

impl Store {
    /// Videos that were deleted before this time and can still be restored, at most `limit`.
    pub async fn videos_deleted_before(
        &self,
        time: Timestamp,
        revision_max: u64,
        limit: u32,
    ) -> Result<Vec<VideoId>, StoreError> {
        // Both times are in UTC and have the same format up to the seconds, so they can be compared as texts.
        let rows = sqlx::query(
            "SELECT v.id FROM videos v JOIN records r ON r.key = v.record_key
             WHERE v.state = ? AND r.value ->> '$.deleted_at' < ? AND r.revision <= ? LIMIT ?",
        )
        .bind(DELETED)
        .bind(time.strftime("%FT%T").to_string())
        .bind(i64::try_from(revision_max).unwrap_or(i64::MAX))
        .bind(limit)
        .fetch_all(&self.readers)
        .await
        .during("looking for videos to remove")?;
        Ok(rows.iter().filter_map(|row| row.get::<&str, _>(0).parse().ok()).collect())
    }

    /// The bytes that count against the quota of each of these people.
    pub async fn used_bytes(&self, owners: &[UserId]) -> Result<HashMap<UserId, u64>, StoreError> {
        // A video without a replacement counts with its original, so its record is not needed.
        let mut query = QueryBuilder::<Sqlite>::new(
            r#"SELECT owner, sum(original_bytes), r.value FROM videos v
               LEFT JOIN records r ON r.key = iif(state = 'ready', NULL, record_key) AND instr(r.value, '"replacement":')
               WHERE owner IN (SELECT value FROM json_each("#,
        );
        query.push_bind(json_list(owners)).push("))");
        let rows = query.push(" GROUP BY owner, r.key").build().fetch_all(&self.readers).await;
        let mut used = HashMap::new();
        for row in rows.during("adding up the sizes of videos")? {
            let Ok(owner) = row.get::<&str, _>(0).parse() else { continue };
            let media = row.get::<Option<&str>, _>(2).and_then(|json| serde_json::from_str::<Media>(json).ok());
            *used.entry(owner).or_default() +=
                media.map_or(row.get::<i64, _>(1).unsigned_abs(), |one| one.quota_bytes());
        }
        Ok(used)
    }

    /// The bytes that count against the quota of one person.
    pub async fn used_bytes_of(&self, owner: UserId) -> Result<u64, StoreError> {
        Ok(self.used_bytes(&[owner]).await?.into_values().sum())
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
        let (column, direction, comparison) = match listing.sort {
            VideoSort::Newest => ("v.created_ms", "DESC", "<"),
            VideoSort::Oldest => ("v.created_ms", "ASC", ">"),
            VideoSort::Recorded => ("v.recorded_ms", "DESC", "<"),
            VideoSort::RecordedOldest => ("v.recorded_ms", "ASC", ">"),
            VideoSort::Published => ("v.published_ms", "DESC", "<"),
            VideoSort::Views => ("v.views", "DESC", "<"),
            VideoSort::Largest => ("v.original_bytes", "DESC", "<"),
            VideoSort::Title if title_order::is_default(listing.language.as_ref()) => ("v.title_order", "ASC", ">"),
            VideoSort::Title => return self.videos_by_title(listing).await,
        };
        let is_by_title = listing.sort == VideoSort::Title;
        // The inner query finds the page, so that only its records are read.
        let source =
            format!("r.key, r.revision, r.value, place, id FROM (SELECT {column} AS place, v.id FROM videos v");
        let Some(mut query) = listing.select(&source, self.now()) else { return Ok(Vec::new()) };
        if self.reaches_few(listing).await? {
            listing.viewer.push_reachable(query.push(" AND v.row_id IN ("));
            query.push(")");
        }
        if let Some(after) = &listing.after {
            query.push(format_args!(" AND ({column}, v.id) {comparison} ("));
            if is_by_title {
                query.push_bind(title_order::key(&after.key));
            } else {
                query.push_bind(after.key.parse::<i64>().unwrap_or_default());
            }
            query.push(", ").push_bind(after.id.clone()).push(")");
        }
        query.push(format_args!(" ORDER BY {column} {direction}, v.id {direction} LIMIT "));
        query.push_bind(listing.limit).push(") CROSS JOIN records r ON r.key = 'video/' || id");
        query.push(format_args!(" ORDER BY place {direction}, id {direction}"));
        let rows = query.build().fetch_all(&self.readers).await.during("listing videos")?;
        let entry = |row: &SqliteRow| {
            let (_, video) = decode_row::<VideoRecord>(row)?;
            let key = if is_by_title { video.value.title.clone() } else { row.get::<i64, _>(3).to_string() };
            Some((video.value, VideoPosition { key, id: row.get(4) }))
        };
        Ok(rows.iter().filter_map(entry).collect())
    }

    /// Returns true if it is faster to sort the videos that the viewer reaches than to read the library until a page is full.
    async fn reaches_few(&self, listing: &VideoListing) -> Result<bool, StoreError> {
        let has_filter = listing.deleted
            || listing.tag.is_some()
            || listing.search.is_some()
            || listing.among.is_some()
            || listing.channel.is_some();
        if has_filter || !matches!(listing.viewer, ListViewer::Public | ListViewer::Person { .. }) {
            return Ok(false);
        }
        let mut query = QueryBuilder::new("SELECT count(*) < ");
        listing.viewer.push_reachable(query.push_bind(FEW_VIDEOS).push(" FROM ("));
        let query = query.push(" LIMIT ").push_bind(FEW_VIDEOS).push(")").build_query_scalar();
        query.fetch_one(&self.readers).await.during("counting the videos of a viewer")
    }

    /// Reads the titles of all listed videos, and then the records of one page. Both queries see the same state.
    async fn videos_by_title(&self, listing: &VideoListing) -> Result<Vec<(VideoRecord, VideoPosition)>, StoreError> {
        const OPERATION: &str = "listing videos by title";
        // One row with all titles is much faster than a row for each.
        let Some(mut query) =
            listing.select("json_group_array(json_array(v.title_key, v.id)) FROM videos v", self.now())
        else {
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

    /// Runs a query whose only value is a JSON array. That is much faster than many rows.
    pub(super) async fn json_rows<T: DeserializeOwned>(
        &self,
        mut query: QueryBuilder<Sqlite>,
        operation: &'static str,
    ) -> Result<Vec<T>, StoreError> {
        let row = query.build().fetch_one(&self.readers).await.during(operation)?;
        serde_json::from_str(row.get(0)).map_err(|error| sqlx::Error::Decode(error.into())).during(operation)
    }

    /// One video.
    pub async fn video(&self, id: VideoId) -> Result<Option<Stored<VideoRecord>>, StoreError> {
        self.get_often(&RecordKey::video(id)).await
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

    /// The broadcasts whose slices are not joined yet, also those in the trash.
    pub async fn arriving_broadcasts(&self) -> Result<Vec<VideoRecord>, StoreError> {
        let query = sqlx::query(
            "SELECT r.key, r.revision, r.value FROM videos v JOIN records r ON r.key = v.record_key
             WHERE v.original_bytes = 0 AND +v.state <> 'uploading'",
        );
        let rows = query.fetch_all(&self.readers).await.during("listing broadcasts")?;
        let videos = rows.iter().filter_map(decode_row::<VideoRecord>).map(|(_, video)| video.value);
        Ok(videos.filter(|video| video.arriving().is_some()).collect())
    }

    /// The videos that may still have a live generation. This reads all records of videos.
    pub async fn videos_with_live_generation(&self) -> Result<Vec<VideoId>, StoreError> {
        self.videos_containing(&[r#""runs":"#]).await
    }

    /// The videos that were edited. This reads all records of videos, so it suits only rare questions.
    pub async fn edited_videos(&self) -> Result<Vec<VideoId>, StoreError> {
        self.videos_containing(&Media::SIGNS_OF_EDITS).await
    }

    /// Returns true if a video keeps the file of this upload as a replacement. This reads all records of videos, too.
    pub async fn keeps_replacement(&self, upload: VideoId) -> Result<bool, StoreError> {
        Ok(!self.videos_containing(&[&format!(r#""upload":"{upload}""#)]).await?.is_empty())
    }

    /// Quotes in the texts of people are escaped, so a text with quotes only matches fields.
    pub(super) async fn videos_containing(&self, texts: &[&str]) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT r.key FROM records r WHERE r.key > 'video/' AND r.key < 'video0'
               AND EXISTS (SELECT 1 FROM json_each(?) text WHERE instr(r.value, text.value))",
        );
        let query = query.bind(serde_json::Value::from(texts).to_string());
        let rows = query.fetch_all(&self.readers).await.during("looking for edited videos")?;
        Ok(rows.into_iter().filter_map(|row| RecordKey::from_stored(row.get(0)).video_id()).collect())
    }
}
