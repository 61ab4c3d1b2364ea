//! Examines a source: its first bytes, streams, first decoded frame and duration.

mod audio_frames;
pub(crate) mod audio_tracks;
pub(crate) mod decoded_audio;
pub(crate) mod entry_points;
pub(crate) mod ffprobe;
pub(crate) mod ffprobe_output;
pub(crate) mod first_frame;
mod output_rate;
pub(crate) mod packet_times;
pub mod sniff;
pub(crate) mod source;
pub(crate) mod streams;
pub(crate) mod time_range;
pub(crate) mod truncation;
mod typical_frame;
mod unsupported_file;
pub(crate) mod variable_rate;

use tokio_util::sync::CancellationToken;

use super::{
    Pipeline,
    error::{PipelineError, SourceFault},
    extract::text_tracks::MATROSKA_WEBVTT,
};
use crate::Workers;
use ffprobe::{Probe, parse};
use ffprobe_output::{Report, Stream};
use first_frame::Frame;
use packet_times::{Keyframe, PacketScan};
use source::Source;
use time_range::{PlaybackRange, VideoSpan, audio_span};
use triton_media_plan::{DEEP_SEARCH, Demuxer, Discontinuity, FrameRate, Sight, SourceInfo, Timestamp, VideoStream};

/// Length of the part at the end of a source that is read to find out when it ends.
const TAIL_SECONDS: f64 = 5.0;

impl Pipeline {
    /// Examines a source and checks that it can be encoded.
    ///
    /// # Errors
    /// [`PipelineError::Source`] with a reason for the user if the source is not a supported video. The source's bytes
    /// can never make ffmpeg open another file.
    pub async fn probe(&self, source: &Source, cancel: &CancellationToken) -> Result<SourceInfo, PipelineError> {
        let demuxer = tokio::select! {
            () = cancel.cancelled() => return Err(PipelineError::Cancelled),
            demuxer = self.demuxer(source) => demuxer?,
        };
        self.check_complete(source, demuxer).await?;
        let discontinuities = tokio::select! {
            () = cancel.cancelled() => return Err(PipelineError::Cancelled),
            discontinuities = self.find_discontinuities(source, demuxer, cancel) => discontinuities?,
        };
        source.set_discontinuities(demuxer, &discontinuities);
        let (probe, mut report) = self.streams(Probe { source, demuxer, search_options: "", cancel }).await?;
        if demuxer == Demuxer::Gif && report.main_video().is_some_and(Stream::is_single_frame) {
            return Err(SourceFault::NotAVideo("This GIF is a single picture that does not move.").into());
        }
        report.check(&self.settings.limits)?;
        Box::pin(self.drop_empty_audio(probe, &mut report)).await?;
        Box::pin(self.recognize_webvtt(probe, &mut report)).await?;
        let (video, middle) = match report.main_video() {
            Some(stream) => {
                // The other runs take longer and use a single core, so this one adds no waiting time.
                let middle = self.look_at_middle(probe, &report, stream);
                tokio::try_join!(Box::pin(self.decoded_video(probe, &report, stream)), Box::pin(middle))?
            }
            None => (self.audio_only_video(probe, &report).await?, Sight::Footage),
        };
        let recorded_at = self.stated_time(probe, &report).await?;
        let mut info = SourceInfo { recorded_at, middle, ..source_info(probe, &report, video, discontinuities) };
        if info.duration() > self.settings.limits.duration_max {
            return Err(
                SourceFault::TooLong { duration: info.duration(), max: self.settings.limits.duration_max }.into()
            );
        }
        if self.workers <= Workers::BeforeFilters {
            info.video.keeps_proportions = false;
            info.audio.iter_mut().for_each(|track| track.downmix = None);
        }
        if let Some(position) = Box::pin(self.audible_track(probe, &info)).await? {
            info.audio[..=position].rotate_right(1);
        }
        Ok(info)
    }

