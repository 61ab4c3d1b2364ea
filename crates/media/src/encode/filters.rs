//! Builds the filter graphs that turn the frames of a source into output frames. Pure.

use std::fmt::Write;

use super::{framing::framing, repeats::without_repeats, video_encoder::EncodeTask, video_input::Seek};
use triton_media_plan::{
    AudioTrack, Colour, Gamut, HeldFrame, Mending, Plan, Rung, SourceInfo, Timestamp, VideoStream,
};

use crate::{
    Toolchain,
    cut::cut_audio_graph,
    extract::{small_poster::BOTH_SIZES, storyboard::Storyboard},
};

/// A file in ffmpeg's working directory. It lists every output frame before the window is cut out. It grows
/// while the run makes progress, and its first line shows where a seek landed.
pub(crate) const FRAME_LIST: &str = "frames.txt";

/// Filters that make transparent parts white, like the page of a browser. `premultiply` can only make them black, so
/// the picture is inverted before and after it.
const ON_WHITE: &str = ",format=gbrap,negate,premultiply=inplace=1,negate";

const STANDARD_COLOURS: &str = "setparams=color_primaries=bt709:color_trc=bt709:colorspace=bt709:range=tv";

/// A range of output frames, counted from the start of the video. `end` is exclusive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Window {
    pub(crate) start: u64,
    pub(crate) end: u64,
}

/// Builds the graph that produces the frames of one window for every rung, labelled `v0`, `v1` and so on.
///
/// `input` is the beginning of the graph: [`source_frames`] or [`waveform_frames`](super::waveform::waveform_frames).
///
/// The graph sets time 0 at the first frame and resamples to the constant frame rate, so that timestamps are frame
/// numbers. It then cuts out the window by these numbers and restarts its time at 0.
///
/// `from_start` is true if the input begins at time 0, because ffmpeg did not seek or only repeats one frame. The first
/// frame then also fills the gap before it. If the audio continues after the last frame, that frame is repeated.
pub(crate) fn video_graph(
    input: String,
    video: &VideoStream,
    task: EncodeTask<'_>,
    window: Window,
    from_start: bool,
    tone_mapping: bool,
) -> String {
    let mut graph = window_frames(input, video, window, from_start);
    if task.skips_repeats() {
        graph.push_str(&without_repeats(task.chunk, video.frame_rate));
    }
    let matrix = push_standard_colours(&mut graph, video, tone_mapping);
    let parents = parents(task.rungs);
    push_branches(&mut graph, None, &parents);
    for (index, (rung, parent)) in task.rungs.iter().zip(&parents).enumerate() {
        let matrix = if parent.is_some() { "bt709" } else { matrix };
        let Rung { width, height, .. } = rung;
        let is_standard = parent.is_some() || (task.plan.has_passthrough && video.colour == Colour::Bt709);
        // `zscale`, which tone mapping also needs, takes a third of the time for the same picture.
        let scale = if is_standard && tone_mapping && task.plan.tuning.is_some_and(|tuning| tuning.has_quick_search) {
            format!("{STANDARD_COLOURS},zscale={width}:{height}:filter=bicubic:threads=1")
        } else {
            format!("scale={width}:{height}:in_color_matrix={matrix}:out_color_matrix=bt709:out_range=tv")
        };
        push(&mut graph, format_args!(";[s{index}]{scale},format=yuv420p,setsar=1,{STANDARD_COLOURS}"));
        push_branches(&mut graph, Some(index), &parents);
    }
    graph
}

/// The first part of [`video_graph`], which ends with the frames of the window.
pub(super) fn window_frames(input: String, video: &VideoStream, window: Window, from_start: bool) -> String {
    let mut graph = input;
    push(
        &mut graph,
        format_args!(",fps={}:round=near{}", video.frame_rate, if from_start { ":start_time=0" } else { "" }),
    );
    push(&mut graph, format_args!(",metadata=mode=add:key=n:value=1,metadata=mode=print:file={FRAME_LIST}:direct=1"));
    if video.held.is_some() {
        graph.push_str(",tpad=stop_mode=clone:stop=-1");
    }
    push(&mut graph, format_args!(",trim=start_pts={}:end_pts={},setpts=PTS-STARTPTS", window.start, window.end));
    graph
}

/// Like [`video_graph`], but faster, and it fills the whole window even if the source ends earlier.
pub(crate) fn early_graph(
    input: String,
    video: &VideoStream,
    task: EncodeTask<'_>,
    window: Window,
    from_start: bool,
    tone_mapping: bool,
) -> String {
    let mut graph = input;
    graph.insert_str(0, "sws_flags=bilinear;");
    let converts_colours = matches!(video.colour, Colour::Pq | Colour::Hlg) || !video.gamut.is_standard();
    if let Some(Rung { width, height, .. }) = task.rungs.first().filter(|_| converts_colours) {
        // At the full size, the conversion takes several times as long as all other work.
        push(&mut graph, format_args!(",scale={width}:{height}"));
    }
    let held = VideoStream { held: Some(HeldFrame::Throughout), ..video.clone() };
    video_graph(graph, &held, task, window, from_start, tone_mapping)
}

