//! Detects MP4 files that were cut off, from the lengths of their top-level boxes (ISO/IEC 14496-12, section 4.2). If
//! the last box is too long, the index shows if a frame is missing.
//!
//! If the index comes first, ffmpeg plays a file without its last frames and reports no error, so the video would
//! silently end too early. Fragmented recordings are accepted: their format allows for a crash or an empty battery,
//! and they play up to that point.

use std::time::Duration;

use crate::{
    Pipeline,
    error::{PipelineError, SourceFault},
    probe::source::Source,
};
use triton_media_plan::Demuxer;

const OPERATION: &str = "check the end of the file";
/// The maximum number of box headers read before the first fragment.
const BOXES_MAX: usize = 64;
/// Some writers state a last `mdat` box that is slightly too long, and players accept that.
const EXCESS_BYTES_MAX: u64 = 1024;
/// Size of a box header with a 64-bit length.
const HEADER_BYTES: u64 = 16;

/// The conclusion from one box header.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NextBox {
    /// The next box begins here.
    At(u64),
    /// The file is complete, or its end cannot be checked.
    End,
    /// The box has a part of the video, and should end at this offset beyond the end of the file.
    Truncated(u64),
}

/// Reads the box header `head` at offset `at` in a file of `file_bytes`.
pub(crate) fn next_box(at: u64, head: &[u8], file_bytes: u64) -> NextBox {
    let number = |range: std::ops::Range<usize>| {
        head.get(range).map(|bytes| bytes.iter().fold(0_u64, |number, byte| number << 8 | u64::from(*byte)))
    };
    let len_bytes = match number(0..4) {
        // Length 0 means "to the end of the file".
        Some(0) => return NextBox::End,
        Some(1) => number(8..16),
        short => short,
    };
    // Players need no other box. Cameras and recovery tools add their own data at the end, also without a box.
    let is_needed = matches!(head.get(4..8), Some(b"mdat" | b"moov"));
    match len_bytes.map(|len_bytes| (len_bytes, at.saturating_add(len_bytes))) {
        Some(_) if head.get(4..8) == Some(b"moof") => NextBox::End,
        Some((_, end)) if is_needed && end > file_bytes.saturating_add(EXCESS_BYTES_MAX) => NextBox::Truncated(end),
        Some((_, end)) if end >= file_bytes => NextBox::End,
        Some((len_bytes, end)) if len_bytes >= 8 => NextBox::At(end),
        // Players ignore garbage after the last box.
        _ => NextBox::End,
    }
}

impl Pipeline {
    /// Refuses an MP4 that was cut off.
    ///
    /// # Errors
    /// [`SourceFault::Damaged`] if the file ends before its last box does, and a part of the video may be missing.
    pub(crate) async fn check_complete(&self, source: &Source, demuxer: Demuxer) -> Result<(), PipelineError> {
        if demuxer != Demuxer::Mov {
            return Ok(());
        }
        let mut at = 0;
        for _ in 0..BOXES_MAX {
            let Some((head, file_bytes)) = self.box_header(source, at).await? else { return Ok(()) };
            match next_box(at, &head, file_bytes) {
                NextBox::At(start) => at = start,
                NextBox::End => return Ok(()),
                NextBox::Truncated(end) => {
                    if self.has_all_samples(source).await? {
                        return Ok(());
                    }
                    let detail =
                        format!("it has {file_bytes} bytes and should have at least {end}. Upload the whole file");
                    return Err(SourceFault::Damaged { container: demuxer, detail }.into());
                }
            }
        }
        Ok(())
    }

    /// The first bytes of the box at `at` and the length of the file; `None` if the file ends before `at`.
    pub(crate) async fn box_header(&self, source: &Source, at: u64) -> Result<Option<(Vec<u8>, u64)>, PipelineError> {
        let failed = |error: reqwest::Error| PipelineError::transient(OPERATION, error.without_url());
        let range = format!("bytes={at}-{}", at + HEADER_BYTES - 1);
        let request = self.http.get(source.url().clone()).header(http::header::RANGE, range);
        let response = request.timeout(Duration::from_secs(60)).send().await.map_err(failed)?;
        if response.status() != http::StatusCode::PARTIAL_CONTENT {
            return Ok(None);
        }
        let Some(total) = total_bytes(&response) else { return Ok(None) };
        Ok(Some((response.bytes().await.map_err(failed)?.to_vec(), total)))
    }
}

/// The length of the whole file, if the answer to a request for a range states it.
pub(crate) fn total_bytes(response: &reqwest::Response) -> Option<u64> {
    let range = response.headers().get(http::header::CONTENT_RANGE)?.to_str().ok()?;
    range.rsplit('/').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn box_header_gives_the_next_box_or_shows_truncation() {
        let short = [0, 0, 0, 24, b'f', b't', b'y', b'p', 0, 0, 0, 0, 0, 0, 0, 0];
        assert_eq!(next_box(0, &short, 100), NextBox::At(24));
        assert_eq!(next_box(76, &short, 100), NextBox::End);
        assert_eq!(next_box(77, &short, 100), NextBox::End, "its length is one byte too long");
        let last = |kind: &[u8; 4]| next_box(2000, &[&b"\0\0\0\x18"[..], kind, &[0; 8]].concat(), 999);
        assert_eq!((last(b"mdat"), last(b"free")), (NextBox::Truncated(2024), NextBox::End));
        let long = [0, 0, 0, 1, b'm', b'd', b'a', b't', 0, 0, 0, 1, 0, 0, 0, 0];
        assert_eq!(next_box(10, &long, 1 << 33), NextBox::At((1 << 32) + 10));
        assert_eq!(next_box(10, &long, 1 << 31), NextBox::Truncated((1 << 32) + 10));
        assert_eq!(next_box(50, b"\0\0\xFF\xFFmoof\0\0\0\0\0\0\0\0", 100), NextBox::End, "an interrupted recording");
        assert_eq!(next_box(0, &[0; 16], 100), NextBox::End);
        assert_eq!(next_box(90, &[0, 0, 0, 2, 0, 0, 0, 0, 0, 0], 100), NextBox::End);
        assert_eq!(next_box(98, &[0, 0], 100), NextBox::End);
    }
}
