//! Runs ffprobe and ffmpeg on a broadcast. They read standard input, write standard output, and reach nothing else.

use std::{
    fmt::Write as _,
    pin::pin,
    process::Stdio,
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};

use bytes::Bytes;
use futures_util::{Stream, StreamExt as _, stream};
use serde_json::Value;
use tokio::{io::AsyncWriteExt as _, net::unix::pipe, sync::mpsc};
use tokio_util::sync::CancellationToken;
use triton_media_plan::{LIVE_AUDIO_BPS, LiveFormat, Rung, SAMPLE_RATE};

use super::{Container, LiveSegment, segments::Splitter};
use crate::{
    Pipeline, PipelineError,
    encode::sound_symbol::{SYMBOL_SIZE, symbol_frames},
    ffmpeg::{
        command::Arguments,
        runner::{self, Invocation, RunError},
    },
};

const OPERATION: &str = "encode a broadcast";
/// The codecs of RTMP senders and of browsers.
const DECODERS: &str = "h264,hevc,vp8,vp9,av1,libdav1d,aac,mp3,mp3float,opus,libopus,vorbis";
const X264_PARAMS: &str = "repeat-headers=1:chromaloc=0:colorprim=bt709:transfer=bt709:colormatrix=bt709";
/// A slow machine saves a quarter of the work for each frame with these. They leave the parameter sets alone.
const X264_HASTE: &str = ":me=dia:subme=0:partitions=none:no-deblock=1:aq-mode=0";
/// An encoder waits this long for a silent sender.
const STALL_TIME_MAX: Duration = Duration::from_secs(180);
/// The size for a broadcast that begins with sound alone. A picture may follow.
const SOUND_ALONE_SIZE: (u32, u32) = (1280, 720);

/// The facts about some seconds of a broadcast.
#[derive(Debug, Clone, PartialEq)]
pub struct Glimpse {
    pub(super) width: u32,
    pub(super) height: u32,
    pub(super) fps: Option<f64>,
    pub has_picture: bool,
    pub has_sound: bool,
    /// The time of the first frame, or of the sound if there is no picture.
    pub start_ms: u64,
}

/// The work of one live encoder.
#[derive(Debug, Clone, Copy)]
pub struct LiveTask<'a> {
    pub format: &'a LiveFormat,
    pub container: &'a Container,
    /// The number of segments that exist. The input may begin earlier.
    pub skipped_segments: u32,
    /// One of this many frames is encoded. It is a power of two, up to [`Self::FRAME_STEP_MAX`].
    pub frame_step: u32,
    pub pictures: Pictures,
    pub has_sound: bool,
}

/// The source of an encoder's pictures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pictures {
    /// The video track of the input.
    Sent,
    /// The symbol for sound. The input must have sound.
    Symbol,
    /// The last frame of the input, for one segment.
    Last,
}

impl LiveTask<'_> {
    /// It divides the frames of a segment at both frame rates.
    pub const FRAME_STEP_MAX: u32 = 8;
}

impl Pipeline {
    /// Examines the output of a [`Feed`](super::Feed). `None` if it has neither a readable picture nor sound alone.
    pub async fn glimpse(
        &self,
        container: &Container,
        input: Bytes,
        cancel: &CancellationToken,
    ) -> Result<Option<Glimpse>, PipelineError> {
        let mut arguments = Arguments::default();
        arguments.words("-v error -of json -read_intervals %+#40 -show_entries").word(
            "stream=index,codec_type,width,height,r_frame_rate,sample_aspect_ratio:stream_side_data=rotation:packet=stream_index,pts_time",
        );
        self.add_live_input(&mut arguments, container);
        let invocation = self.live_run(true, arguments, self.settings.limits.probe_time_max);
        let (writer, reader) = open_pipe()?;
        let probed = runner::capture_with_input(reader, &invocation, cancel, 1 << 20);
        match tokio::join!(probed, write_all(writer, stream::iter([input]))).0 {
            Ok((output, _)) => Ok(serde_json::from_slice(&output).ok().as_ref().and_then(read_glimpse)),
            Err(RunError::Failed { .. }) => Ok(None),
            Err(error) => Err(error.for_operation("examine a broadcast")),
        }
    }

