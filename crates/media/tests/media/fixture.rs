//! Makes test videos whose frames show their own numbers, and reads these numbers from other videos.

use std::path::Path;
use std::process::Command;

/// Bits of a frame number. They are drawn as black and white columns above their own negative.
const BITS: usize = 16;

/// Runs a program to its end, and returns its standard output and standard error.
pub(crate) fn run(program: &str, arguments: &[&str]) -> (Vec<u8>, String) {
    let output = Command::new(program).args(arguments).output().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(output.status.success(), "{program} {arguments:?}: {stderr}");
    (output.stdout, stderr)
}

pub(crate) fn words(text: &str) -> Vec<&str> {
    text.split_whitespace().collect()
}

/// The input options of a video of numbered frames.
pub(crate) fn numbered(rate: &str, frames: u32, size: &str) -> Vec<String> {
    let code = "geq=lum='if(eq(mod(floor(N/pow(2,X))+Y,2),1),235,16)':cb=128:cr=128";
    let graph = format!(
        "color=s={BITS}x2:r={rate},format=yuv420p,{code},scale={size}:flags=neighbor,setsar=1,trim=end_frame={frames}"
    );
    ["-f", "lavfi", "-i", &graph].map(str::to_owned).to_vec()
}

/// The input options of audio that has a tone of 20 ms at every full second and is silent otherwise.
pub(crate) fn clicks(seconds: f64) -> Vec<String> {
    // Computing one second and repeating it is much faster than computing minutes.
    let second = "aevalsrc='if(lt(t,0.02),0.8*sin(2*PI*1000*t),0)':s=48000:d=1,aloop=loop=-1:size=48000";
    let graph = format!("{second},atrim=duration={seconds}");
    ["-f", "lavfi", "-i", &graph].map(str::to_owned).to_vec()
}

/// Encodes `inputs` to the file `path` with the given output options.
pub(crate) fn make(path: &Path, inputs: &[String], options: &str) {
    let arguments: Vec<&str> = inputs.iter().map(String::as_str).chain(words(options)).collect();
    triton_testkit::clips::generate(path, &arguments);
}

/// Rotates an MP4 file as phones do: only the matrix in the track's header changes. ffmpeg 7 has no output option that
/// writes it, and ffmpeg 5 has no input option.
pub(crate) fn rotate(path: &Path, degrees: u32) {
    let (cos, sin): (i32, i32) = match degrees {
        90 => (0, 1),
        180 => (-1, 0),
        270 => (0, -1),
        _ => panic!("{degrees} degrees"),
    };
    let mut file = std::fs::read(path).unwrap();
    let header = file.windows(4).position(|name| name == b"tkhd").unwrap();
    // The four values are fixed-point numbers with 16 fractional bits. Offsets are from ISO/IEC 14496-12, 8.3.2.
    for (offset, value) in [(44, cos), (48, -sin), (56, sin), (60, cos)] {
        file[header + offset..header + offset + 4].copy_from_slice(&(value << 16).to_be_bytes());
    }
    std::fs::write(path, file).unwrap();
}

/// The input options of a file.
pub(crate) fn input(path: &Path) -> Vec<String> {
    ["-i", path.to_str().unwrap()].map(str::to_owned).to_vec()
}

/// The numbers that the frames of a video show, in order.
pub(crate) fn frame_numbers(video: &str) -> Vec<u32> {
    frame_numbers_through(video, "null")
}

/// Like [`frame_numbers`], but applies a filter first, for example to rotate the video.
pub(crate) fn frame_numbers_through(video: &str, filter: &str) -> Vec<u32> {
    let graph = format!("{filter},scale={BITS}:2:flags=area,format=gray");
    let arguments = [
        "-v",
        "error",
        "-nostdin",
        "-i",
        video,
        "-map",
        "0:v:0",
        "-vf",
        &graph,
        "-fps_mode",
        "passthrough",
        "-f",
        "rawvideo",
        "-",
    ];
    let (frames, stderr) = run("ffmpeg", &arguments);
    assert_eq!(stderr, "", "{video}");
    frames.as_chunks::<{ BITS * 2 }>().0.iter().map(|frame| number(frame)).collect()
}

fn number(frame: &[u8]) -> u32 {
    let (code, negative) = frame.split_at(BITS);
    let bits = code.iter().zip(negative).enumerate().map(|(bit, (&plain, &inverse))| {
        assert!(plain.abs_diff(inverse) > 90, "bit {bit} cannot be read: {frame:?}");
        u32::from(plain > inverse) << bit
    });
    bits.sum()
}

/// The start times of the clicks in an audio file, in seconds.
pub(crate) fn click_times(audio: &str) -> Vec<f64> {
    const RATE: f64 = 48_000.0;
    let filter = "aresample=48000:first_pts=0,aformat=sample_fmts=flt:channel_layouts=mono";
    let arguments =
        ["-v", "error", "-nostdin", "-copyts", "-i", audio, "-map", "0:a:0", "-af", filter, "-f", "f32le", "-"];
    let (bytes, stderr) = run("ffmpeg", &arguments);
    assert_eq!(stderr, "", "{audio}");
    let samples = bytes.as_chunks().0.iter().map(|sample| f32::from_le_bytes(*sample));
    let (mut clicks, mut quiet_until) = (Vec::new(), 0);
    for (index, sample) in samples.enumerate() {
        if index >= quiet_until && sample.abs() > 0.2 {
            clicks.push(index as f64 / RATE);
            quiet_until = index + 24_000;
        }
    }
    clicks
}
