//! Reads the length of a video from its header, in one pass, because files in an archive cannot seek.

use std::{
    fs::File,
    io::{self, BufReader, Read},
    time::Duration,
};

use super::SourceFile;

/// Real files have a handful of boxes or elements before their length.
const BOXES_MAX: usize = 100;
/// Containers round differently, and some count the delay of the audio encoder.
const SAME_LENGTH_MS_MAX: u64 = 500;
const MATROSKA_SEGMENT: u64 = 0x1853_8067;
const MATROSKA_INFO: u64 = 0x1549_A966;
const MATROSKA_TICK: u64 = 0x002A_D7B1;
const MATROSKA_DURATION: u64 = 0x4489;

impl SourceFile {
    /// `None` unless it is an MP4 or Matroska file that states its length.
    pub(in crate::import) fn duration_ms(&self) -> Option<u64> {
        *self.duration_ms.get_or_init(|| {
            let found = if self.has_extension("mkv mka webm") {
                self.read(of_matroska_ms)
            } else if !self.has_extension("mp4 m4v m4a m4b mov qt 3gp 3g2 f4v") {
                return None;
            } else if self.entry.is_some() {
                self.read(|mut content| of_mp4_ms(&mut content, discard))
            } else {
                File::open(&self.path).and_then(|file| of_mp4_ms(&mut BufReader::new(file), seek))
            };
            found.ok().filter(|ms| *ms > 0)
        })
    }
}

/// Returns true if both lengths are known, and can belong to the same recording.
pub(in crate::import) fn is_same_length(a_ms: Option<u64>, b_ms: Option<u64>) -> bool {
    a_ms.zip(b_ms).is_some_and(|(a_ms, b_ms)| a_ms.abs_diff(b_ms) <= SAME_LENGTH_MS_MAX)
}

pub fn of_mp4_ms<R: Read>(file: &mut R, skip: fn(&mut R, u64) -> io::Result<()>) -> io::Result<u64> {
    for _ in 0..BOXES_MAX {
        let (size, kind) = (number(file, 4)?, number(file, 4)?);
        let (size, header_bytes) = if size == 1 { (number(file, 8)?, 16) } else { (size, 8) };
        match &kind.to_be_bytes()[4..] {
            // The boxes inside of it follow.
            b"moov" => {}
            b"mvhd" => {
                let time_bytes = if number(file, 4)? >> 24 == 1 { 8 } else { 4 };
                skip(file, 2 * time_bytes)?;
                let (per_second, duration) = (number(file, 4)?, number(file, time_bytes)?);
                let duration_ms = duration.saturating_mul(1000).checked_div(per_second);
                return duration_ms.ok_or_else(|| io::ErrorKind::InvalidData.into());
            }
            _ => skip(file, size.checked_sub(header_bytes).ok_or(io::ErrorKind::InvalidData)?)?,
        }
    }
    Err(io::ErrorKind::InvalidData.into())
}

pub fn of_matroska_ms(file: &mut dyn Read) -> io::Result<u64> {
    let mut file = file.take(u64::MAX);
    let (mut tick_ns, mut ticks) = (1_000_000_u32, 0.0_f64);
    let narrow = |number: u64| u32::try_from(number).map_err(io::Error::other);
    for _ in 0..BOXES_MAX {
        let ((id, _), (size, marker)) = (marked_number(&mut file)?, marked_number(&mut file)?);
        match (id, size ^ marker) {
            // The elements inside of these two follow.
            (MATROSKA_SEGMENT, _) => {}
            (MATROSKA_INFO, size) => file.set_limit(size),
            (MATROSKA_TICK, size @ ..=8) => tick_ns = narrow(number(&mut file, size)?)?,
            (MATROSKA_DURATION, 4) => ticks = f64::from(f32::from_bits(narrow(number(&mut file, 4)?)?)),
            (MATROSKA_DURATION, 8) => ticks = f64::from_bits(number(&mut file, 8)?),
            (_, size) => discard(&mut file, size)?,
        }
        if file.limit() == 0 {
            break;
        }
    }
    let duration = Duration::try_from_secs_f64(ticks * f64::from(tick_ns) / 1e9).map_err(io::Error::other)?;
    u64::try_from(duration.as_millis()).map_err(io::Error::other)
}

/// A number whose highest set bit marks its length, and that bit.
fn marked_number(file: &mut dyn Read) -> io::Result<(u64, u64)> {
    let first = number(file, 1)?;
    let rest_bytes = u64::from(7 - first.checked_ilog2().ok_or(io::ErrorKind::InvalidData)?);
    Ok(((first << (8 * rest_bytes)) | number(file, rest_bytes)?, 1 << (7 * (rest_bytes + 1))))
}

fn number(file: &mut dyn Read, len_bytes: u64) -> io::Result<u64> {
    (0..len_bytes).try_fold(0, |number, _| {
        let mut byte = [0];
        file.read_exact(&mut byte)?;
        Ok(number << 8 | u64::from(byte[0]))
    })
}

fn seek(file: &mut BufReader<File>, len_bytes: u64) -> io::Result<()> {
    file.seek_relative(i64::try_from(len_bytes).map_err(io::Error::other)?)
}

pub fn discard<R: Read>(file: &mut R, len_bytes: u64) -> io::Result<()> {
    io::copy(&mut file.by_ref().take(len_bytes), &mut io::sink()).map(drop)
}
