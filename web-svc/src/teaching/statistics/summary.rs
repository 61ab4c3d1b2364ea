//! Turns the counters of a video, or of the videos of a collection, into the statistics of the API.

use triton_api::{
    VideoId,
    rest::{
        statistics::{RetentionPoint, Statistics, VideoFigures},
        video::Chapter,
    },
};
use triton_metadata::store::{Store, StoreError};
use triton_records::{Deflated, RecordKey, VideoRecord};

use super::{Counters, periods::Periods, today};

/// The statistics of one video.
pub(crate) async fn of_video(store: &Store, video: &VideoRecord) -> Result<Statistics, StoreError> {
    let mut summary = Summary::default();
    summary.add(store, video, 1).await?;
    Ok(Statistics { chapters: video.shown_chapters(), ..summary.finish() })
}

/// The statistics of several videos, in this order.
pub(crate) async fn of_videos(store: &Store, videos: &[VideoId]) -> Result<Statistics, StoreError> {
    let mut summary = Summary::default();
    // The whole curve gets about as many points as those of five videos.
    let step = videos.len().div_ceil(5);
    for id in videos {
        if let Some(video) = store.video(*id).await? {
            summary.add(store, &video.value, step).await?;
        }
    }
    Ok(summary.finish())
}

#[derive(Debug, Default)]
struct Summary {
    statistics: Statistics,
    periods: Periods,
    /// The views of the most viewed curve.
    curve_views: u64,
}

impl Summary {
    /// Adds a video, with one of every `step` moments of its curve.
    async fn add(&mut self, store: &Store, video: &VideoRecord, step: usize) -> Result<(), StoreError> {
        let stored = store.get::<Deflated<Counters>>(&RecordKey::statistics(video.id)).await?;
        let counters = stored.map_or_default(|stored| stored.value.0).up_to_date(video.file_id(), today(store.now()));
        let Statistics { retention, retention_ms, chapters, videos, .. } = &mut self.statistics;
        let (views, watched_ms) = counters.periods.sums();
        let unavailable = !video.has_started(store.now()) || video.published.is_none();
        videos.push(VideoFigures { id: video.id, title: video.title.clone(), views, watched_ms, unavailable });
        self.periods.add(&counters.periods);
        let (Some(curve), Some(published)) = (&counters.curve, &video.published) else { return Ok(()) };
        if curve.has_enough_viewers() {
            let start_ms = *retention_ms;
            let point = |(ms, plays)| RetentionPoint { time_ms: start_ms.saturating_add(ms), plays, share: 0.0 };
            retention.extend(curve.kept(video.timeline()).into_iter().step_by(step).map(point));
            chapters.push(Chapter { start_ms, title: video.title.clone() });
            *retention_ms = start_ms.saturating_add(published.duration_ms);
            self.curve_views = self.curve_views.max(curve.views);
        }
        Ok(())
    }

    #[expect(clippy::cast_precision_loss, reason = "a ratio for people")]
    fn finish(self) -> Statistics {
        let Self { mut statistics, periods, curve_views } = self;
        for point in &mut statistics.retention {
            point.share = (point.plays as f64 / curve_views.max(1) as f64 * 1000.0).round() / 1000.0;
        }
        let (views, watched_ms) = periods.sums();
        Statistics { views, watched_ms, days: periods.view(), ..statistics }
    }
}