/// Returns the beginning of a graph: deinterlaced frames of one size, with time 0 at the first one.
pub(crate) fn source_frames(info: &SourceInfo, seek: Option<Seek>, tools: &Toolchain) -> String {
    let video = &info.video;
    let VideoStream { index, start, .. } = video;
    let size = framing(info, tools);
    let deinterlaced = if video.interlaced { ",bwdif=mode=send_frame:deint=interlaced" } else { "" };
    // GIFs are decoded with white in transparent parts. Other transparent videos are usually black there.
    let background = if video.codec == "apng" { ON_WHITE } else { "" };
    // Drops all frames before the first keyframe: variable 0 becomes 1 there, and stays 1.
    let skipping = match seek {
        Some(Seek { keyframe_by: Some(latest), .. }) => format!("select='if(key+gt(t,{latest:.6}),st(0,1),ld(0))',"),
        None if video.skips_to_keyframe => "select='if(key,st(0,1),ld(0))',".to_owned(),
        _ => String::new(),
    };
    format!("[0:{index}]{skipping}setpts=PTS-({}){size}{deinterlaced}{background}", start.ticks)
}

/// Returns the beginning of a graph that repeats one frame forever from time 0: the only frame, or the last one.
///
/// The frame is available as soon as it has been read. Otherwise ffmpeg would read all the remaining audio to find out
/// that no other frame follows.
pub(crate) fn held_frame(info: &SourceInfo, seek: Option<Seek>, tools: &Toolchain) -> String {
    let video = &info.video;
    let last = match video.held {
        Some(HeldFrame::From(ticks)) => {
            let Timestamp { ticks: start, numerator, denominator } = video.start;
            // The deinterlacer counts in half ticks.
            format!(",settb={numerator}/{denominator},trim=start_pts={}", ticks.saturating_sub(start))
        }
        Some(HeldFrame::Throughout) | None => String::new(),
    };
    format!("{}{last},loop=loop=-1:size=1,setpts=N/({}*TB)", source_frames(info, seek, tools), video.frame_rate)
}

/// Returns the rung that each rung is scaled from, or `None` for the source.
///
/// It is the smallest rung with at least 1.5 times as many lines. This costs half as much as scaling every rung from
/// the source, and the result looks the same (SSIM differs in the fourth decimal place).
fn parents(rungs: &[Rung]) -> Vec<Option<usize>> {
    let is_larger = |large: &Rung, small: &Rung| large.height * 2 >= small.height * 3;
    let parent = |(index, rung)| rungs.iter().take(index).rposition(|other| is_larger(other, rung));
    rungs.iter().enumerate().map(parent).collect()
}

/// Ends a chain by splitting it into the output of rung `from`, if given, and the inputs of all rungs that are scaled
/// from it.
fn push_branches(graph: &mut String, from: Option<usize>, parents: &[Option<usize>]) {
    let children: Vec<usize> = (0..parents.len()).filter(|&index| parents.get(index) == Some(&from)).collect();
    let branches = children.len() + usize::from(from.is_some());
    if branches > 1 {
        push(graph, format_args!(",split={branches}"));
    }
    if let Some(index) = from {
        push(graph, format_args!("[v{index}]"));
    }
    for child in children {
        push(graph, format_args!("[s{child}]"));
    }
}

/// Builds the graph of a poster of `width` x `height`, labelled `v0`, and of its small copy, labelled `v1`. The filter
/// `choose` selects the frame. The filters in `measure`, each after a comma, record its brightness.
///
/// JPEG requires full range and the BT.601 matrix.
pub(crate) fn still_graph(
    input: String,
    video: &VideoStream,
    width: u32,
    height: u32,
    choose: &str,
    measure: &str,
    tone_mapping: bool,
) -> String {
    let mut graph = input;
    push(&mut graph, format_args!(",{choose}"));
    let matrix = push_standard_colours(&mut graph, video, tone_mapping);
    push(
        &mut graph,
        format_args!(
            ",scale={width}:{height}:in_color_matrix={matrix}:out_color_matrix=bt601:out_range=pc,format=yuvj420p,setsar=1{measure},{BOTH_SIZES}"
        ),
    );
    graph
}

/// Builds the graph of a storyboard's sprite, labelled `v0`, from one of our own renditions.
///
/// Each tile shows the frame at the start of its interval, so the segments in between may be missing.
pub(crate) fn tiles_graph(board: &Storyboard) -> String {
    let Storyboard { tiles, columns, width, height, interval_ms, .. } = *board;
    format!(
        "[0:v]fps=1000/{interval_ms}:round=up:start_time=0,\
         scale={width}:{height}:flags=area:in_color_matrix=bt709:out_color_matrix=bt601:out_range=pc,format=yuvj420p,setsar=1,\
         tile={columns}x{}[v0]",
        tiles.div_ceil(columns)
    )
}

