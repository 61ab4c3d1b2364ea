//! Finds the videos that resemble one.
//!
//! Each thing that videos can share is a *clue*. A clue contributes only its newest videos, so the time does not grow with the
//! library. A clue that many videos share counts less.

use std::cmp::Reverse;

use sqlx::{QueryBuilder, Sqlite};
use triton_api::{CollectionId, UserId, VideoId};
use triton_records::{VideoRecord, folded_tag};

use crate::store::{
    During, ListViewer, Store, StoreError,
    library::{ids, list_viewer::Candidates},
    projection::DELETED,
    search_words::{phrase_expression, word_sequence},
};

/// The number of videos that one clue contributes.
const VIDEOS_PER_CLUE: u32 = 50;
/// The number of tags, and of words, that are used.
const CLUES_PER_KIND: usize = 6;
/// Shorter words, such as articles, say nothing about the subject.
const WORD_BYTES_MIN: usize = 4;

enum Clue {
    Collection(CollectionId),
    Channel(UserId),
    Tag(String),
    /// An expression for the index of titles.
    Word(String),
}

impl Store {
    /// The videos that the viewer finds and that play now, the most similar first. `home` and `channel` are those of the video,
    /// if the viewer may know them.
    pub async fn related_videos(
        &self,
        video: &VideoRecord,
        (home, channel): (Option<CollectionId>, Option<UserId>),
        viewer: &ListViewer,
        limit: u32,
    ) -> Result<Vec<VideoId>, StoreError> {
        let mut words = word_sequence(&video.title);
        words.retain(|word| word.len() >= WORD_BYTES_MIN && !word.bytes().all(|byte| byte.is_ascii_digit()));
        words.sort_by_key(|word| Reverse(word.len()));
        let words = words.iter().take(CLUES_PER_KIND).filter_map(|word| phrase_expression(word)).map(Clue::Word);
        let tags = video.tags.iter().take(CLUES_PER_KIND).map(|tag| Clue::Tag(folded_tag(tag)));
        let clues = home.map(Clue::Collection).into_iter().chain(channel.map(Clue::Channel)).chain(tags).chain(words);

        let mut query = QueryBuilder::new(
            "SELECT v.id FROM (SELECT video, sum(score) AS score FROM (SELECT NULL AS video, 0 AS score",
        );
        for clue in clues {
            clue.push(&mut query);
        }
        query
            .push(") GROUP BY video) s CROSS JOIN videos v ON v.row_id = s.video WHERE +v.state <> ")
            .push_bind(DELETED);
        query.push(" AND v.id <> ").push_bind(video.id.to_string());
        // Its managers find a withheld video, too, but their screen may be a projector.
        let now_ms = self.now().as_millisecond();
        query.push(" AND v.duration_ms IS NOT NULL AND v.listed_from_ms <= ").push_bind(now_ms);
        query.push(" AND v.listed_until_ms > ").push_bind(now_ms);
        viewer.restrict(&mut query, Candidates::Few, self.now());
        // Among equals, earlier uploads come first, so that one after the other leads through all of them.
        query.push(" ORDER BY round(s.score, 6) DESC, v.created_ms >= ").push_bind(video.created_at.as_millisecond());
        query.push(", v.created_ms DESC LIMIT ").push_bind(limit);
        Ok(ids(&query.build().fetch_all(&self.readers).await.during("looking for related videos")?))
    }
}

impl Clue {
    /// Adds the videos with this clue, each with its score. A common clue counts half.
    fn push(self, query: &mut QueryBuilder<Sqlite>) {
        let (weight, select, value, newest) = match self {
            Self::Collection(id) => (4, "row_id AS video FROM videos WHERE collection =", id.to_string(), "row_id"),
            Self::Tag(tag) => (3, "video FROM video_tags WHERE folded =", tag, "video"),
            Self::Channel(owner) => {
                (2, "row_id AS video FROM videos WHERE channel =", owner.to_string(), "published_ms")
            }
            Self::Word(word) => (2, "rowid AS video FROM video_search WHERE title MATCH", word, "rowid"),
        };
        query.push(format_args!(
            " UNION ALL SELECT video, {weight} * (1 - 0.5 * count(*) OVER () / {VIDEOS_PER_CLUE}) FROM (SELECT {select} "
        ));
        query.push_bind(value).push(format_args!(" ORDER BY {newest} DESC LIMIT {VIDEOS_PER_CLUE})"));
    }
}
