//! Queries over collections and their videos.

use std::collections::HashMap;

use jiff::Timestamp;
use serde::{Deserialize, Deserializer};
use sqlx::{QueryBuilder, Row as _, Sqlite};
use triton_api::{
    CollectionId, Language, LinkId, UserId, VideoId,
    rest::{collection::CollectionOrder, video::Visibility},
};
use triton_records::{
    CollectionRecord, EntriesRecord, RecordKey, VideoRecord,
    audience::{Principal, holders_of_address},
    folded_tag,
};

use super::{
    audience_rows::ENTRY_COLUMNS,
    ids, json_list,
    list_viewer::{Candidates, ListViewer},
};
use crate::store::{
    During, Store, StoreError, Stored, VideoPosition, projection::DELETED, title_order, video_queries::match_text,
};

/// The filter of a list of collections. They are sorted by title.
#[derive(Debug, Clone, Default)]
pub struct CollectionListing {
    pub viewer: ListViewer,
    /// Only collections that the viewer owns or edits.
    pub mine: bool,
    /// Only collections that are due after this time.
    pub due_after: Option<Timestamp>,
    /// Only collections that show their audience a hand-in link that works.
    pub with_listed_hand_in_link: bool,
    /// Only archived collections, or only others.
    pub archived: Option<bool>,
    /// Only the collections in the channel of this person.
    pub channel: Option<UserId>,
    /// Words that the title contains.
    pub search: String,
    /// The language whose alphabet decides the order.
    pub language: Option<Language>,
    /// The position after which the page starts.
    pub after: Option<VideoPosition>,
    pub limit: usize,
}

/// The filter of the list of a collection's videos.
#[derive(Debug, Clone, Default)]
pub struct EntryListing {
    /// Somebody who may watch the collection. Their own rights decide about shortcuts and withheld videos.
    pub viewer: ListViewer,
    /// True if the viewer is in charge of the collection, and so finds loans before their start, and without a launch.
    pub is_in_charge: bool,
    /// The guest link with which the viewer came.
    pub link: Option<LinkId>,
    pub search: Option<String>,
    pub tag: Option<String>,
    /// Only hand-ins that wait for their release, or only other videos.
    pub unreleased: Option<bool>,
    /// Only videos that have arrived through this link.
    pub hand_in_link: Option<LinkId>,
    /// Leaves out all hand-ins, also released ones.
    pub without_hand_ins: bool,
    /// The language whose alphabet decides the order of titles.
    pub language: Option<Language>,
}

/// The facts about a video from which the figures of its collection follow.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct ListedVideo {
    pub id: VideoId,
    title: String,
    recorded_ms: i64,
    /// `None` until it plays.
    pub duration_ms: Option<u64>,
    #[serde(deserialize_with = "sql_bool")]
    pub is_unreleased: bool,
    #[serde(deserialize_with = "sql_bool")]
    pub downloads_off: bool,
    /// True if it is lent to the collection.
    #[serde(deserialize_with = "sql_bool")]
    pub is_lent: bool,
}

fn sql_bool<'de, D: Deserializer<'de>>(number: D) -> Result<bool, D::Error> {
    u8::deserialize(number).map(|number| number != 0)
}

impl Store {
    /// One collection.
    pub async fn collection(&self, id: CollectionId) -> Result<Option<Stored<CollectionRecord>>, StoreError> {
        self.get_often(&RecordKey::collection(id)).await
    }

    /// The home of a video. A collection that was deleted, or that this version cannot read, grants nothing.
    pub async fn home_of(&self, video: &VideoRecord) -> Result<Option<CollectionRecord>, StoreError> {
        let Some(id) = video.collection else { return Ok(None) };
        self.readable_collection(id).await
    }

    pub(super) async fn readable_collection(&self, id: CollectionId) -> Result<Option<CollectionRecord>, StoreError> {
        match self.collection(id).await {
            Err(StoreError::Decode { .. }) => Ok(None),
            found => Ok(found?.map(|home| home.value)),
        }
    }

