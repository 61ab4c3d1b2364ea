//! Queries about what belongs to a person or a group, and about equal files.

use std::collections::BTreeMap;

use jiff::{Timestamp, tz::TimeZone};
use sqlx::{QueryBuilder, Row as _};
use triton_api::{
    CollectionId, RecordKind, UserId, VideoId,
    rest::library::{OwnVideos, TagCount, YearCount},
};
use triton_records::RecordKey;

use super::{
    ids,
    list_viewer::{Candidates, ListViewer},
};
use crate::store::{During, Store, StoreError, VideoListing, projection::DELETED};

/// The number of tags in the figures of a person's videos.
const SUMMARY_TAGS_MAX: u32 = 200;

impl Store {
    /// The figures and the most used tags of the videos in a list.
    pub async fn summary(&self, viewer: &ListViewer) -> Result<OwnVideos, StoreError> {
        let select = |columns: &str| {
            let mut query = QueryBuilder::new(format!("SELECT {columns} WHERE +v.state <> "));
            query.push_bind(DELETED);
            viewer.restrict(&mut query, Candidates::Many, self.now());
            query
        };
        let mut figures = select(
            "count(*), ifnull(sum(original_bytes), 0), count(*) FILTER (WHERE state IN ('queued', 'processing')),
             count(*) FILTER (WHERE state = 'failed') FROM videos v",
        );
        let row = figures.build().fetch_one(&self.readers).await.during("counting videos")?;
        let [count, original_bytes, processing, failed] = [0, 1, 2, 3].map(|at| row.get::<i64, _>(at).unsigned_abs());
        let mut tags = select("min(t.name), count(*) FROM videos v JOIN video_tags t ON t.video = v.row_id");
        tags.push(" GROUP BY +t.folded ORDER BY 2 DESC, 1 LIMIT ").push_bind(SUMMARY_TAGS_MAX);
        let tags = tags.build().fetch_all(&self.readers).await.during("counting tags")?;
        let tags = tags.iter().map(|row| TagCount { name: row.get(0), count: row.get::<i64, _>(1).unsigned_abs() });
        Ok(OwnVideos { count, original_bytes, processing, failed, tags: tags.collect() })
    }

    /// The years of the videos in a list, the latest first.
    pub async fn years(&self, listing: &VideoListing, zone: &TimeZone) -> Result<Vec<YearCount>, StoreError> {
        let Some(query) = listing.select("json_group_array(v.recorded_ms) FROM videos v", self.now()) else {
            return Ok(Vec::new());
        };
        let times_ms: Vec<i64> = self.json_rows(query, "counting the videos of each year").await?;
        let mut counts = BTreeMap::<i32, u64>::new();
        for time in times_ms.into_iter().filter_map(|ms| Timestamp::from_millisecond(ms).ok()) {
            *counts.entry(zone.to_datetime(time).year().into()).or_default() += 1;
        }
        Ok(counts.into_iter().rev().map(|(year, count)| YearCount { year, count }).collect())
    }

    /// The listed videos whose complete original has this size, the newest first, at most `limit`.
    pub async fn videos_of_size(
        &self,
        bytes: u64,
        viewer: &ListViewer,
        limit: u32,
    ) -> Result<Vec<VideoId>, StoreError> {
        let mut query = QueryBuilder::new("SELECT v.id FROM videos v WHERE v.original_bytes = ");
        query.push_bind(i64::try_from(bytes).unwrap_or(i64::MAX));
        query.push(" AND +v.state NOT IN ('uploading', ").push_bind(DELETED).push(")");
        viewer.restrict(&mut query, Candidates::Few, self.now());
        query.push(" ORDER BY +v.created_ms DESC LIMIT ").push_bind(limit);
        Ok(ids(&query.build().fetch_all(&self.readers).await.during("looking for videos of the same size")?))
    }

    /// The videos that have a file of this size in the trash or as a former one, at most `limit`.
    pub async fn videos_with_removed_file(&self, bytes: u64, limit: u32) -> Result<Vec<VideoId>, StoreError> {
        // No index has the former files. But a new file needs a later generation, so most records are not read.
        let query = sqlx::query(
            r#"SELECT id FROM videos WHERE original_bytes = ?1 AND +state = ?2
               UNION SELECT v.id FROM videos v CROSS JOIN records r ON r.key = v.record_key
               WHERE v.generation > 1 AND instr(r.value, '"former_files":') AND instr(r.value, '"len_bytes":' || ?1)
               LIMIT ?3"#,
        );
        let query = query.bind(i64::try_from(bytes).unwrap_or(i64::MAX)).bind(DELETED).bind(limit);
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for removed files of the same size")?))
    }

    /// The videos of a person, without the trash and unfinished uploads.
    pub async fn videos_owned_by(&self, user: UserId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query("SELECT id FROM videos WHERE owner = ? AND +state NOT IN ('uploading', ?)");
        let rows = query.bind(user.to_string()).bind(DELETED).fetch_all(&self.readers).await;
        Ok(ids(&rows.during("looking for the videos of a person")?))
    }

