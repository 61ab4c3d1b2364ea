//! Queries for the front page and the sitemap.

use jiff::Timestamp;
use triton_records::StreamRecord;

use crate::store::{During, Store, StoreError, VideoListing, decode_row};

impl Store {
    /// The most used tags of the latest videos of a list, at most `limit`.
    pub async fn tags_of(&self, listing: &VideoListing, limit: u32) -> Result<Vec<String>, StoreError> {
        let source = "min(t.name) FROM video_tags t WHERE t.video IN (SELECT v.row_id FROM videos v";
        let Some(mut query) = listing.select(source, self.now()) else { return Ok(Vec::new()) };
        query.push(" ORDER BY v.published_ms DESC LIMIT ").push_bind(listing.limit);
        query.push(") GROUP BY +t.folded ORDER BY count(*) DESC, 1 LIMIT ").push_bind(limit);
        query.build_query_scalar().fetch_all(&self.readers).await.during("counting tags")
    }

    /// The streams that have a start time, even an overdue one.
    pub async fn streams_with_start(&self) -> Result<Vec<StreamRecord>, StoreError> {
        let query = sqlx::query(
            r#"SELECT key, revision, value FROM records
               WHERE key >= 'stream/' AND key < 'stream0' AND instr(value, '"starts_at":')"#,
        );
        let rows = query.fetch_all(&self.readers).await.during("looking for announced broadcasts")?;
        Ok(rows.iter().filter_map(decode_row).map(|(_, stream)| stream.value).collect())
    }

    /// The times of upload that divide the public videos into parts of this size.
    pub async fn times_dividing_public_videos(&self, videos_per_part: usize) -> Result<Vec<Timestamp>, StoreError> {
        let Some(query) = VideoListing::default().select("json_group_array(v.created_ms) FROM videos v", self.now())
        else {
            return Ok(Vec::new());
        };
        let mut times_ms: Vec<i64> = self.json_rows(query, "dividing the public videos").await?;
        times_ms.sort_unstable();
        let mut borders_ms: Vec<i64> = times_ms.into_iter().step_by(videos_per_part).skip(1).collect();
        borders_ms.dedup();
        Ok(borders_ms.into_iter().filter_map(|ms| Timestamp::from_millisecond(ms).ok()).collect())
    }
}