    /// The positions of a page of collections. Their keys are titles.
    pub async fn collections(&self, listing: &CollectionListing) -> Result<Vec<VideoPosition>, StoreError> {
        let mut query = QueryBuilder::new("SELECT json_group_array(json_array(title, id)) FROM collections WHERE TRUE");
        if listing.viewer != ListViewer::Administrator {
            let can_edit = matches!(listing.viewer, ListViewer::Person { can_edit: true, .. });
            let roles = [(!listing.mine).then_some("finder"), can_edit.then_some("editor")];
            query.push(
                " AND id IN (SELECT collection FROM collection_shares WHERE principal IN (SELECT value FROM json_each(",
            );
            query.push_bind(listing.viewer.principals()).push(")) AND role IN (SELECT value FROM json_each(");
            query.push_bind(json_list(roles.into_iter().flatten())).push(")) AND until_ms > ");
            query.push_bind(self.now().as_millisecond());
            query.push(" AND (role = 'editor' OR collection NOT IN (SELECT id FROM collections WHERE is_archived)))");
        }
        if let Some(archived) = listing.archived {
            query.push(" AND is_archived = ").push_bind(archived);
        }
        if let Some(owner) = listing.channel {
            query.push(" AND channel = ").push_bind(owner.to_string());
        }
        if let Some(time) = listing.due_after {
            query.push(" AND (SELECT unixepoch(r.value ->> '$.due_at') FROM records r");
            query.push(" WHERE r.key = 'collection/' || collections.id) > ").push_bind(time.as_second());
        }
        if listing.with_listed_hand_in_link {
            query.push(
                " AND EXISTS (SELECT 1 FROM records r, json_each(r.value, '$.hand_in_links') link
                   WHERE r.key = 'collection/' || collections.id AND link.value ->> 'is_listed'
                     AND link.value ->> 'ended_at' IS NULL AND unixepoch(link.value ->> 'expires_at') >= ",
            );
            query.push_bind(self.now().as_second()).push(")");
        }
        let all: Vec<(String, String)> = self.json_rows(query, "listing collections").await?;
        let search = folded_tag(&listing.search);
        let matches = |title: &str| search.is_empty() || search.split(' ').all(|word| folded_tag(title).contains(word));
        let all = all.into_iter().filter(|(title, _)| matches(title)).map(|(key, id)| VideoPosition { key, id });
        Ok(title_order::page(all.collect(), listing.language.as_ref(), listing.after.as_ref(), listing.limit))
    }

    /// All collections, by the form of their titles that [`folded_tag`] gives.
    pub async fn collections_by_title(&self) -> Result<HashMap<String, Vec<CollectionId>>, StoreError> {
        let query = QueryBuilder::new("SELECT json_group_array(json_array(title, id)) FROM collections");
        let all: Vec<(String, CollectionId)> = self.json_rows(query, "listing the titles of collections").await?;
        let mut by_title: HashMap<String, Vec<CollectionId>> = HashMap::new();
        for (title, id) in all {
            by_title.entry(folded_tag(&title)).or_default().push(id);
        }
        Ok(by_title)
    }

    /// All videos that somebody finds in a collection, in its order.
    pub async fn collection_videos(
        &self,
        collection: &CollectionRecord,
        entries: &EntriesRecord,
        listing: &EntryListing,
    ) -> Result<Vec<ListedVideo>, StoreError> {
        let mut query = select_entries(collection, entries);
        if let Some(unreleased) = listing.unreleased {
            query.push(" AND +v.is_unreleased = ").push_bind(unreleased);
        }
        if let Some(link) = listing.hand_in_link {
            query.push(" AND +v.hand_in_link = ").push_bind(link.to_string());
        }
        if listing.without_hand_ins {
            query.push(" AND +v.hand_in_link IS NULL");
        }
        if !listing.is_in_charge {
            query.push(" AND ifnull(v.from_ms, 0) <= ").push_bind(self.now().as_millisecond());
            listing.viewer.push_has_opened(query.push(" AND (NOT v.needs_launch OR "), "v.borrower");
            query.push(")");
        }
        query.push(" AND ((v.is_member AND ");
        let mut ways = Vec::from_iter(listing.link.map(|link| Principal::Guests(link).name()));
        // The guests of a link have not had the address.
        ways.extend(
            (collection.visibility == Visibility::Unlisted && ways.is_empty())
                .then(|| holders_of_address(collection.id)),
        );
        listing.viewer.push_is_available(&mut query, &ways, self.now());
        query.push(") OR EXISTS (SELECT 1 FROM videos v WHERE v.row_id = entry");
        listing.viewer.restrict(&mut query, Candidates::Few, self.now());
        query.push("))");
        if !match_text(&mut query, listing.search.as_deref(), listing.tag.as_deref()) {
            return Ok(Vec::new());
        }
        let mut videos: Vec<ListedVideo> = self.json_rows(query, "listing the videos of a collection").await?;
        // Ids grow with the time of the upload. The other orders keep this one among equal videos.
        videos.sort_unstable_by_key(|video| video.id);
        // A shortcut stays in the entries for a while after its video has come home.
        videos.dedup_by_key(|video| video.id);
        match collection.order {
            CollectionOrder::Manual => {
                let places: HashMap<VideoId, usize> = entries.order.iter().copied().zip(0..).collect();
                videos.sort_by_cached_key(|video| places.get(&video.id).copied().unwrap_or(usize::MAX));
            }
            CollectionOrder::Title => {
                let collator = title_order::collator(listing.language.as_ref());
                videos.sort_by(|a, b| collator.compare(&a.title, &b.title));
            }
            CollectionOrder::Date => videos.sort_by_key(|video| video.recorded_ms),
        }
        Ok(videos)
    }

