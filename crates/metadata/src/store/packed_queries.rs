//! Reads the records that have a long and a packed form, and finds those that can be packed.
//!
//! Packing moves content from the long records to the packed one. So every reader reads the long ones first, and misses
//! nothing if they are packed in between.

use jiff::Timestamp;
use sqlx::Row;
use triton_api::{Generation, UserId, VideoId};
use triton_media_plan::Plan;
use triton_records::{
    Deflated, JobRules, PositionRecord, RENDITIONS_MAX, RecordKey, RenditionsRecord, TrackRecord, TrackSummary,
};

use super::{During, Snapshot, Store, StoreError, Stored};

type PackedRenditions = Deflated<RenditionsRecord>;

impl Store {
    /// The plan of a generation.
    pub async fn plan(&self, id: VideoId, generation: Generation) -> Result<Option<Plan>, StoreError> {
        Ok(self.get::<Deflated<Plan>>(&RecordKey::plan(id, generation)).await?.map(|plan| plan.value.0))
    }

    /// The finished renditions of a generation.
    pub async fn tracks(&self, id: VideoId, generation: Generation) -> Result<Vec<TrackSummary>, StoreError> {
        let long = self.list::<TrackRecord>(&RecordKey::tracks_prefix(id, generation), RENDITIONS_MAX).await?;
        let packed = self.get(&RecordKey::renditions(id, generation)).await?;
        Ok(merged(packed, long.into_iter().map(|(_, track)| track.value)))
    }

    /// The watch positions of a person that are not packed yet, at most `limit`.
    pub async fn unpacked_positions(
        &self,
        person: UserId,
        limit: u32,
    ) -> Result<Vec<(VideoId, Stored<PositionRecord>)>, StoreError> {
        let prefix = RecordKey::positions_prefix(person);
        let with_video =
            |(key, position): (RecordKey, _)| Some((key.as_str().strip_prefix(&prefix)?.parse().ok()?, position));
        Ok(self.list(&prefix, limit).await?.into_iter().filter_map(with_video).collect())
    }

    /// The next rendition after the key `after` that is not packed, and whose video no longer has encoding jobs.
    pub async fn next_track_to_pack(&self, after: &str) -> Result<Option<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT key FROM records WHERE key > ? AND key < 'track0' AND NOT EXISTS (
                 SELECT 1 FROM jobs WHERE video_id = substr(key, 7, 22) AND +state <> 'failed' AND kind NOT IN (?, ?, ?))
             ORDER BY key LIMIT 1",
        );
        let query =
            query.bind(after.max("track/").to_owned()).bind(JobRules::SPEECH.label).bind(JobRules::SLIDES.label);
        // A video that plays on request keeps its early jobs.
        let query = query.bind(JobRules::EARLY.label);
        let row = query.fetch_optional(&self.readers).await.during("looking for renditions to pack")?;
        Ok(row.map(|row| RecordKey::from_stored(row.get(0))))
    }

    /// The next watch position after the key `after` that is not packed, and was saved before `before`.
    pub async fn next_position_to_pack(&self, after: &str, before: Timestamp) -> Result<Option<RecordKey>, StoreError> {
        let query = sqlx::query(
            "SELECT key FROM records WHERE key > ? AND key < 'position0' AND value ->> 'watched_at' < ?
             ORDER BY key LIMIT 1",
        );
        let query = query.bind(after.max("position/").to_owned()).bind(before.as_millisecond());
        let row = query.fetch_optional(&self.readers).await.during("looking for watch positions to pack")?;
        Ok(row.map(|row| RecordKey::from_stored(row.get(0))))
    }
}

impl Snapshot {
    /// The finished renditions of a generation. Fails if one cannot be read.
    pub async fn tracks(&mut self, id: VideoId, generation: Generation) -> Result<Vec<TrackSummary>, StoreError> {
        let long = self.list::<TrackRecord>(&RecordKey::tracks_prefix(id, generation), "", RENDITIONS_MAX).await?;
        let packed = self.get(&RecordKey::renditions(id, generation)).await?;
        Ok(merged(packed, long.into_iter().map(|(_, track)| track)))
    }
}

fn merged(packed: Option<Stored<PackedRenditions>>, long: impl Iterator<Item = TrackRecord>) -> Vec<TrackSummary> {
    let mut renditions = packed.map_or_default(|packed| packed.value.0);
    renditions.merge(long);
    renditions.tracks
}
