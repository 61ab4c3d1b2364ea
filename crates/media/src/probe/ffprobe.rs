//! Runs ffprobe on a source, and distinguishes faults of the file from failures to read it.

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use triton_media_plan::{Demuxer, Timestamp};

use super::{
    ffprobe_output::{Report, Stream},
    first_frame::{Frame, has_few_references},
    packet_times::PacketScan,
    sniff::{SNIFF_BYTES, audio_container, id3_tags_len, sniff},
    streams::may_have_broken_frames,
};
use crate::{
    Pipeline,
    error::{PipelineError, SourceFault},
    ffmpeg::{
        command::{Arguments, add_input_restrictions},
        messages::{blames_source, unopened_codec, user_message},
        runner::{Invocation, RunError, capture, run},
    },
    probe::source::Source,
};

const OPERATION: &str = "probe the source";
/// The most packets that are read to find a decodable one. Keyframes are at most a few minutes apart.
const PACKETS_MAX: u32 = 20_000;
/// The longest output accepted from ffprobe. Real ones are far shorter, even for a file with the most streams allowed.
const REPORT_BYTES_MAX: usize = 4 << 20;

/// A source that is being probed, and how ffprobe reads it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Probe<'a> {
    pub(crate) source: &'a Source,
    pub(crate) demuxer: Demuxer,
    /// Options that make ffprobe find all streams.
    pub(crate) search_options: &'static str,
    pub(crate) cancel: &'a CancellationToken,
}

impl Pipeline {
    /// Detects the container of the source.
    pub(crate) async fn demuxer(&self, source: &Source) -> Result<Demuxer, PipelineError> {
        let head = self.read_head(source, 0).await?;
        let demuxer = sniff(&head)?;
        let tags_len = id3_tags_len(&head);
        if tags_len < head.len() {
            return Ok(demuxer);
        }
        // The tags of a song can contain a large cover. Only the bytes after them show the format.
        let audio = self.read_head(source, tags_len as u64).await?;
        Ok(audio_container(&audio).unwrap_or(demuxer))
    }

    /// Fetches the bytes of the source from `start` on, at most [`SNIFF_BYTES`].
    pub(crate) async fn read_head(&self, source: &Source, start: u64) -> Result<Vec<u8>, PipelineError> {
        let failed = |error: reqwest::Error| PipelineError::transient(OPERATION, error.without_url());
        let range = format!("bytes={start}-{}", start + SNIFF_BYTES as u64 - 1);
        let request = self.http.get(source.url().clone()).header(http::header::RANGE, range);
        let mut response = request.timeout(Duration::from_secs(60)).send().await.map_err(failed)?;
        // There are no bytes from `start` on. The file may be empty.
        if response.status() == http::StatusCode::RANGE_NOT_SATISFIABLE {
            return Ok(Vec::new());
        }
        if !response.status().is_success() {
            return Err(PipelineError::transient(OPERATION, format!("the source answered {}", response.status())));
        }
        let mut head = Vec::new();
        while head.len() < SNIFF_BYTES
            && let Some(piece) = response.chunk().await.map_err(failed)?
        {
            head.extend_from_slice(&piece);
        }
        head.truncate(SNIFF_BYTES);
        Ok(head)
    }

    /// Decodes the first packets of a stream, because frames have more reliable properties than the container.
    pub(crate) async fn first_frame(&self, probe: Probe<'_>, stream: &Stream) -> Result<Option<Frame>, PipelineError> {
        if !may_have_broken_frames(stream.codec()) {
            return self.first_frame_with(probe, stream, "").await;
        }
        // In MPEG streams, every seek may land between two keyframes. Other files can only begin there.
        if !matches!(probe.demuxer, Demuxer::MpegTs | Demuxer::MpegPs) {
            let first = self.first_frame_with(probe, stream, "").await?;
            let is_dependent = first.as_ref().is_some_and(|frame| frame.key == Some(0));
            if !is_dependent || self.begins_with_keyframe(probe, stream).await? {
                return Ok(first);
            }
        }
        match self.first_frame_with(probe, stream, "-threads 1 -skip_frame nokey").await? {
            Some(keyframe) => Ok(Some(Frame { is_after_broken_ones: true, ..keyframe })),
            None => self.first_frame_with(probe, stream, "").await,
        }
    }

