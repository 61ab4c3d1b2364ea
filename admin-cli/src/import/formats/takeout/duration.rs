//! Reads the length of an MP4 or MOV file from a stream, because files in an archive cannot seek.

use std::io::{self, Read};

/// Real files have a handful of boxes before the header of the movie.
const BOXES_MAX: usize = 100;

pub(super) fn of_mp4_ms(file: &mut dyn Read) -> io::Result<u64> {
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
                return duration_ms.filter(|ms| *ms > 0).ok_or_else(|| io::ErrorKind::InvalidData.into());
            }
            _ => skip(file, size.checked_sub(header_bytes).ok_or(io::ErrorKind::InvalidData)?)?,
        }
    }
    Err(io::ErrorKind::InvalidData.into())
}

fn number(file: &mut dyn Read, len_bytes: u64) -> io::Result<u64> {
    (0..len_bytes).try_fold(0, |number, _| {
        let mut byte = [0];
        file.read_exact(&mut byte)?;
        Ok(number << 8 | u64::from(byte[0]))
    })
}

fn skip(file: &mut dyn Read, len_bytes: u64) -> io::Result<()> {
    io::copy(&mut file.take(len_bytes), &mut io::sink()).map(drop)
}

#[cfg(test)]
mod tests {
    use proptest::{prelude::*, test_runner::RngSeed};

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn length_is_found_after_any_content_and_not_in_a_cut_file(content: Vec<u8>, seconds in 1..100_000_u32, cut in 1..30_usize) {
            let size = (content.len() as u64 + 16).to_be_bytes();
            let times = [0, 0, 0, 600, seconds * 600].map(u32::to_be_bytes).concat();
            let file = [&b"\0\0\0\x01mdat"[..], &size, &content, b"\0\0\0\x24moov\0\0\0\x1cmvhd", &times].concat();
            prop_assert_eq!(of_mp4_ms(&mut &file[..]).unwrap(), u64::from(seconds) * 1000);
            prop_assert!(of_mp4_ms(&mut &file[..file.len() - cut]).is_err());
        }
    }
}
