//! Extracts the text tracks of a source as captions.

use std::path::Path;

use tokio_util::sync::CancellationToken;
use triton_api::Language;
use triton_media_plan::SourceInfo;

use super::notices::Notice;
use crate::{
    Pipeline,
    error::{PipelineError, SourceFault},
    ffmpeg::{
        messages::{blames_source, reports_undecodable_text, user_message},
        runner::{RunError, private_directory, run},
    },
    probe::source::Source,
};

const OPERATION: &str = "read the captions";
/// Matroska's name for `WebVTT`. ffmpeg knows only the name that `WebM` uses.
pub(crate) const MATROSKA_WEBVTT: &str = "S_TEXT/WEBVTT";
/// The text codecs that can be read. ffprobe uses these names, except for the last one.
pub(crate) const TEXT_CODECS: [&str; 8] =
    ["subrip", "ass", "ssa", "webvtt", "mov_text", "text", "eia_608", MATROSKA_WEBVTT];
/// The most bytes that ffmpeg may write for one track. Longer tracks count as unreadable.
const TRACK_BYTES_MAX: u64 = 8 << 20;
/// Added to all times while ffmpeg writes the tracks, because its subtitle writer does not support negative times.
const LEAD_MS: u64 = 3_600_000;
/// The columns in which Matroska stores the events of ASS.
const ASS_COLUMNS: &[u8] = b"Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text\n";

/// The content of a source's text tracks.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ExtractedText {
    /// `WebVTT` for each of [`SourceInfo::text_tracks`]. A track without any text for viewers has `None`.
    pub texts: Vec<Option<String>>,
    /// The reasons why viewers do not get some of the text. A reason may occur several times.
    pub notices: Vec<Notice>,
}

impl Pipeline {
    /// Extracts the text tracks of a source, with times relative to the video.
    ///
    /// ffmpeg writes the tracks as `SubRip`, because its `WebVTT` writer does not escape characters that look like
    /// markup. ASS tracks stay ASS, because only that format distinguishes drawings from text. One run extracts all
    /// tracks, because their packets are spread over the whole file.
    ///
    /// # Errors
    /// [`PipelineError::Source`] if ffmpeg cannot read the tracks.
    pub async fn captions(
        &self,
        info: &SourceInfo,
        source: &Source,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<ExtractedText, PipelineError> {
        let mut extracted = ExtractedText::default();
        if info.text_tracks().next().is_none() {
            return Ok(extracted);
        }
        let directory = private_directory(OPERATION, work_dir)?;
        // The packets of these tracks contain only text, like those of SubRip.
        let codecs: Vec<String> =
            info.webvtt_captions.iter().map(|track| format!("-c:{} subrip", track.index)).collect();
        let input_options = format!("{} {}", info.search_options(), codecs.join(" "));
        let mut arguments = self.ffmpeg_input(source, info, None, &input_options);
        // A track that cannot be decoded must not fail the others.
        arguments.words("-max_error_rate 1");
        #[expect(clippy::cast_precision_loss, reason = "an hour")]
        let offset_seconds = LEAD_MS as f64 / 1000.0 - info.video.start.seconds();
        for (number, track) in info.text_tracks().enumerate() {
            // Copy the bytes if possible, because the decoders drop all text that is not UTF-8.
            let format = match &*track.codec {
                "subrip" | MATROSKA_WEBVTT => "-c:s copy -f srt",
                "ass" => "-c:s copy -f ass",
                "ssa" => "-c:s ass -f ass",
                _ => "-c:s srt -f srt",
            };
            arguments.option("-map", format!("0:{}", track.index)).words(format).words("-map_metadata -1");
            arguments.option("-output_ts_offset", format!("{offset_seconds:.6}")).option("-fs", TRACK_BYTES_MAX);
            arguments.word(track_file(number));
        }
        let invocation =
            self.ffmpeg_run(Some(source), arguments, directory.path(), info.duration().as_secs_f64() / 10.0);
        let stderr = run(&invocation, cancel, &mut |_: &[u8]| Ok(true)).await.map_err(pipeline_error)?;
        extracted.notices.extend(reports_undecodable_text(&stderr).then_some(Notice::UnreadableSubtitles));
        for (number, track) in info.text_tracks().enumerate() {
            let path = directory.path().join(track_file(number));
            let (text, notice) = read_track(&path, track.language(), info.duration_ms()).await?;
            extracted.texts.push(text);
            extracted.notices.extend(notice);
        }
        Ok(extracted)
    }
}

fn track_file(number: usize) -> String {
    format!("track-{number}")
}

/// Returns the `WebVTT` of a track, or the reason why it has none if the owner should know it.
async fn read_track(
    path: &Path,
    language: Language,
    duration_ms: u64,
) -> Result<(Option<String>, Option<Notice>), PipelineError> {
    let failed = |error: std::io::Error| PipelineError::transient(OPERATION, format!("ffmpeg wrote no text: {error}"));
    if tokio::fs::metadata(path).await.map_err(failed)?.len() >= TRACK_BYTES_MAX {
        return Ok((None, Some(Notice::UnreadableSubtitles)));
    }
    let track = tokio::fs::read(path).await.map_err(failed)?;
    let task = move || {
        let track = with_stored_columns(track);
        let text = triton_captions::convert_track(&track, &language, LEAD_MS, duration_ms);
        // The conversion withholds the flight logs of drones.
        let notice = (text.is_none() && mentions_position(&track)).then_some(Notice::Location);
        (text, notice)
    };
    tokio::task::spawn_blocking(task).await.map_err(|error| PipelineError::transient(OPERATION, error))
}

fn mentions_position(track: &[u8]) -> bool {
    let text = String::from_utf8_lossy(track).to_lowercase();
    text.contains("gps") || text.contains("latitude")
}

/// Corrects the header of an ASS track. A script may declare fewer columns. Matroska keeps that header, although its
/// events have all columns. Only files from writers that break this rule need the declared ones.
fn with_stored_columns(track: Vec<u8>) -> Vec<u8> {
    let lines = || track.split_inclusive(|&byte| byte == b'\n');
    let has_all_columns = |event: &[u8]| {
        let fields: Vec<&[u8]> = event.splitn(10, |&byte| byte == b',').collect();
        let is_margin = |field: &&[u8]| field.iter().all(|byte| b"0123456789-. ".contains(byte));
        fields.len() == 10 && fields.iter().skip(5).take(3).all(is_margin)
    };
    let Some(heading) = lines().position(|line| line.trim_ascii().eq_ignore_ascii_case(b"[events]")) else {
        return track;
    };
    if !lines().filter(|line| line.starts_with(b"Dialogue:")).all(has_all_columns) {
        return track;
    }
    let is_header = |at: usize, line: &[u8]| at > heading && line.starts_with(b"Format:");
    lines().enumerate().flat_map(|(at, line)| if is_header(at, line) { ASS_COLUMNS } else { line }).copied().collect()
}

/// Maps a failed run to an error. The video track was readable, so the cause is nearly always the text itself.
fn pipeline_error(error: RunError) -> PipelineError {
    match error {
        RunError::Failed { stderr, .. } if blames_source(&stderr) => {
            SourceFault::Undecodable(user_message(&stderr)).into()
        }
        other => other.for_operation(OPERATION),
    }
}