    /// Returns true if the first packet of a stream is a keyframe. In a trimmed MP4, it is hidden, but the frames after
    /// it can be decoded.
    async fn begins_with_keyframe(&self, probe: Probe<'_>, stream: &Stream) -> Result<bool, PipelineError> {
        let options = "-show_entries packet=flags -read_intervals %+#1 -of csv=p=0";
        let flags = self.ffprobe(probe, &format!("-select_streams {} {options}", stream.index)).await?;
        Ok(flags.contains(&b'K'))
    }

    async fn first_frame_with(
        &self,
        probe: Probe<'_>,
        stream: &Stream,
        decoder_options: &str,
    ) -> Result<Option<Frame>, PipelineError> {
        let options =
            format!("-select_streams {} -show_frames -read_intervals %+#64 -of json {decoder_options}", stream.index);
        let report: Report = parse(&self.ffprobe(probe, &options).await?)?;
        let has_captions = report.frames.iter().any(Frame::carries_captions);
        let has_few_references = has_few_references(&report.frames, stream.reordered_frames);
        match report.frames.into_iter().next() {
            Some(first) if first.has_time() => Ok(Some(Frame { has_captions, has_few_references, ..first })),
            // A frame that is only output because reading ended has lost its timestamp.
            first => Ok(self.first_decodable_frame(probe, stream, decoder_options).await?.or(first)),
        }
    }

    /// Returns the first frame that can be decoded, even if it is far into the file. Recordings may begin between
    /// keyframes, and edit lists hide the part before a cut.
    pub(crate) async fn first_decodable_frame(
        &self,
        probe: Probe<'_>,
        stream: &Stream,
        decoder_options: &str,
    ) -> Result<Option<Frame>, PipelineError> {
        let options = format!(
            "-select_streams {} -show_frames -read_intervals %+#{PACKETS_MAX} -of json {decoder_options}",
            stream.index
        );
        let mut invocation = self.ffprobe_run(probe, &options, self.settings.limits.probe_time_max);
        invocation.stall_time_max = invocation.wall_time_max;
        let _permit = self.probes.acquire(probe.cancel).await?;
        let (mut output, mut frame) = (Vec::new(), None);
        let mut sink = |piece: &[u8]| {
            output.extend_from_slice(piece);
            frame = parse_first_frame(&output);
            if frame.is_some() || output.len() > REPORT_BYTES_MAX { Err(RunError::EnoughOutput) } else { Ok(true) }
        };
        match run(&invocation, probe.cancel, &mut sink).await {
            Ok(_) | Err(RunError::EnoughOutput | RunError::WallTime(_)) => Ok(frame),
            Err(error) => Err(pipeline_error(error, probe.demuxer)),
        }
    }

    /// Reads the packets selected by `options`, for containers that do not state enough. Returns none if ffprobe cannot
    /// seek to them. `limited_stream` is the stream whose length is limited, with its start time.
    pub(crate) async fn scan(
        &self,
        probe: Probe<'_>,
        options: &str,
        limited_stream: Option<(u32, Timestamp)>,
    ) -> Result<PacketScan, PipelineError> {
        let entries = "packet=stream_index,pts_time,dts_time,duration_time,pos,flags";
        let options = format!("{options} -show_entries {entries} -of csv=p=0");
        let limits = &self.settings.limits;
        let invocation = self.ffprobe_run(probe, &options, limits.scan_time_max);
        let mut scan = PacketScan::default();
        let _permit = self.scans.acquire(probe.cancel).await?;
        let mut sink = |piece: &[u8]| {
            scan.push(piece);
            if scan.refusal(limited_stream, limits).is_some() { Err(RunError::EnoughOutput) } else { Ok(true) }
        };
        match run(&invocation, probe.cancel, &mut sink).await {
            Ok(_) | Err(RunError::EnoughOutput) => {}
            // In Matroska, ffmpeg 5 cannot seek if all keyframes are before time zero.
            Err(RunError::Failed { stderr, .. }) if stderr.contains("Could not seek to position") => {}
            Err(error) => return Err(pipeline_error(error, probe.demuxer)),
        }
        match scan.refusal(limited_stream, limits) {
            Some(fault) => Err(fault.into()),
            None => Ok(scan),
        }
    }