    /// The videos of a person, or those without an owner, including the trash and unfinished uploads.
    pub async fn all_videos_of(&self, owner: Option<UserId>) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query("SELECT id FROM videos WHERE owner IS ?").bind(owner.map(|id| id.to_string()));
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for all videos of an owner")?))
    }

    /// The videos that a person owns or has handed in, without the trash and those that others have handed in.
    pub async fn videos_made_by(&self, user: UserId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT id FROM videos WHERE owner = ?1 AND +hand_in_link IS NULL AND +state != ?2
             UNION ALL
             SELECT id FROM videos WHERE hand_in_sender = ?1 AND +state != ?2",
        );
        let rows = query.bind(user.to_string()).bind(DELETED).fetch_all(&self.readers).await;
        Ok(ids(&rows.during("looking for the videos that a person has made")?))
    }

    /// The records of a kind that have the id of a person in their key or anywhere in their value, in the order of their
    /// keys. This reads all records of the kind.
    pub async fn records_naming(
        &self,
        kind: RecordKind,
        user: UserId,
        after: Option<&RecordKey>,
        limit: u32,
    ) -> Result<Vec<(RecordKey, serde_json::Value)>, StoreError> {
        let prefix = format!("{}/", kind.name());
        let query = sqlx::query(
            "SELECT key, value FROM records WHERE key > ?1 AND key < ?2 AND (instr(key, ?3) OR instr(value, ?3))
             ORDER BY key LIMIT ?4",
        );
        let query = query.bind(after.map_or(prefix.as_str(), RecordKey::as_str)).bind(format!("{prefix}\u{7f}"));
        let rows = query.bind(user.to_string()).bind(limit).fetch_all(&self.readers).await;
        let rows = rows.during("looking for the records of a person")?;
        let value = |json: &str| serde_json::from_str::<serde_json::Value>(json).unwrap_or_default();
        Ok(rows.iter().map(|row| (RecordKey::from_stored(row.get(0)), value(row.get::<&str, _>(1)))).collect())
    }

    /// The keys of a person's own records of a kind: their comments except feedback, or the records whose key has their id.
    pub async fn records_of(&self, kind: RecordKind, user: UserId) -> Result<Vec<RecordKey>, StoreError> {
        let query = match kind {
            RecordKind::Attendance => return self.attendance_of(user).await,
            RecordKind::Comment => return self.comments_going_with(user).await,
            RecordKind::Like => {
                sqlx::query("SELECT key FROM records WHERE key > 'like/' AND key < 'like0' AND instr(key, ?)")
                    .bind(format!("/{user}"))
            }
            _ => {
                let prefix = format!("{}/{user}", kind.name());
                sqlx::query("SELECT key FROM records WHERE key >= ?1 AND key < ?1 || '0'").bind(prefix)
            }
        };
        let rows = query.fetch_all(&self.readers).await.during("looking for the records of a person")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }

    /// The collections of a person.
    pub async fn collections_owned_by(&self, user: UserId) -> Result<Vec<CollectionId>, StoreError> {
        let query = sqlx::query(
            "SELECT c.id FROM collections c CROSS JOIN records r ON r.key = 'collection/' || c.id
             WHERE r.value ->> '$.access.owner' = ?",
        );
        let rows = query.bind(user.to_string()).fetch_all(&self.readers).await;
        Ok(ids(&rows.during("looking for the collections of a person")?))
    }

    /// The videos with share links that a person has created and nobody has ended.
    pub async fn videos_with_links_of(&self, user: UserId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT v.id FROM videos v INDEXED BY videos_with_links CROSS JOIN records r ON r.key = v.record_key
             WHERE v.has_links AND EXISTS (SELECT 1 FROM json_each(r.value, '$.links') link
                                           WHERE link.value ->> 'created_by' = ? AND link.value ->> 'ended_at' IS NULL)",
        );
        Ok(ids(&query.bind(user.to_string()).fetch_all(&self.readers).await.during("looking for share links")?))
    }

    /// The collections with guest links or hand-in links that a person has created.
    pub async fn collections_with_links_of(&self, user: UserId) -> Result<Vec<CollectionId>, StoreError> {
        let query = sqlx::query(
            "SELECT c.id FROM collections c CROSS JOIN records r ON r.key = 'collection/' || c.id
             WHERE EXISTS (SELECT 1 FROM json_each(r.value, '$.links') WHERE value ->> 'created_by' = ?1)
                OR EXISTS (SELECT 1 FROM json_each(r.value, '$.hand_in_links') WHERE value ->> 'created_by' = ?1)",
        );
        Ok(ids(&query.bind(user.to_string()).fetch_all(&self.readers).await.during("looking for guest links")?))
    }

    /// The groups that any video, collection or stream names.
    pub async fn groups_with_shares(&self) -> Result<Vec<String>, StoreError> {
        let query = sqlx::query(
            "SELECT substr(principal, 3) FROM (
                 SELECT DISTINCT principal FROM video_shares WHERE principal >= 'g:' AND principal < 'g;'
                 UNION SELECT principal FROM collection_shares WHERE principal >= 'g:' AND principal < 'g;')
             UNION SELECT g.value FROM records r, json_each(r.value, '$.access.groups') g
                   WHERE r.key >= 'stream/' AND r.key < 'stream0'",
        );
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for groups with shares")?))
    }

    /// The videos, collections and streams that name a group in their audience or among their editors, at most `limit`.
    pub async fn records_shared_with(&self, group: &str, limit: u32) -> Result<Vec<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT v.record_key FROM video_shares s JOIN videos v ON v.row_id = s.video WHERE s.principal = 'g:' || ?1
             UNION ALL SELECT DISTINCT 'collection/' || collection FROM collection_shares WHERE principal = 'g:' || ?1
             UNION ALL SELECT DISTINCT r.key FROM records r, json_each(r.value, '$.access.groups') g
                       WHERE r.key >= 'stream/' AND r.key < 'stream0' AND g.value = ?1
             LIMIT ?2",
        );
        let rows = query.bind(group).bind(limit).fetch_all(&self.readers).await.during("looking for shares")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }
}
