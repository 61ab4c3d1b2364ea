//! Reads a source to find its discontinuities.

use std::ops::Range;

use futures_util::{StreamExt, TryStreamExt, stream};
use tokio_util::sync::CancellationToken;
use triton_media_plan::{Demuxer, Discontinuity};

use super::{
    Window,
    mpeg_packets::change_times,
    ogg_pages::{SongFinder, for_each_page},
    recordings::{RecordingFinder, has_jump},
};
use crate::{
    Pipeline,
    error::PipelineError,
    probe::{source::Source, truncation::total_bytes},
};

const OPERATION: &str = "look for joined recordings";
/// Larger MPEG streams are read completely only if their clock seems to jump.
const SMALL_BYTES_MAX: u64 = 64 << 20;
/// The distance between samples. This much is also read at the beginning, where a recording may be short.
const SAMPLE_DISTANCE_BYTES: u64 = 8 << 20;
const SAMPLES_MAX: u64 = 2_000;
/// Nearly always enough for one packet with a time.
const SAMPLE_BYTES: u64 = 512 << 10;
/// Concurrent requests for samples.
const REQUESTS_MAX: usize = 8;

impl Pipeline {
    /// Returns the discontinuities of a source, in order. Only MPEG streams and Ogg files can have any.
    pub(crate) async fn find_discontinuities(
        &self,
        source: &Source,
        demuxer: Demuxer,
        cancel: &CancellationToken,
    ) -> Result<Vec<Discontinuity>, PipelineError> {
        if !matches!(demuxer, Demuxer::MpegTs | Demuxer::MpegPs | Demuxer::Ogg) {
            return Ok(Vec::new());
        }
        if let Some(known) = source.discontinuities() {
            return Ok(known.list.clone());
        }
        let Some(len_bytes) = self.source_bytes(source).await? else { return Ok(Vec::new()) };
        let (is_ogg, is_large) = (demuxer == Demuxer::Ogg, len_bytes > SMALL_BYTES_MAX);
        if is_large && !is_ogg && !self.clock_jumps(source, len_bytes).await? {
            return Ok(Vec::new());
        }
        let _permit = if is_large { Some(self.scans.acquire(cancel).await?) } else { None };
        if is_ogg {
            self.ogg_discontinuities(source, len_bytes).await
        } else {
            self.mpeg_discontinuities(source, len_bytes).await
        }
    }

    async fn ogg_discontinuities(&self, source: &Source, len_bytes: u64) -> Result<Vec<Discontinuity>, PipelineError> {
        let (mut window, mut finder) = (Window::default(), SongFinder::default());
        let take = |piece: &[u8]| {
            window.push(Some(piece), |offset, bytes, is_last| {
                for_each_page(bytes, is_last, |at, page| finder.push(offset + at as u64, page))
            });
            !finder.is_done
        };
        self.read_pieces(source, 0..len_bytes, take).await?;
        Ok(finder.discontinuities)
    }

    /// The discontinuities within the first `len_bytes` of an MPEG stream.
    async fn mpeg_discontinuities(&self, source: &Source, len_bytes: u64) -> Result<Vec<Discontinuity>, PipelineError> {
        let (mut window, mut finder) = (Window::default(), RecordingFinder::default());
        let take = |piece: &[u8]| {
            window.push(Some(piece), |offset, bytes, is_last| {
                change_times(bytes, is_last, |at, stream, times| {
                    finder.push(offset + at as u64, stream, times);
                    times
                })
            });
            !finder.is_full()
        };
        self.read_pieces(source, 0..len_bytes, take).await?;
        Ok(finder.discontinuities)
    }

    /// Returns true if the beginning of an MPEG stream, or samples of the rest, show that the clock jumps.
    async fn clock_jumps(&self, source: &Source, len_bytes: u64) -> Result<bool, PipelineError> {
        if !self.mpeg_discontinuities(source, SAMPLE_DISTANCE_BYTES).await?.is_empty() {
            return Ok(true);
        }
        let distance = SAMPLE_DISTANCE_BYTES.max(len_bytes / SAMPLES_MAX);
        let last = len_bytes.saturating_sub(SAMPLE_BYTES);
        let starts = (0..).map(|index| index * distance).take_while(|start| *start < last).chain([last]);
        let samples = starts.map(|start| self.sample_time(source, start..start + SAMPLE_BYTES)).collect::<Vec<_>>();
        let times: Vec<Option<u64>> = stream::iter(samples).buffered(REQUESTS_MAX).try_collect().await?;
        Ok(has_jump(&times.into_iter().flatten().collect::<Vec<_>>()))
    }

    /// Returns the time of the first video or audio packet in a range.
    async fn sample_time(&self, source: &Source, range: Range<u64>) -> Result<Option<u64>, PipelineError> {
        let (mut window, mut time) = (Window::default(), None);
        let take = |piece: &[u8]| {
            window.push(Some(piece), |_, bytes, is_last| {
                change_times(bytes, is_last, |_, stream, times| {
                    if (0xC0..=0xEF).contains(&stream) {
                        time.get_or_insert(times.dts);
                    }
                    times
                })
            });
            time.is_none()
        };
        self.read_pieces(source, range, take).await?;
        Ok(time)
    }

    /// The length of the source, if its server knows it.
    async fn source_bytes(&self, source: &Source) -> Result<Option<u64>, PipelineError> {
        let response = self.request(source, 0..1).await?;
        Ok(total_bytes(&response))
    }

    /// Passes a range of the source to `take`, piece by piece, until it returns false.
    async fn read_pieces(
        &self,
        source: &Source,
        range: Range<u64>,
        mut take: impl FnMut(&[u8]) -> bool + Send,
    ) -> Result<(), PipelineError> {
        let mut missing = range.end - range.start;
        let mut response = self.request(source, range).await?;
        while missing > 0
            && let Some(piece) = response.chunk().await.map_err(failed)?
        {
            missing = missing.saturating_sub(piece.len() as u64);
            if !take(&piece) {
                break;
            }
        }
        Ok(())
    }

    async fn request(&self, source: &Source, range: Range<u64>) -> Result<reqwest::Response, PipelineError> {
        let value = format!("bytes={}-{}", range.start, range.end - 1);
        let request = self.http.get(source.url().clone()).header(http::header::RANGE, value);
        let time_max = self.settings.limits.scan_time_max;
        let response = request.timeout(time_max).send().await.and_then(reqwest::Response::error_for_status);
        response.map_err(failed)
    }
}

fn failed(error: reqwest::Error) -> PipelineError {
    PipelineError::transient(OPERATION, error.without_url())
}