    pub(crate) async fn ffprobe(&self, probe: Probe<'_>, options: &str) -> Result<Vec<u8>, PipelineError> {
        let Probe { source, demuxer, cancel, .. } = probe;
        let time_max = self.settings.limits.probe_time_max;
        let invocation = self.ffprobe_run(probe, options, time_max);
        let _permit = self.probes.acquire(cancel).await?;
        let mut outcome = capture(&invocation, cancel, REPORT_BYTES_MAX).await;
        let mut is_unclear = outcome.as_ref().is_err_and(is_ambiguous);
        if is_unclear {
            // If ffprobe cannot open a decoder, only its warnings say so.
            let invocation = self.ffprobe_run(probe, &format!("{options} -loglevel warning"), time_max);
            outcome = capture(&invocation, cancel, REPORT_BYTES_MAX).await;
            is_unclear = outcome.as_ref().is_err_and(is_ambiguous) && self.read_head(source, 0).await.is_ok();
        }
        match outcome {
            Ok((output, _)) => Ok(output),
            Err(RunError::Failed { stderr, .. }) if is_unclear => Err(source_fault(&stderr, demuxer).into()),
            Err(error) => Err(pipeline_error(error, demuxer)),
        }
    }

    fn ffprobe_run(&self, probe: Probe<'_>, options: &str, time_max: Duration) -> Invocation {
        let mut arguments = Arguments::default();
        arguments.words("-hide_banner -loglevel error").words(options).words(probe.search_options);
        add_input_restrictions(&mut arguments, probe.demuxer, &self.settings.limits);
        // ffprobe opens a decoder for every stream, and fails if one of them is not allowed. With the colon, this
        // option allows them all. This is safe: ffprobe uses these decoders only for selected streams. While it looks
        // for streams, the strict list above applies, which is the same option without a colon.
        arguments.option("-codec_whitelist:", &self.tools.decoders);
        arguments.option("-i", probe.source.url());
        self.sandboxed_run(&self.tools.ffprobe, Some(probe.source), arguments, None, time_max)
    }
}

/// Parses the first frame from the JSON that ffprobe has written so far.
fn parse_first_frame(output: &[u8]) -> Option<Frame> {
    const START: &[u8] = b"\"frames\": [";
    let at = output.windows(START.len()).position(|window| window == START)?;
    let frames = output.get(at + START.len()..)?;
    serde_json::Deserializer::from_slice(frames).into_iter::<Frame>().next()?.ok()
}

pub(crate) fn parse(json: &[u8]) -> Result<Report, PipelineError> {
    serde_json::from_slice(json)
        .map_err(|error| PipelineError::transient(OPERATION, format!("ffprobe's output: {error}")))
}

/// Maps a failure of ffprobe to an error. Usually the file is damaged.
pub(crate) fn pipeline_error(error: RunError, demuxer: Demuxer) -> PipelineError {
    match error {
        RunError::Failed { stderr, .. } if blames_source(&stderr) => source_fault(&stderr, demuxer).into(),
        RunError::TooMuchOutput => {
            SourceFault::Damaged { container: demuxer, detail: "its metadata is too long".to_owned() }.into()
        }
        other => other.for_operation(OPERATION),
    }
}

fn source_fault(stderr: &str, demuxer: Demuxer) -> SourceFault {
    match unopened_codec(stderr) {
        Some(codec) => SourceFault::UnsupportedCodec(codec.to_owned()),
        None => SourceFault::Damaged { container: demuxer, detail: user_message(stderr) },
    }
}

/// Returns true if the messages do not show whether the file or the access to it is at fault. ffprobe may have crashed,
/// run out of memory, or reached an early end. If this happens twice while the source is readable, the file is at
/// fault.
fn is_ambiguous(error: &RunError) -> bool {
    matches!(error, RunError::Failed { stderr, .. } if !blames_source(stderr))
}
