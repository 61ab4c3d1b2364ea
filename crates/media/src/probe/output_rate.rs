//! Chooses the frame rate of the renditions, from the container's statement or from the times of the frames.

use super::{
    ffprobe::Probe,
    ffprobe_output::Stream,
    variable_rate::{FRAMES_MEASURED, measured_rate, slower_rate},
};
use triton_media_plan::{Demuxer, FrameRate};

use crate::{Pipeline, PipelineError};

/// The number of frames whose times fit into one answer of ffprobe: five hours at 15 per second.
const FRAMES_CHECKED_MAX: usize = 270_000;

impl Pipeline {
    /// A slow source keeps its rate if that shows each of its frames at its time.
    pub(super) async fn output_rate(&self, probe: Probe<'_>, stream: &Stream) -> Result<FrameRate, PipelineError> {
        let stated = stream.stated_rate();
        if let Some(rate) = stated {
            let slow = stream.average_rate().and_then(FrameRate::slow_multiple);
            match slow {
                _ if !self.tunes() || rate.is_slow() => return Ok(rate),
                None => return Ok(rate),
                // The average of other files may only be that of their beginning.
                Some(slow) if matches!(probe.demuxer, Demuxer::Mov | Demuxer::Avi) => return Ok(slow),
                Some(_) => {}
            }
        }
        let mut times = self.frame_times(probe, stream, FRAMES_MEASURED).await?;
        let usual = stated.unwrap_or_else(|| usual_rate(probe.demuxer, stream, times.clone()));
        // Only these containers give every frame a time.
        let has_all_times =
            matches!(probe.demuxer, Demuxer::Mov | Demuxer::Matroska | Demuxer::Flv | Demuxer::Gif | Demuxer::Apng);
        if !self.tunes() || !(has_all_times || stated.is_some()) || slower_rate(&times, usual).is_none() {
            return Ok(usual);
        }
        if times.len() >= FRAMES_MEASURED {
            // A camera speeds up when there is more light, and a screen when something moves.
            times = match self.frame_times(probe, stream, FRAMES_CHECKED_MAX).await {
                // The file may be too large for the time of a probe.
                Err(PipelineError::Transient { .. }) if !probe.source.is_broken() => return Ok(usual),
                times => times?,
            };
        }
        let is_complete = times.len() < FRAMES_CHECKED_MAX;
        Ok(if is_complete { slower_rate(&times, usual).unwrap_or(usual) } else { usual })
    }

    /// The times of the first frames in seconds, in ascending order.
    async fn frame_times(&self, probe: Probe<'_>, stream: &Stream, count: usize) -> Result<Vec<f64>, PipelineError> {
        let options = format!(
            "-select_streams {} -show_entries packet=pts_time -read_intervals %+#{count} -of csv=p=0",
            stream.index
        );
        let times = self.ffprobe(probe, &options).await?;
        // Some versions of ffprobe write a comma after the last field.
        let time = |line: &str| line.trim_end_matches(',').parse().ok();
        let mut times: Vec<f64> = String::from_utf8_lossy(&times).lines().filter_map(time).collect();
        times.sort_by(f64::total_cmp);
        Ok(times)
    }
}

/// One of the usual rates for a stream whose container states none.
fn usual_rate(demuxer: Demuxer, stream: &Stream, times: Vec<f64>) -> FrameRate {
    let rate = measured_rate(times, stream.nominal_rate()).unwrap_or_else(|| stream.guessed_rate());
    // Phones begin with 30 frames per second in the dark, and double the rate when there is more light. The average
    // in the index of an MP4 includes these later frames.
    let is_faster_later =
        demuxer == Demuxer::Mov && stream.average_rate().is_some_and(|average| average > rate.fps() * 1.1);
    FrameRate::listed(rate.fps() * 2.0).filter(|_| is_faster_later).unwrap_or(rate)
}
