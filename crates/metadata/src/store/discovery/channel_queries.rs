//! The derived rows of channels, and the queries over them.

use sqlx::{QueryBuilder, SqliteConnection};
use triton_api::{Language, UserId};
use triton_records::{ChannelRecord, RecordKey, folded_tag};

use crate::store::{
    During, ListViewer, Store, StoreError, Stored, VideoPosition,
    library::{json_list, list_viewer::Candidates},
    projection::DELETED,
    title_order,
};

/// The filter of a list of channels. They are sorted by name, and those of disabled people are left out.
#[derive(Debug, Clone, Default)]
pub struct ChannelListing {
    /// Only channels in which this viewer finds a video.
    pub with_videos_for: Option<ListViewer>,
    /// Only the channels of these people.
    pub among: Option<Vec<UserId>>,
    /// Words that the name or the handle contains.
    pub search: String,
    /// The language whose alphabet decides the order.
    pub language: Option<Language>,
    /// The position after which the page starts.
    pub after: Option<VideoPosition>,
    pub limit: usize,
}

impl Store {
    /// The channel of a person, even if it is hidden. `None` also if this version cannot read it.
    pub async fn channel(&self, owner: UserId) -> Result<Option<Stored<ChannelRecord>>, StoreError> {
        match self.get_often(&RecordKey::channel(owner)).await {
            Err(StoreError::Decode { .. }) => Ok(None),
            found => found,
        }
    }

    /// The positions of a page of channels. Their keys are names, and their ids those of the owners.
    pub async fn channels(&self, listing: &ChannelListing) -> Result<Vec<VideoPosition>, StoreError> {
        let mut query = QueryBuilder::new(
            "SELECT json_group_array(json_array(c.name, c.owner)) FROM channels c
             WHERE EXISTS (SELECT 1 FROM people p WHERE p.id = c.owner AND p.is_active)",
        );
        let search = folded_tag(&listing.search);
        let words = search.split(' ').map(|word| word.trim_start_matches('@'));
        query.push(" AND NOT EXISTS (SELECT 1 FROM json_each(").push_bind(json_list(words));
        query.push(") WHERE NOT instr(c.words, value))");
        if let Some(owners) = &listing.among {
            query.push(" AND c.owner IN (SELECT value FROM json_each(").push_bind(json_list(owners)).push("))");
        }
        if let Some(viewer) = &listing.with_videos_for {
            query.push(" AND EXISTS (SELECT 1 FROM videos v WHERE v.channel = c.owner AND +v.state <> ");
            viewer.restrict(query.push_bind(DELETED), Candidates::Few, self.now());
            query.push(")");
        }
        let all: Vec<(String, String)> = self.json_rows(query, "listing channels").await?;
        let all = all.into_iter().map(|(key, id)| VideoPosition { key, id }).collect();
        Ok(title_order::page(all, listing.language.as_ref(), listing.after.as_ref(), listing.limit))
    }

    /// The number of videos that a viewer finds in a channel.
    pub async fn count_in_channel(&self, owner: UserId, viewer: &ListViewer) -> Result<u64, StoreError> {
        let mut query = QueryBuilder::new("SELECT count(*) FROM videos v WHERE v.channel = ");
        query.push_bind(owner.to_string()).push(" AND +v.state <> ").push_bind(DELETED);
        viewer.restrict(&mut query, Candidates::Few, self.now());
        let count = query.build_query_scalar().fetch_one(&self.readers).await;
        count.map(i64::unsigned_abs).during("counting the videos of a channel")
    }
}

/// Lists a channel. Its picture has no row, and neither has a record that this version cannot read.
pub(in crate::store) async fn put(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    json: &str,
) -> Result<(), StoreError> {
    delete(connection, key).await?;
    let Ok(ChannelRecord { owner, handle, name, .. }) = serde_json::from_str(json) else { return Ok(()) };
    let query = sqlx::query("INSERT OR REPLACE INTO channels (owner, name, words) VALUES (?, ?, ?)");
    let query = query.bind(owner.to_string()).bind(&name).bind(folded_tag(&format!("{name} {handle}")));
    query.execute(connection).await.during("listing a channel").map(drop)
}

pub(in crate::store) async fn delete(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM channels WHERE owner = ?").bind(key.as_str().strip_prefix("channel/"));
    query.execute(connection).await.during("unlisting a channel").map(drop)
}