/// Converts high dynamic range and wide colours to BT.709 if the filters are available. Returns the matrix of the
/// result.
fn push_standard_colours(graph: &mut String, video: &VideoStream, tone_mapping: bool) -> &'static str {
    // `scale` and `zscale` use different names.
    let (matrix, zscale_matrix) = match video.colour {
        Colour::Bt601 => ("bt601", "smpte170m"),
        Colour::Bt709 => ("bt709", "bt709"),
        Colour::Bt2020 | Colour::Pq | Colour::Hlg => ("bt2020", "bt2020nc"),
    };
    let transfer = match video.colour {
        Colour::Pq => "smpte2084",
        Colour::Hlg => "arib-std-b67",
        // Input and output share the same transfer function, so the colours change but the brightness does not.
        Colour::Bt601 | Colour::Bt709 | Colour::Bt2020 => "bt709",
    };
    let primaries = match video.gamut {
        _ if transfer != "bt709" => "bt2020",
        Gamut::Bt709 => "bt709",
        Gamut::P3 => "smpte432",
        Gamut::Bt2020 => "bt2020",
    };
    if !tone_mapping || primaries == "bt709" {
        return matrix;
    }
    push(graph, format_args!(",zscale=tin={transfer}:pin={primaries}:min={zscale_matrix}"));
    if transfer == "bt709" {
        // RGB clips colours outside BT.709. In YUV, they would become other colours.
        push(graph, format_args!(":t=bt709:p=bt709:m=gbr:r=pc,format=gbrp,zscale=m=bt709:r=tv,format=yuv420p"));
    } else {
        // ffmpeg 7 would copy the brightness of the source's mastering display to the output.
        push(
            graph,
            format_args!(
                ":t=linear:npl=100,format=gbrpf32le,zscale=p=bt709,\
                 tonemap=tonemap=hable:desat=0,zscale=t=bt709:m=bt709:r=tv,format=yuv420p,sidedata=delete"
            ),
        );
    }
    "bt709"
}

/// Builds the graph of one audio track, labelled `a0`, which ends with the video. `audio` is the graph of an
/// [`AudioFeed`](super::uniform_audio::AudioFeed).
pub(crate) fn audio_graph(plan: &Plan, track: &AudioTrack, audio: &str, sample_rate: u32) -> String {
    let endless = endless_audio(plan, track, audio, sample_rate);
    let VideoStream { frame_rate, frames, .. } = plan.info.video;
    match &plan.cut {
        Some(cut) => cut_audio_graph(&endless, &cut.keep, frame_rate, sample_rate),
        None => format!("{endless},atrim=end={:.6}[a0]", frame_rate.seconds(frames)),
    }
}

/// Continues the graph `audio` with the mending, the format of the plan's renditions, and silence after its end.
pub(crate) fn endless_audio(plan: &Plan, track: &AudioTrack, audio: &str, sample_rate: u32) -> String {
    // ffmpeg's own conversion would add 3 dB.
    let (mix, layout) = if plan.is_mono() { (",pan=mono|c0=0.5*c0+0.5*c1", "mono") } else { ("", "stereo") };
    let mending = track.mending.map_or_default(Mending::filters);
    format!("{audio}{mending}{mix},aformat=sample_fmts=fltp:sample_rates={sample_rate}:channel_layouts={layout},apad")
}

fn push(graph: &mut String, text: std::fmt::Arguments<'_>) {
    graph.write_fmt(text).expect("writing to a string cannot fail");
}

#[cfg(test)]
mod tests {
    use super::*;
    use triton_media_plan::{FrameRate, ladder};

    fn sizes_and_parents(width: u32, height: u32, copied: usize) -> Vec<(u32, Option<u32>)> {
        let rungs = ladder(width, height, FrameRate::ALL[2]).split_off(copied);
        let lines = |rung: &Rung| rung.width.min(rung.height);
        rungs
            .iter()
            .zip(parents(&rungs))
            .map(|(rung, parent)| (lines(rung), parent.map(|at| lines(&rungs[at]))))
            .collect()
    }

    #[test]
    fn rung_is_scaled_from_the_smallest_one_with_enough_lines() {
        let of_1080 = [(1080, None), (720, Some(1080)), (480, Some(720)), (360, Some(720)), (240, Some(360))];
        assert_eq!(sizes_and_parents(1920, 1080, 0), of_1080);
        assert_eq!(sizes_and_parents(1080, 1920, 0), of_1080);
        let copied = [(720, None), (480, Some(720)), (360, Some(720)), (240, Some(360))];
        assert_eq!(sizes_and_parents(1920, 1080, 1), copied);
        assert_eq!(sizes_and_parents(2560, 1440, 0)[..3], [(1440, None), (1080, None), (720, Some(1080))]);
    }

    #[test]
    fn every_chain_ends_in_its_output_and_its_child_rungs() {
        let chain = |from| {
            let mut graph = String::new();
            push_branches(&mut graph, from, &[None, Some(0), Some(1), None]);
            graph
        };
        assert_eq!(chain(None), ",split=2[s0][s3]");
        assert_eq!(chain(Some(0)), ",split=2[v0][s1]");
        assert_eq!(chain(Some(2)), "[v2]");
    }
}
