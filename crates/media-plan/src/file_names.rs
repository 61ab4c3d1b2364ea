//! The names of the stored files of a generation.

/// The beginning of the download of a cut video.
pub const DOWNLOAD_HEAD_FILE: &str = "download-head";
/// The list of the parts of segments that follow it, as JSON.
pub const DOWNLOAD_PARTS_FILE: &str = "download-parts.json";
/// The file name of every rendition's init segment.
pub const INIT_FILE: &str = "init.mp4";

/// The file name of media segment `number`. Numbers start at 1 and continue over the whole rendition.
/// Segment 7 is `seg-00007.m4s`.
pub fn segment_file(number: u32) -> String {
    format!("seg-{number:05}.m4s")
}

/// The number of the media segment with this file name.
pub fn segment_number(file: &str) -> Option<u32> {
    let number = file.strip_prefix("seg-")?.strip_suffix(".m4s")?.parse().ok()?;
    (number > 0 && segment_file(number) == file).then_some(number)
}