    /// Encodes until `input` ends, and fills up the last segment. Fails if `output` is full.
    pub async fn encode_live(
        &self,
        task: LiveTask<'_>,
        input: impl Stream<Item = Bytes>,
        output: mpsc::Sender<LiveSegment>,
        cancel: &CancellationToken,
    ) -> Result<(), PipelineError> {
        let invocation = self.live_run(false, self.live_arguments(task), self.settings.limits.duration_max * 2);
        let ((writer, reader), has_input_ended) = (open_pipe()?, AtomicBool::new(false));
        let mut splitter = Splitter::new(task.format, task.skipped_segments + 1, task.frame_step);
        let mut sink = |piece: &[u8]| {
            splitter.push(piece).map_err(std::io::Error::other)?;
            while let Some(segment) = splitter.next_segment().map_err(std::io::Error::other)? {
                output.try_send(segment).map_err(|_| RunError::TooMuchOutput)?;
                if task.pictures == Pictures::Last {
                    return Err(RunError::EnoughOutput);
                }
            }
            // One track never stops, and `-shortest` has no effect on filter graphs before ffmpeg 6.
            let is_ahead = match task.pictures {
                Pictures::Sent => splitter.is_audio_ahead(),
                Pictures::Symbol => splitter.is_video_ahead(),
                Pictures::Last => false,
            };
            let is_done = has_input_ended.load(Ordering::Relaxed) && is_ahead;
            if is_done { Err(RunError::EnoughOutput) } else { Ok(true) }
        };
        let write = async {
            write_all(writer, input).await;
            has_input_ended.store(true, Ordering::Relaxed);
            std::future::pending().await
        };
        // Cancel safe: the input is of no use after the run.
        let ended = tokio::select! {
            ended = runner::run_with_input(reader, &invocation, cancel, &mut sink) => ended,
            never = write => never,
        };
        match ended {
            Ok(_) | Err(RunError::EnoughOutput) => Ok(()),
            Err(error) => Err(error.for_operation(OPERATION)),
        }
    }

    /// Makes a silent segment that shows the last frame of `segment`, which begins with its init segment.
    pub async fn encode_filler(
        &self,
        format: &LiveFormat,
        segment: Bytes,
        cancel: &CancellationToken,
    ) -> Result<LiveSegment, PipelineError> {
        let task = LiveTask {
            format,
            container: &Container::segment(),
            skipped_segments: 0,
            frame_step: LiveTask::FRAME_STEP_MAX,
            pictures: Pictures::Last,
            has_sound: false,
        };
        let (output, mut segments) = mpsc::channel(1);
        self.encode_live(task, stream::iter([segment]), output, cancel).await?;
        segments.try_recv().map_err(|error| PipelineError::transient(OPERATION, error))
    }

    /// Broadcasts run at the priority of the service, and so before all jobs.
    fn live_run(&self, is_probe: bool, arguments: Arguments, time_max: Duration) -> Invocation {
        let mut pipeline = self.clone();
        (pipeline.settings.limits.niceness, pipeline.settings.limits.stall_time_max) = (0, STALL_TIME_MAX);
        let program = if is_probe { &self.tools.ffprobe } else { &self.tools.ffmpeg };
        pipeline.sandboxed_run(program, None, arguments, None, time_max)
    }

    fn add_live_input(&self, arguments: &mut Arguments, container: &Container) {
        arguments
            .words("-protocol_whitelist pipe -max_streams 8")
            .option("-format_whitelist", container.demuxer.whitelist())
            .option("-codec_whitelist", DECODERS)
            .option("-max_pixels", self.settings.limits.pixels_max)
            .option("-f", container.demuxer.ffmpeg_name())
            .words("-i pipe:0");
    }

    fn live_arguments(&self, task: LiveTask<'_>) -> Arguments {
        let (format, mut arguments) = (task.format, Arguments::default());
        // Each further thread of the decoder delays the picture by a frame. Rebuilt filters would lose the time.
        arguments.words("-hide_banner -nostdin -nostats -loglevel error -copyts -threads 2 -reinit_filter:v 0");
        arguments.words("-analyzeduration 200000 -fpsprobesize 0 -filter_complex_threads 1");
        self.add_live_input(&mut arguments, task.container);
        let start = format!("PTS-{:.6}/TB", format.seconds(task.skipped_segments));
        let audio = if task.has_sound {
            let has_end = task.pictures == Pictures::Symbol;
            let pad = if has_end { format!("apad=pad_dur={:.6}", format.seconds(1)) } else { "apad".to_owned() };
            format!("[0:a:0]asetpts={start},aresample={SAMPLE_RATE}:async=1:min_hard_comp=0.03:first_pts=0,{pad}[a]")
        } else {
            format!("anullsrc=r={SAMPLE_RATE}:cl=stereo[a]")
        };
        // In one graph, frames would pile up in memory while the first sound is missing.
        arguments.option("-filter_complex", video_graph(task, &start)).option("-filter_complex", audio);
        for (index, rung) in format.rungs.iter().enumerate() {
            arguments.option("-map", format!("[v{index}]")).option(&format!("-maxrate:v:{index}"), rung.maxrate_bps);
            arguments.option(&format!("-bufsize:v:{index}"), rung.maxrate_bps);
        }
        let is_machine_slow = task.pictures == Pictures::Sent && task.frame_step > 1;
        let haste = if is_machine_slow { X264_HASTE } else { "" };
        // Apple's decoders take the parameter sets only from the init segment, so no input may change them. Each keyframe
        // repeats them, in case a web service with another x264 takes over.
        arguments
            .words("-map [a] -fps_mode passthrough -c:v libx264 -preset veryfast -tune zerolatency -profile:v high -crf 23")
            .option("-x264-params", format!("{X264_PARAMS}{haste}"))
            .words("-sc_threshold 0 -color_primaries bt709 -color_trc bt709 -colorspace bt709")
            .option("-g", format.segment_frames() / task.frame_step)
            .option("-video_track_timescale", format.frame_rate.timescale())
            .words("-c:a aac -ac 2")
            .option("-b:a", LIVE_AUDIO_BPS)
            .words("-map_metadata -1 -map_chapters -1 -fflags +bitexact -flush_packets 1 -frag_duration 30000")
            .words("-movflags +empty_moov+default_base_moof+skip_trailer -f mp4 pipe:1");
        arguments
    }
}

