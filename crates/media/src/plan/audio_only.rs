//! Chooses the video for an audio-only file: its cover art, or a generated symbol.

use triton_media_plan::{Colour, FrameRate, Gamut, HeldFrame, Timestamp, VideoStream};

use crate::{
    Pipeline,
    encode::sound_symbol::SYMBOL_SIZE,
    error::{PipelineError, SourceFault},
    probe::{ffprobe::Probe, ffprobe_output::Report, first_frame::Frame},
};

/// The largest cover art, in lines. A larger image would waste space, because it stays on screen for the whole file and
/// people rarely look at it.
const COVER_LINES_MAX: u32 = 720;

impl Pipeline {
    /// Returns the cover art as the video, or else a description of the symbol that stands for sound.
    pub(crate) async fn audio_only_video(
        &self,
        probe: Probe<'_>,
        report: &Report,
    ) -> Result<VideoStream, PipelineError> {
        let audio = report.waveform_source()?;
        let no_start =
            || SourceFault::Damaged { container: probe.demuxer, detail: "the audio has no timestamps".to_owned() };
        let start = audio.start(&Frame::default()).ok_or_else(no_start)?;
        if self.first_frame(probe, audio).await?.is_none() {
            return Err(SourceFault::UndecodableAudio(audio.damage_message()).into());
        }
        // These containers may state a wrong duration, and the service would generate video for hours. So all packets
        // are read, which takes a moment for most files and minutes for the largest.
        let options = format!("-select_streams {}", audio.index);
        let packets = self.scan(probe, &options, Some((audio.index, start))).await?.packets(audio.index);
        if let Some(fault) = packets.gap_fault() {
            return Err(fault.into());
        }
        let seconds = packets.seconds(start);
        if let Some(cover) = self.cover_art(probe, report, start, seconds).await? {
            return Ok(cover);
        }
        let [width, height] = SYMBOL_SIZE;
        Ok(VideoStream {
            index: audio.index,
            codec: audio.codec().to_owned(),
            width,
            height,
            frame_rate: FrameRate::STILL,
            frames: FrameRate::STILL.frames_in(seconds).max(1),
            start,
            held: Some(HeldFrame::Throughout),
            interlaced: false,
            pixel_format: "yuv420p".to_owned(),
            colour: Colour::Bt709,
            gamut: Gamut::default(),
            odd_matrix: false,
            has_captions: false,
            is_waveform: true,
            skips_to_keyframe: false,
            has_few_references: false,
            read_size: None,
            keeps_proportions: false,
            entry_points: None,
        })
    }

    /// Returns the cover art as the video for `seconds` of audio, if there is one that can be decoded.
    async fn cover_art(
        &self,
        probe: Probe<'_>,
        report: &Report,
        start: Timestamp,
        seconds: f64,
    ) -> Result<Option<VideoStream>, PipelineError> {
        let Some(cover) = report.cover_art() else { return Ok(None) };
        let frame = match self.first_decodable_frame(probe, cover, "").await {
            Err(PipelineError::Source(_)) => None,
            found => found?,
        };
        let Some(frame) = frame else { return Ok(None) };
        let (width, height) = cover.display_size(&frame);
        let lines = width.min(height);
        let Some(pixel_format) = cover.pixel_format(&frame).filter(|_| lines > 0) else { return Ok(None) };
        let side = |side: u32| if lines > COVER_LINES_MAX { side * COVER_LINES_MAX / lines } else { side };
        Ok(Some(VideoStream {
            index: cover.index,
            codec: cover.codec().to_owned(),
            width: side(width),
            height: side(height),
            frame_rate: FrameRate::STILL,
            frames: FrameRate::STILL.frames_in(seconds).max(1),
            start,
            held: Some(HeldFrame::Throughout),
            interlaced: false,
            pixel_format,
            colour: frame.colour(),
            gamut: frame.gamut(),
            odd_matrix: frame.has_unsupported_matrix(),
            has_captions: false,
            is_waveform: false,
            skips_to_keyframe: false,
            has_few_references: false,
            read_size: cover.stored_size(&frame),
            keeps_proportions: false,
            entry_points: None,
        }))
    }
}
