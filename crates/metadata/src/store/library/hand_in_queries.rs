//! Queries over the videos that people have handed in.

use std::collections::{HashMap, HashSet};

use serde::Deserialize;
use sqlx::QueryBuilder;
use triton_api::{CollectionId, LinkId, UserId, VideoId};
use triton_records::CollectionRecord;

use super::json_list;
use crate::store::{Store, StoreError, projection::DELETED};

/// A video that has arrived from a person's account.
#[derive(Debug, Clone, Copy, Deserialize)]
pub struct SentHandIn {
    pub id: VideoId,
    /// The assignment, which may be gone.
    pub link: LinkId,
    pub home: Option<CollectionId>,
}

/// The figures of an assignment, without deleted videos.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
pub struct HandInTotals {
    /// The size of the files that have arrived or are arriving.
    pub used_bytes: u64,
    /// The number of videos that have arrived, and have not failed.
    pub video_count: usize,
}

impl Store {
    /// The videos that have arrived through a hand-in link, with the account and the name of their senders, the earliest
    /// first. Unfinished, failed and deleted ones do not count.
    pub async fn handed_in_through(
        &self,
        link: LinkId,
    ) -> Result<Vec<(VideoId, Option<UserId>, Option<String>)>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(v.id, r.value ->> '$.hand_in.sender', r.value ->> '$.hand_in.from'))
             FROM videos v JOIN records r ON r.key = v.record_key WHERE v.hand_in_link = ",
        );
        query.push_bind(link.to_string()).push(" AND +v.state NOT IN ('uploading', 'failed', ");
        query.push_bind(DELETED).push(")");
        let mut videos: Vec<(VideoId, Option<UserId>, Option<String>)> =
            self.json_rows(query, "listing handed-in videos").await?;
        videos.sort_unstable_by_key(|video| video.0);
        Ok(videos)
    }

    /// Like [`Self::handed_in_through`], for all assignments and one sender.
    pub async fn handed_in_by(&self, sender: UserId) -> Result<Vec<SentHandIn>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(id, hand_in_link, collection)) FROM videos WHERE hand_in_sender = ",
        );
        query.push_bind(sender.to_string()).push(" AND +state NOT IN ('uploading', 'failed', ");
        query.push_bind(DELETED).push(")");
        let mut videos: Vec<SentHandIn> = self.json_rows(query, "listing the hand-ins of a person").await?;
        videos.sort_unstable_by_key(|video| video.id);
        Ok(videos)
    }

    /// The figures of those of these assignments that have videos.
    pub async fn hand_in_totals(&self, links: &[LinkId]) -> Result<HashMap<LinkId, HandInTotals>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(hand_in_link, json_array(used_bytes, video_count))) FROM (
                 SELECT hand_in_link, sum(hand_in_bytes) AS used_bytes, sum(state NOT IN ('uploading', 'failed')) AS video_count
                 FROM videos WHERE hand_in_link IN (SELECT value FROM json_each(",
        );
        query.push_bind(json_list(links)).push(")) AND +state <> ").push_bind(DELETED).push(" GROUP BY hand_in_link)");
        let totals: Vec<(LinkId, HandInTotals)> = self.json_rows(query, "adding up handed-in videos").await?;
        Ok(totals.into_iter().collect())
    }

    /// The figures of one assignment.
    pub async fn hand_in_totals_of(&self, link: LinkId) -> Result<HandInTotals, StoreError> {
        Ok(self.hand_in_totals(&[link]).await?.remove(&link).unwrap_or_default())
    }

    /// The videos that have come through the present assignments of a collection.
    pub async fn assigned_videos(&self, collection: &CollectionRecord) -> Result<HashSet<VideoId>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(id) FROM videos WHERE hand_in_link IN (SELECT value FROM json_each(",
        );
        query.push_bind(json_list(collection.assignments().map(|link| link.id))).push("))");
        let videos: Vec<VideoId> = self.json_rows(query, "listing the videos of assignments").await?;
        Ok(videos.into_iter().collect())
    }
}