/// Fits pictures of any size into the best rung.
fn video_graph(LiveTask { format, frame_step, pictures, .. }: LiveTask<'_>, start: &str) -> String {
    let LiveFormat { rungs, frame_rate, .. } = format;
    let frames = format.segment_frames();
    let source = match pictures {
        Pictures::Sent => format!("[0:v:0]setpts={start}"),
        Pictures::Symbol => symbol_frames(SYMBOL_SIZE, *frame_rate, 0),
        Pictures::Last => {
            format!("[0:v:0]tpad=stop_mode=clone:stop=-1,trim=start_frame={frames},setpts=N/({frame_rate}*TB)")
        }
    };
    // Unlike a lower rate, `select` leaves the rate in the parameter sets alone.
    let thinning = if frame_step > 1 { format!(",select='not(mod(n,{frame_step}))'") } else { String::new() };
    let (width, height) = rungs.first().map_or((16, 16), |top| (top.width, top.height));
    let fit = format!("min({width},{height}*dar)':'min({height},{width}/dar)");
    let mut graph = format!(
        "{source},fps={frame_rate}:start_time=0{thinning},\
         scale='{fit}':eval=frame:out_color_matrix=bt709:out_range=tv,format=yuv420p,\
         pad={width}:{height}:-1:-1:eval=frame,setsar=1,tpad=stop_mode=clone:stop={},split={}[v0]",
        frames / frame_step - 1,
        rungs.len()
    );
    let lower = || rungs.iter().enumerate().skip(1);
    for (index, _) in lower() {
        write!(graph, "[s{index}]").ok();
    }
    for (index, Rung { width, height, .. }) in lower() {
        write!(graph, ";[s{index}]scale={width}:{height}:flags=bilinear,setsar=1[v{index}]").ok();
    }
    graph
}

fn open_pipe() -> Result<(pipe::Sender, Stdio), PipelineError> {
    let opened = pipe::pipe().and_then(|(writer, reader)| Ok((writer, reader.into_blocking_fd()?.into())));
    opened.map_err(|error| PipelineError::transient(OPERATION, error))
}

/// Stops early if the program has ended; its run then tells why.
async fn write_all(mut writer: pipe::Sender, input: impl Stream<Item = Bytes>) {
    let mut input = pin!(input);
    while let Some(bytes) = input.next().await
        && writer.write_all(&bytes).await.is_ok()
    {}
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "sizes and times of a video")]
fn read_glimpse(output: &Value) -> Option<Glimpse> {
    let streams = output["streams"].as_array()?;
    let of_kind = |kind: &str| streams.iter().find(|stream| stream["codec_type"] == kind);
    let start_ms = |stream: &Value| {
        let first = output["packets"].as_array()?.iter().find(|packet| packet["stream_index"] == stream["index"])?;
        Some((first["pts_time"].as_str()?.parse::<f64>().ok()? * 1000.0) as u64)
    };
    let Some(video) = of_kind("video") else {
        return Some(Glimpse { start_ms: start_ms(of_kind("audio")?)?, ..Glimpse::of_sound_alone() });
    };
    let ratio = |field: &str| {
        let (above, below) = video[field].as_str()?.split_once(['/', ':'])?;
        Some(above.parse::<f64>().ok()? / below.parse::<f64>().ok()?).filter(|ratio| (0.1..1000.0).contains(ratio))
    };
    let stretch = ratio("sample_aspect_ratio").unwrap_or(1.0).min(4.0);
    let mut size = ((video["width"].as_f64()? * stretch).round() as u32, video["height"].as_f64()? as u32);
    if video["side_data_list"][0]["rotation"].as_i64().is_some_and(|degrees| degrees % 180 != 0) {
        size = (size.1, size.0);
    }
    Some(Glimpse {
        width: size.0,
        height: size.1,
        fps: ratio("r_frame_rate"),
        has_picture: true,
        has_sound: of_kind("audio").is_some(),
        start_ms: start_ms(video)?,
    })
}

impl Glimpse {
    /// The beginning of a broadcast without a picture.
    pub fn of_sound_alone() -> Self {
        let (width, height) = SOUND_ALONE_SIZE;
        Self { width, height, fps: None, has_picture: false, has_sound: true, start_ms: 0 }
    }

    /// Returns true if the size of the picture is known, which takes a keyframe.
    pub fn has_size(&self) -> bool {
        self.width > 0 && self.height > 0
    }
}