    /// Returns ffprobe's report on all streams, without still images that accompany a video. The returned [`Probe`] has
    /// the search options for all later ffprobe runs.
    async fn streams<'a>(&self, probe: Probe<'a>) -> Result<(Probe<'a>, Report), PipelineError> {
        let options = "-show_format -show_streams -show_chapters -of json";
        let mut report: Report = parse(&self.ffprobe(probe, options).await?)?;
        let mut probe = probe;
        // A program stream does not announce its streams, so some may begin later.
        if probe.demuxer == Demuxer::MpegPs || (probe.demuxer == Demuxer::MpegTs && report.has_unrecognized()) {
            let deep = Probe { search_options: DEEP_SEARCH, ..probe };
            let found: Report = parse(&self.ffprobe(deep, options).await?)?;
            if found.recognized_count() > report.recognized_count() {
                (probe, report) = (deep, found);
            }
        }
        if report.video_streams().count() > 1 {
            let scan = self.scan(probe, "-select_streams v", None).await?;
            report.drop_still_images(&scan);
        }
        Ok((probe, report))
    }

    /// Drops the audio tracks of a video that have no packets. Recorders without a microphone write such tracks.
    async fn drop_empty_audio(&self, probe: Probe<'_>, report: &mut Report) -> Result<(), PipelineError> {
        let doubtful = report.possibly_empty_audio(probe.demuxer);
        let options = match (report.main_video(), doubtful.as_slice()) {
            (None, _) | (_, []) => return Ok(()),
            (_, [index]) => format!("-select_streams {index} -read_intervals %+#1"),
            // A run for each track could read the whole file many times.
            _ => "-select_streams a".to_owned(),
        };
        let scan = self.scan(probe, &options, None).await?;
        report.streams.retain(|stream| !doubtful.contains(&stream.index) || scan.packets(stream.index).count > 0);
        Ok(())
    }

    /// Names the codec of unknown subtitles if the header of a Matroska file lists `WebVTT` for all of them.
    async fn recognize_webvtt(&self, probe: Probe<'_>, report: &mut Report) -> Result<(), PipelineError> {
        let unknown: Vec<_> = report.streams.iter_mut().filter(|stream| stream.has_unknown_subtitles()).collect();
        if probe.demuxer != Demuxer::Matroska || unknown.is_empty() {
            return Ok(());
        }
        let head = self.read_head(probe.source, 0).await?;
        if String::from_utf8_lossy(&head).matches(MATROSKA_WEBVTT).count() >= unknown.len() {
            for stream in unknown {
                MATROSKA_WEBVTT.clone_into(&mut stream.codec_name);
            }
        }
        Ok(())
    }

    /// Describes a video track by its stream and by decoded frames.
    async fn decoded_video(
        &self,
        probe: Probe<'_>,
        report: &Report,
        stream: &Stream,
    ) -> Result<VideoStream, PipelineError> {
        let frame = self.first_frame(probe, stream).await?;
        let frame = frame.ok_or_else(|| SourceFault::Undecodable(stream.damage_message()))?;
        // Boxed because these futures are large.
        let video = Box::pin(self.video_stream(probe, report, stream, &frame));
        let (video, typical) = tokio::join!(video, Box::pin(self.typical_frame(probe, report, stream, &frame)));
        let mut video = video?;
        if let Some(frame) = typical? {
            (video.width, video.height) = stream.display_size(&frame);
            video.read_size = stream.stored_size(&frame);
            video.colour = frame.colour();
            video.gamut = frame.gamut();
        }
        Ok(video)
    }

    async fn video_stream(
        &self,
        probe: Probe<'_>,
        report: &Report,
        stream: &Stream,
        frame: &Frame,
    ) -> Result<VideoStream, PipelineError> {
        let damaged = |detail: &str| SourceFault::Damaged { container: probe.demuxer, detail: detail.to_owned() };
        let first = stream.start(frame).ok_or_else(|| damaged("the video has no timestamps"))?;
        let frame_rate = self.output_rate(probe, stream).await?;
        let (range, keyframes) = self.playback_range(probe, report, stream, first, frame_rate).await?;
        let seconds = range.frame_rate.seconds(range.frames);
        let entry_points = Box::pin(self.entry_points(probe, stream.index, seconds, keyframes)).await?;
        let (width, height) = stream.display_size(frame);
        Ok(VideoStream {
            index: stream.index,
            codec: stream.codec().to_owned(),
            width,
            height,
            frame_rate: range.frame_rate,
            frames: range.frames,
            start: range.start,
            held: range.held,
            interlaced: stream.interlaced(frame, probe.demuxer),
            pixel_format: stream.pixel_format(frame).ok_or_else(|| damaged("the pixel format is unknown"))?,
            colour: frame.colour(),
            gamut: frame.gamut(),
            odd_matrix: frame.has_unsupported_matrix(),
            has_captions: frame.has_captions,
            is_waveform: false,
            skips_to_keyframe: frame.is_after_broken_ones,
            has_few_references: frame.has_few_references,
            read_size: stream.stored_size(frame),
            keeps_proportions: stream.has_credible_pixels(frame),
            entry_points,
        })
    }

    /// Finds the start and end of playback. `first` is the time of the first decodable frame. If this has to read the packets,
    /// it also returns their keyframes.
    async fn playback_range(
        &self,
        probe: Probe<'_>,
        report: &Report,
        stream: &Stream,
        first: Timestamp,
        rate: FrameRate,
    ) -> Result<(PlaybackRange, Option<Vec<Keyframe>>), PipelineError> {
        let start = first.seconds();
        let mut first_packet = stream.start_seconds().map_or(start, |first_packet| first_packet.min(start));
        // Matroska does not store when a stream begins. If the first frame is late, only the packets show why.
        let is_reliable = probe.demuxer != Demuxer::Matroska || start - first_packet < 0.1;
        let seconds = stream.duration_seconds(probe.demuxer, &report.format, first).filter(|_| is_reliable);
        let stated = seconds.map(|seconds| VideoSpan { first_packet, start, end: start + seconds });
        let trusted = stated.filter(|video| !report.needs_packet_times(probe.demuxer, *video));
        let trusted = match (trusted, probe.demuxer) {
            (Some(video), Demuxer::Matroska) => self.confirmed(probe, stream, video, rate).await?,
            // ffmpeg states when decoding ends. The last picture of a slide show may be displayed much later. It may
            // also stay for longer than its packet says, so the video never becomes shorter.
            (Some(video), Demuxer::Mov) if stream.stated_rate().is_none() => {
                self.confirmed(probe, stream, video, rate).await?.or(trusted)
            }
            _ => trusted,
        };
        if let Some(video) = trusted {
            let audio_starts = report.decodable_audio().into_iter().filter_map(Stream::start_seconds);
            let audio = audio_starts.fold(video.start, f64::min)..video.end;
            return Ok((PlaybackRange::of(first, video.end, rate, video, &audio), None));
        }
        let limited_stream = Some((stream.index, first));
        let mut scan = PacketScan::default();
        // The index of an MP4 is right about the end of the video, so reading the packets near that end is enough.
        if let Some(video) = stated.filter(|_| probe.demuxer == Demuxer::Mov) {
            scan = self.scan(probe, &tail_before(video.end), limited_stream).await?;
        }
        if scan.packets(stream.index).count == 0 {
            scan = self.scan(probe, "", limited_stream).await?;
            first_packet = scan.packets(stream.index).runs.iter().map(|run| run.start).fold(start, f64::min);
        }
        let packets = scan.packets(stream.index);
        let video = VideoSpan { first_packet, start, end: start + packets.seconds(first) };
        let audio_indexes: Vec<u32> = report.decodable_audio().into_iter().map(|audio| audio.index).collect();
        let mut audio = audio_span(&scan, &audio_indexes, video);
        // The times of AVI audio come from a rate in the file's header, which is often wrong.
        if probe.demuxer == Demuxer::Avi && video.ends_before(audio.end) {
            match self.decoded_audio_end(probe, &audio_indexes).await {
                Ok(end) => audio.end = end,
                Err(PipelineError::Source(fault)) => tracing::debug!(%fault, "the audio keeps its stated length"),
                Err(error) => return Err(error),
            }
        }
        Ok((PlaybackRange::of(first, packets.latest_seconds, rate, video, &audio), Some(packets.keyframes)))
    }

    /// Compares the stated end with the last packets. Returns `None` if the file was cut off, because its header still
    /// has the planned length. A last frame without a duration lasts as long as the others.
    async fn confirmed(
        &self,
        probe: Probe<'_>,
        stream: &Stream,
        video: VideoSpan,
        rate: FrameRate,
    ) -> Result<Option<VideoSpan>, PipelineError> {
        let scan = self.scan(probe, &tail_before(video.end), None).await?;
        let last = scan.packets(stream.index).latest_seconds;
        let end = if last > video.end - 0.5 / rate.fps() { last + 1.0 / rate.fps() } else { video.end };
        Ok((scan.end_seconds() > video.end - 1.0).then_some(VideoSpan { end, ..video }))
    }
}

/// Adds the other tracks and the metadata of a source to its video track.
fn source_info(
    probe: Probe<'_>,
    report: &Report,
    video: VideoStream,
    discontinuities: Vec<Discontinuity>,
) -> SourceInfo {
    let (webvtt_captions, captions) = report.captions().into_iter().partition(|track| track.codec == MATROSKA_WEBVTT);
    let audio = report.audio_tracks(probe.demuxer);
    let info = SourceInfo {
        demuxer: probe.demuxer,
        captions,
        webvtt_captions,
        chapters: Vec::new(),
        notices: report.notices(&video, audio.len()),
        audio,
        video,
        begins_late: !probe.search_options.is_empty(),
        is_read_in_order: false,
        discontinuities,
        recorded_at: None,
        middle: Sight::Footage,
        lacks_duration: report.format.duration.is_none(),
    };
    SourceInfo { chapters: report.chapters(info.video.start, info.duration_ms()), ..info }
}

/// Options with which ffprobe reads the last packets of a source that ends at `end_seconds`.
fn tail_before(end_seconds: f64) -> String {
    format!("-read_intervals {:.3}%", (end_seconds - TAIL_SECONDS).max(0.0))
}
