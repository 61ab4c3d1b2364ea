//! Finds the frame whose shape, size and colours stand for a whole video.
//!
//! Recorded calls begin with small frames, and phones are turned. A broadcast begins with the end of another programme.

use super::{
    ffprobe::{Probe, parse},
    ffprobe_output::{Report, Stream},
    first_frame::Frame,
};
use crate::{Pipeline, error::PipelineError, ffmpeg::runner::RunError};

const OPERATION: &str = "look at the frames";
const ENTRIES: &str = "frame=width,height,sample_aspect_ratio,pix_fmt,color_space,color_transfer,color_primaries";
/// No call and no programme is shorter.
const SECONDS_MIN: f64 = 3.5;
/// A browser's recording states no duration and has no index, so a seek reads everything before its target.
const UNINDEXED_SECONDS: [f64; 3] = [5.0, 20.0, 60.0];
/// The upload waits meanwhile, and each seek in a broadcast takes several requests.
const SHARES: [f64; 3] = [0.17, 0.5, 0.83];
/// Shapes that differ by less are the same, such as those of 704 and of 720 columns.
const SHAPE_TOLERANCE: f64 = 0.03;

impl Pipeline {
    /// Returns the typical frame, unless `first` is one.
    pub(super) async fn typical_frame(
        &self,
        probe: Probe<'_>,
        report: &Report,
        stream: &Stream,
        first: &Frame,
    ) -> Result<Option<Frame>, PipelineError> {
        let Some(places) = places(probe, report, stream, first) else { return Ok(None) };
        let options = format!("-select_streams {} -show_entries {ENTRIES} -of json {places}", stream.index);
        let sampled = self.ffprobe(probe, &options).await.and_then(|json| parse(&json));
        // The size of a video is permanent, so an interrupted run must not determine it.
        if probe.cancel.is_cancelled() {
            return Err(PipelineError::Cancelled);
        }
        if probe.source.is_broken() {
            return Err(RunError::SourceBroken.for_operation(OPERATION));
        }
        let sampled = sampled.inspect_err(|error| tracing::debug!(%error, "the first frame describes the video"));
        let Report { mut frames, .. } = sampled.unwrap_or_default();
        frames.retain(|frame| frame.pixels() > 0);
        Ok(most_typical(stream, first, &frames).map(|position| frames.swap_remove(position)))
    }
}

/// The options with which ffprobe decodes a few frames. `None` if all frames are like the first one.
fn places(probe: Probe<'_>, report: &Report, stream: &Stream, first: &Frame) -> Option<String> {
    let seconds = |text: &Option<String>| text.as_deref()?.parse::<f64>().ok().filter(|time| time.is_finite());
    let duration = seconds(&report.format.duration);
    if duration.is_some_and(|duration| duration < SECONDS_MIN) {
        return None;
    }
    let start = seconds(&report.format.start_time).unwrap_or(0.0);
    let intervals = |length: &str| {
        let times: Vec<f64> = match duration {
            Some(duration) => SHARES.iter().map(|share| share * duration).collect(),
            None => UNINDEXED_SECONDS.to_vec(),
        };
        let intervals: Vec<_> = times.iter().map(|time| format!("{:.3}%+{length}", (start + time).max(0.0))).collect();
        format!("-read_intervals {}", intervals.join(","))
    };
    if probe.demuxer.may_change_programme() {
        // A seek lands between two keyframes here.
        return Some(format!("-threads 1 -skip_frame nokey {}", intervals("2")));
    }
    let (width, height) = stream.display_size(first);
    let has_square_pixels = u64::from(width) * u64::from(height) == first.pixels();
    (has_square_pixels && probe.demuxer.may_change_size(stream.codec())).then(|| intervals("#1"))
}

/// The position of the sample that describes the video better than its first frame. It has the commonest shape, the
/// largest size of that shape, and the commonest colours of that size.
fn most_typical(stream: &Stream, first: &Frame, samples: &[Frame]) -> Option<usize> {
    let shape = |frame: &Frame| {
        let (width, height) = stream.display_size(frame);
        f64::from(width) / f64::from(height.max(1))
    };
    let look = |frame: &Frame| (frame.pixels(), frame.colour(), frame.gamut());
    let rank = |frame: &Frame| {
        let of_shape = samples.iter().filter(|other| (shape(other) / shape(frame) - 1.0).abs() < SHAPE_TOLERANCE);
        let of_look = of_shape.clone().filter(|other| look(other) == look(frame));
        (of_shape.count(), frame.pixels(), of_look.count())
    };
    let (position, best) = samples.iter().map(rank).enumerate().max_by_key(|(_, rank)| *rank)?;
    (best > rank(first)).then_some(position)
}

#[cfg(test)]
mod tests {
    use tokio_util::sync::CancellationToken;
    use triton_media_plan::Demuxer;

    use super::*;
    use crate::{Break, Settings, Source};

    #[tokio::test]
    async fn broken_source_does_not_keep_the_size_of_its_first_frame() {
        let pipeline = Pipeline::detect(Settings::default()).await.unwrap();
        let source = Source::new("http://127.0.0.1:9/call.webm".parse().unwrap()).unwrap();
        source.set_broken(Break::Other);
        let cancel = CancellationToken::new();
        let probe = Probe { source: &source, demuxer: Demuxer::Matroska, search_options: "", cancel: &cancel };
        let report = parse(br#"{"streams": [{"index": 0, "codec_name": "vp8"}]}"#).unwrap();
        let typical = pipeline.typical_frame(probe, &report, &report.streams[0], &Frame::default()).await;
        assert!(matches!(typical, Err(PipelineError::Transient { .. })), "{typical:?}");
    }
}
