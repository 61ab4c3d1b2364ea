//! Creates clips with the real ffmpeg, and uses it to check playable media.

use std::{
    io::{Read as _, Write as _},
    path::{Path, PathBuf},
    process::Command,
    time::SystemTime,
};

/// Creates an H.264 and AAC clip with a test picture and a tone. In short test clips, it ends after two seconds.
///
/// # Panics
///
/// If ffmpeg fails.
pub fn clip(dir: &Path, name: &str, seconds: u32, size: &str) -> PathBuf {
    encoded_clip(dir, name, seconds, size, "-preset ultrafast")
}

/// Creates a clip like cameras and recorders do: with a keyframe every two seconds and a moderate bit rate.
///
/// # Panics
///
/// If ffmpeg fails.
pub fn recorded_clip(dir: &Path, name: &str, seconds: u32, size: &str) -> PathBuf {
    encoded_clip(dir, name, seconds, size, "-preset veryfast -g 60 -maxrate 4M -bufsize 8M")
}

/// Creates a clip of one second that is `padding_bytes` longer than necessary, so that a large original costs little
/// encoding. The padding depends on `name`.
///
/// # Panics
///
/// If ffmpeg fails.
pub fn padded_clip(dir: &Path, name: &str, padding_bytes: u32) -> PathBuf {
    let path = clip(dir, name, 1, "160x90");
    let mut file = std::fs::File::options().append(true).open(&path).unwrap();
    file.write_all(&[(padding_bytes + 8).to_be_bytes(), *b"free"].concat()).unwrap();
    let padding = blake3::Hasher::new().update(name.as_bytes()).finalize_xof();
    std::io::copy(&mut padding.take(padding_bytes.into()), &mut file).unwrap();
    path
}

fn encoded_clip(dir: &Path, name: &str, seconds: u32, size: &str, options: &str) -> PathBuf {
    let picture = format!("testsrc2=size={size}:rate=30:duration={seconds}");
    // The AAC encoder needs more time for a tone than x264 for a small picture, so most clips end in silence.
    // Benchmarks and the clips of five minutes or more are about this time.
    let is_benchmark = std::env::current_exe().unwrap().ends_with("triton-bench");
    let tone_seconds = if !is_benchmark && seconds < 300 { seconds.min(2) } else { seconds };
    let tone = format!("sine=frequency=440:duration={tone_seconds},apad=whole_dur={seconds}");
    let mut arguments = vec!["-f", "lavfi", "-i", &picture, "-f", "lavfi", "-i", &tone];
    arguments.extend("-c:v libx264 -pix_fmt yuv420p -c:a aac -shortest".split(' '));
    arguments.extend(options.split_whitespace());
    let file = dir.join(name);
    generate(&file, &arguments);
    file
}

/// Lets ffmpeg write one file. Unless the arguments name another file in its directory, the result stays beside the
/// programs, and later calls with the same arguments and extension copy it.
///
/// # Panics
///
/// If ffmpeg fails.
pub fn generate(file: &Path, arguments: &[&str]) {
    let dir = file.parent().unwrap().to_str().unwrap();
    if arguments.iter().any(|argument| argument.contains(dir)) {
        return encode(file, arguments);
    }
    let origin = format!("{:?} {arguments:?}", ffmpeg_changed_at());
    let cache = crate::programs_dir().join("clips");
    let name = Path::new(blake3::hash(origin.as_bytes()).to_hex().as_str())
        .with_extension(file.extension().unwrap_or_default());
    let cached = cache.join(&name);
    if !cached.exists() {
        // Other tests may look for it meanwhile, so it gets its name when it is complete.
        std::fs::create_dir_all(&cache).unwrap();
        let drafts = tempfile::tempdir_in(cache).unwrap();
        let draft = drafts.path().join(name);
        encode(&draft, arguments);
        std::fs::rename(draft, &cached).unwrap();
    }
    std::fs::copy(cached, file).unwrap();
}

fn encode(file: &Path, arguments: &[&str]) {
    let mut command = Command::new("ffmpeg");
    let output = command.args(["-v", "error", "-nostdin", "-y"]).args(arguments).arg(file).output().unwrap();
    assert!(output.status.success(), "ffmpeg {arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
}

/// Decodes everything at a URL, and returns ffmpeg's warnings and errors.
///
/// # Panics
///
/// If ffmpeg cannot be run.
pub fn complaints(url: &str) -> String {
    let decoded = ffmpeg().args(["-i", url, "-f", "null", "-"]).output().unwrap();
    let mut text = String::from_utf8_lossy(&decoded.stderr).into_owned();
    if !decoded.status.success() {
        text.push_str("\nffmpeg failed");
    }
    text
}

/// Finds `ffmpeg` or `ffprobe` in the directories of `PATH`.
///
/// # Panics
///
/// If it is not installed.
pub fn installed(tool: &str) -> PathBuf {
    let path = std::env::var_os("PATH").unwrap();
    let found = std::env::split_paths(&path).map(|dir| dir.join(tool)).find(|program| program.is_file());
    found.unwrap_or_else(|| panic!("{tool} is not installed"))
}

/// Tells versions of ffmpeg apart. Running it for each clip would take a tenth of a second.
fn ffmpeg_changed_at() -> SystemTime {
    installed("ffmpeg").metadata().unwrap().modified().unwrap()
}

fn ffmpeg() -> Command {
    let mut command = Command::new("ffmpeg");
    command.args(["-hide_banner", "-nostdin", "-v", "warning"]);
    command
}
