//! Generates a video of the audio waveform. Plans up to version 0.3.0 have one for audio-only files, and their cuts and unfinished
//! chunks have to match it. Pure.

use triton_media_plan::VideoStream;

/// Width and height of the generated video.
const WAVEFORM_SIZE: [u32; 2] = [640, 360];
/// Colours of the waveform, one for each channel.
const COLOURS: &str = "0x5B9BFF|0x5B9BFF";
/// Waveforms drawn per second. More would flicker and cost more. At this rate, each of the 640 columns covers a whole
/// number of samples, and each waveform lasts two frames.
const RATE: &str = "25/2";
const PERIODS_PER_SECOND: f64 = 12.5;
/// Index of the frame that shows the loud moment of [`delay_test`] if ffmpeg draws without delay.
const LOUD_FRAME: usize = 10;

/// The filter that draws stereo audio.
fn waveform_filter([width, height]: [u32; 2]) -> String {
    format!("showwaves=size={width}x{height}:rate={RATE}:mode=cline:scale=sqrt:draw=full:colors={COLOURS}")
}

/// The beginning of a filter graph that draws the waveform of `audio`, which is the graph of an
/// [`AudioFeed`](super::uniform_audio::AudioFeed). `delay_frames` is the result of [`delay_frames`] for this ffmpeg.
///
/// If reading begins at `seek_seconds` on the container's clock, drawing begins about a second later, at a multiple of
/// a waveform's period. So the waveforms of all chunks cover the same periods, and no sound falls between two chunks.
pub(crate) fn waveform_frames(
    video: &VideoStream,
    audio: &str,
    delay_frames: usize,
    seek_seconds: Option<f64>,
) -> String {
    let start = seek_seconds.map_or(0.0, |seconds| {
        let periods = (seconds - video.start.seconds()) * PERIODS_PER_SECOND;
        (periods.ceil() + PERIODS_PER_SECOND.ceil()) / PERIODS_PER_SECOND
    });
    let end = video.frame_rate.seconds(video.frames);
    let waveform = waveform_filter([video.width, video.height]);
    // An ffmpeg that draws with a delay begins with an empty waveform. Without it, a chunk that begins too late in the
    // audio would look complete.
    let without_empty = if delay_frames > 0 { ",trim=start_frame=1" } else { "" };
    // The graph ends itself, because ffmpeg passes the end of sources with a fine clock to the filters in wrong units.
    format!(
        "{audio},aformat=channel_layouts=stereo,apad,atrim=start={start:.6}:end={end:.6},{waveform},\
         setpts=PTS-round({delay_frames}/({RATE}*TB)){without_empty}"
    )
}

/// Arguments with which ffmpeg draws two seconds of audio with one loud moment, and prints the mean brightness of each
/// frame as a byte.
pub(crate) fn delay_test() -> Vec<String> {
    let audio = "aevalsrc='between(t,0.82,0.86)|between(t,0.82,0.86)':s=48000:d=2".to_owned();
    let waveform = waveform_filter(WAVEFORM_SIZE);
    let graph = format!("[0:0]{waveform},fps={RATE}:start_time=0,scale=1:1:flags=area,format=gray");
    let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let input = [words("-v error -nostdin -f lavfi -i"), vec![audio]].concat();
    [input, vec!["-filter_complex".to_owned(), graph], words("-frames:v 25 -f rawvideo -")].concat()
}

/// The number of frames by which ffmpeg draws too late, if it printed `means` for [`delay_test`]. Version 5 has no
/// delay and version 7 has four frames, because they count the time from different points.
pub(crate) fn delay_frames(means: &[u8]) -> usize {
    let brightest = means.iter().enumerate().max_by_key(|(_, mean)| **mean);
    brightest.map_or(0, |(at, _)| at.saturating_sub(LOUD_FRAME))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delay_is_measured_at_the_brightest_frame() {
        assert_eq!(delay_frames(&[]), 0);
        for at in [10, 13] {
            let mut means = [1; 25];
            means[at] = 30;
            assert_eq!(delay_frames(&means), at - 10);
        }
    }
}
