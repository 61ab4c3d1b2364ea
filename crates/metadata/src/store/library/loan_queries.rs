//! Queries about loans.

use serde::Deserialize;
use sqlx::QueryBuilder;
use triton_api::{CollectionId, UserId, VideoId};
use triton_records::{VideoCollections, VideoRecord};

use super::ids;
use crate::store::{During, Store, StoreError, projection::DELETED};

/// A choice of loans.
#[derive(Debug, Clone, Copy)]
pub enum LoanScope {
    All,
    /// The loans that a person has made.
    By(UserId),
    /// The loans to a collection.
    To(CollectionId),
    /// The loans of the videos whose home is a collection.
    From(CollectionId),
}

/// Loans of one lender to one collection, whose videos have the same owner and the same home. The same people manage all
/// of them, so one decision covers a whole course.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct AlikeLoans {
    pub collection: CollectionId,
    pub lender: Option<UserId>,
    /// True if the videos are in the trash.
    pub are_deleted: bool,
    pub videos: Vec<VideoId>,
}

impl Store {
    /// The home and the borrowers of a video. A collection that was deleted, or that this version cannot read, grants nothing.
    pub async fn collections_of(&self, video: &VideoRecord) -> Result<VideoCollections, StoreError> {
        let mut borrowers = Vec::with_capacity(video.loans.len());
        for loan in &video.loans {
            borrowers.extend(self.readable_collection(loan.collection).await?);
        }
        Ok(VideoCollections { home: self.home_of(video).await?, borrowers })
    }

    /// The videos that are lent to a collection, including deleted ones that can be restored, in the order of their uploads.
    pub async fn videos_lent_to(&self, id: CollectionId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT v.id FROM video_loans l CROSS JOIN videos v ON v.row_id = l.video WHERE l.collection = ?",
        );
        let rows = query.bind(id.to_string()).fetch_all(&self.readers).await.during("listing lent videos")?;
        let mut videos: Vec<VideoId> = ids(&rows);
        videos.sort_unstable();
        Ok(videos)
    }

    /// Those of [`Self::videos_lent_to`] whose loan allows downloads.
    pub async fn videos_lent_with_downloads(&self, id: CollectionId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT v.id FROM video_loans l CROSS JOIN videos v ON v.row_id = l.video
               CROSS JOIN records r ON r.key = 'video/' || v.id CROSS JOIN json_each(r.value, '$.loans') loan
             WHERE l.collection = ? AND loan.value ->> 'collection' = l.collection AND loan.value ->> 'allow_download'",
        );
        let rows = query.bind(id.to_string()).fetch_all(&self.readers).await.during("listing lent downloads")?;
        let mut videos: Vec<VideoId> = ids(&rows);
        videos.sort_unstable();
        Ok(videos)
    }

    /// The chosen loans.
    pub async fn loans(&self, scope: LoanScope) -> Result<Vec<AlikeLoans>, StoreError> {
        let mut query = QueryBuilder::new(format!(
            "SELECT json_group_array(json_array(collection, lender, json(are_deleted), json(videos))) FROM (
                 SELECT l.collection, l.lender, iif(v.state = '{DELETED}', 'true', 'false') AS are_deleted,
                        json_group_array(v.id) AS videos
                 FROM video_loans l JOIN videos v ON v.row_id = l.video"
        ));
        match scope {
            LoanScope::All => &mut query,
            LoanScope::By(id) => query.push(" WHERE l.lender = ").push_bind(id.to_string()),
            LoanScope::To(id) => query.push(" WHERE l.collection = ").push_bind(id.to_string()),
            LoanScope::From(id) => query.push(" WHERE v.collection = ").push_bind(id.to_string()),
        }
        .push(" GROUP BY l.collection, l.lender, v.owner, v.collection, are_deleted)");
        self.json_rows(query, "listing loans").await
    }
}