    /// All videos whose home is this collection, including deleted ones that can be restored, in the order of their uploads.
    pub async fn videos_at_home_in(&self, id: CollectionId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query("SELECT id FROM videos WHERE collection = ?").bind(id.to_string());
        let mut videos: Vec<VideoId> = ids(&query.fetch_all(&self.readers).await.during("listing a collection")?);
        videos.sort_unstable();
        Ok(videos)
    }

    /// The collections with a day of deletion, except those that wait for a confirmation.
    pub async fn collections_with_deletion_day(&self) -> Result<Vec<CollectionId>, StoreError> {
        let query = sqlx::query(
            "SELECT substr(key, 12) FROM records WHERE key >= 'collection/' AND key < 'collection0'
               AND value ->> 'delete_on' IS NOT NULL AND value ->> 'deletion_waits' IS NOT TRUE",
        );
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for days of deletion")?))
    }

    /// The videos of a collection with share links that nobody has ended.
    pub async fn videos_with_links_in(&self, id: CollectionId) -> Result<Vec<VideoId>, StoreError> {
        let query = sqlx::query("SELECT id FROM videos WHERE has_links AND collection = ?").bind(id.to_string());
        Ok(ids(&query.fetch_all(&self.readers).await.during("looking for share links")?))
    }

    /// The keys of a person's attendance records in all collections.
    pub async fn attendance_of(&self, person: UserId) -> Result<Vec<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT key FROM records WHERE key >= 'attendance/' AND key < 'attendance0' AND substr(key, -22) = ?",
        );
        let rows = query.bind(person.to_string()).fetch_all(&self.readers).await.during("looking for attendance")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }
}

/// Begins a query over the videos at home in a collection, its loans and its shortcuts, as `v`. Subqueries with their own `v`
/// find the row of the video in `entry`.
fn select_entries(collection: &CollectionRecord, entries: &EntriesRecord) -> QueryBuilder<Sqlite> {
    let id = collection.id.to_string();
    // A collection can have 10,000 videos, so each column and each join counts.
    let title = if collection.order == CollectionOrder::Title { "v.title_key" } else { "''" };
    let recorded_ms = if collection.order == CollectionOrder::Date { "v.recorded_ms" } else { "0" };
    let mut query = QueryBuilder::new(format!(
        "SELECT json_group_array(json_array(v.id, {title}, {recorded_ms}, v.duration_ms, v.is_unreleased, v.downloads_off,
                                           v.from_ms IS NOT NULL))
         FROM (SELECT row_id, row_id AS entry, NULL AS borrower, NULL AS from_ms, FALSE AS needs_launch, TRUE AS is_member,
                      {ENTRY_COLUMNS} FROM videos WHERE collection = "
    ));
    query.push_bind(id.clone());
    query
        .push(format_args!(" UNION ALL SELECT video, video, collection, from_ms, needs_launch, TRUE, {ENTRY_COLUMNS}"));
    query.push(" FROM lent_videos WHERE collection = ").push_bind(id.clone());
    query.push(format_args!(" UNION ALL SELECT row_id, row_id, NULL, NULL, FALSE, FALSE, {ENTRY_COLUMNS} FROM videos"));
    query.push(" WHERE id IN (SELECT value FROM json_each(").push_bind(json_list(&entries.shortcuts));
    query.push(")) AND NOT EXISTS (SELECT 1 FROM video_loans l WHERE l.video = videos.row_id AND l.collection = ");
    query.push_bind(id).push(")) v WHERE +v.state <> ").push_bind(DELETED);
    query
}
