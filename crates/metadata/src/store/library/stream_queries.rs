//! Queries over streams. An installation has few of them, so they have no derived rows.

use triton_api::{CollectionId, LinkId, StreamId, UserId, VideoId};
use triton_records::{RecordKey, StreamRecord};

use super::{ids, json_list};
use crate::store::{During, Store, StoreError, Stored};

/// The query for the ids of the streams that meet a condition.
macro_rules! streams_where {
    ($condition:literal) => {
        sqlx::query(concat!(
            "SELECT substr(key, 8) FROM records r WHERE key >= 'stream/' AND key < 'stream0' AND ",
            $condition
        ))
    };
}

impl Store {
    /// One stream.
    pub async fn stream(&self, id: StreamId) -> Result<Option<Stored<StreamRecord>>, StoreError> {
        self.get(&RecordKey::stream(id)).await
    }

    /// All streams.
    pub async fn all_streams(&self) -> Result<Vec<StreamId>, StoreError> {
        Ok(ids(&streams_where!("true").fetch_all(&self.readers).await.during("listing streams")?))
    }

    /// The streams of a person, or those without an owner.
    pub async fn streams_owned_by(&self, user: Option<UserId>) -> Result<Vec<StreamId>, StoreError> {
        let query = streams_where!("r.value ->> '$.access.owner' IS ?").bind(user.map(|user| user.to_string()));
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for the streams of a person")?))
    }

    /// The streams whose broadcasts go into a collection.
    pub async fn streams_into(&self, collection: CollectionId) -> Result<Vec<StreamId>, StoreError> {
        let query = streams_where!("r.value ->> '$.collection' = ?").bind(collection.to_string());
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for the streams of a collection")?))
    }

    /// The streams with guest links that a person has created.
    pub async fn streams_with_links_of(&self, user: UserId) -> Result<Vec<StreamId>, StoreError> {
        let query = streams_where!(
            "EXISTS (SELECT 1 FROM json_each(r.value, '$.links') link WHERE link.value ->> 'created_by' = ?)"
        );
        let rows = query.bind(user.to_string()).fetch_all(&self.readers).await;
        Ok(ids(&rows.during("looking for the guest links of streams")?))
    }

    /// The videos with a copy of one of these links of a stream, unless somebody has ended it.
    pub async fn videos_with_copies_of(&self, links: &[LinkId]) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query(
            "SELECT v.id FROM videos v INDEXED BY videos_with_links CROSS JOIN records r ON r.key = v.record_key
             WHERE v.has_links AND EXISTS (SELECT 1 FROM json_each(r.value, '$.links') link
                                           WHERE link.value ->> 'id' IN (SELECT value FROM json_each(?))
                                             AND link.value ->> 'ended_at' IS NULL)",
        );
        Ok(ids(&query.bind(json_list(links)).fetch_all(&self.readers).await.during("looking for copies of links")?))
    }
}
