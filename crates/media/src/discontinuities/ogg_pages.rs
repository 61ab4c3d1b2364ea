//! Ogg pages (RFC 3533, section 6), and recordings of internet radio, which have one stream for each song. Pure.

use triton_media_plan::Discontinuity;

use super::DISCONTINUITIES_MAX;

/// Size of a page with all 255 segments, each of 255 bytes.
pub(super) const PAGE_BYTES_MAX: usize = HEADER_BYTES + 255 + 255 * 255;
const HEADER_BYTES: usize = 27;
/// The flag of a stream's first page.
const BEGINS: u8 = 2;
/// The flag of a stream's last page.
const ENDS: u8 = 4;

/// Passes the position and the bytes of each complete page to `visit`. Returns the number of finished bytes.
pub(super) fn for_each_page(bytes: &mut [u8], is_last: bool, mut visit: impl FnMut(usize, &mut [u8])) -> usize {
    const START: &[u8] = b"OggS\0";
    let mut at = 0;
    while let Some(next) = bytes[at..].windows(START.len()).position(|start| start == START) {
        at += next;
        let len = page_len(&bytes[at..]).filter(|len| at + len <= bytes.len());
        let Some(len) = len else { return if is_last { bytes.len() } else { at } };
        visit(at, &mut bytes[at..at + len]);
        at += len;
    }
    if is_last { bytes.len() } else { at.max(bytes.len().saturating_sub(START.len() - 1)) }
}

fn page_len(page: &[u8]) -> Option<usize> {
    let segments = usize::from(*page.get(HEADER_BYTES - 1)?);
    let lengths = page.get(HEADER_BYTES..HEADER_BYTES + segments)?;
    Some(HEADER_BYTES + segments + lengths.iter().map(|len| usize::from(*len)).sum::<usize>())
}

/// The time at the end of a page in ticks, unless no packet ends on it.
fn end_ticks(page: &[u8]) -> Option<u64> {
    let ticks = page[6..14].iter().rfold(0_u64, |ticks, byte| (ticks << 8) | u64::from(*byte));
    (ticks != u64::MAX).then_some(ticks)
}

/// Changes a page so that all pages of a file belong to one stream. `is_first` marks the first page of the file.
pub(super) fn make_continuous(page: &mut [u8], is_first: bool, shift: u64) {
    page[5] &= if is_first { !ENDS } else { !(BEGINS | ENDS) };
    if let Some(ticks) = end_ticks(page) {
        page[6..14].copy_from_slice(&ticks.wrapping_add(shift).to_le_bytes());
    }
    // The number of the stream, and the checksum.
    page[14..18].fill(0);
    page[22..26].fill(0);
    let sum = checksum(page);
    page[22..26].copy_from_slice(&sum.to_le_bytes());
}

fn checksum(page: &[u8]) -> u32 {
    page.iter().fold(0_u32, |sum, byte| {
        let sum = sum ^ (u32::from(*byte) << 24);
        (0..8).fold(sum, |sum, _| (sum << 1) ^ if sum >> 31 == 1 { 0x04C1_1DB7 } else { 0 })
    })
}

/// Finds the discontinuities of a file whose streams follow each other, and never run at the same time.
#[derive(Debug, Default)]
pub(super) struct SongFinder {
    pub(super) discontinuities: Vec<Discontinuity>,
    /// True if the rest of the file does not matter.
    pub(super) is_done: bool,
    /// The codec and the sampling rate of the first song.
    format: Option<Vec<u8>>,
    follows_first_page: bool,
    end_ticks: u64,
}

impl SongFinder {
    /// Takes the next page, which is at `offset` in the source.
    pub(super) fn push(&mut self, offset: u64, page: &[u8]) {
        let begins = page[5] & BEGINS != 0;
        if begins && !self.is_done {
            let format = format(page);
            match &self.format {
                None => self.format = Some(format),
                Some(first)
                    if *first == format
                        && !self.follows_first_page
                        && self.discontinuities.len() < DISCONTINUITIES_MAX =>
                {
                    // Some recorders repeat the headers before any audio. No song has ended there.
                    if self.end_ticks > 0 {
                        self.discontinuities.push(Discontinuity { offset, shift: self.end_ticks });
                    }
                }
                // Several streams at a time, and songs with different clocks, cannot become one stream.
                Some(_) => {
                    self.discontinuities.clear();
                    self.is_done = true;
                }
            }
        }
        self.follows_first_page = begins;
        if let Some(ticks) = end_ticks(page) {
            self.end_ticks = ticks.wrapping_add(self.discontinuities.last().map_or(0, |place| place.shift));
        }
    }
}

/// The codec and the sampling rate from the first page of a stream. The rate of Opus is always the same.
fn format(page: &[u8]) -> Vec<u8> {
    let header = page.get(HEADER_BYTES + usize::from(page[HEADER_BYTES - 1])..).unwrap_or_default();
    let rate = match header {
        [1, b'v', b'o', b'r', ..] => 12..16,
        [0x7F, b'F', b'L', b'A', ..] => 27..30,
        _ => 0..0,
    };
    [header.get(..5), header.get(rate)].into_iter().flatten().flatten().copied().collect()
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// A page with one packet.
    pub(in crate::discontinuities) fn page(flags: u8, ticks: u64, packet: &[u8]) -> Vec<u8> {
        let mut page = [&b"OggS\0"[..], &[flags], &ticks.to_le_bytes(), &[0; 12]].concat();
        page.extend([1, u8::try_from(packet.len()).unwrap()]);
        page.extend(packet);
        make_continuous(&mut page, flags & BEGINS != 0, 0);
        page
    }

    fn discontinuities(pages: &[Vec<u8>]) -> Vec<Discontinuity> {
        let (mut finder, mut file) = (SongFinder::default(), pages.concat());
        assert_eq!(for_each_page(&mut file, true, |at, page| finder.push(at as u64, page)), file.len());
        finder.discontinuities
    }

    #[test]
    fn checksum_is_that_of_ogg() {
        // The first page of a file that ffmpeg wrote.
        let mut page = *b"OggS\0\x02\0\0\0\0\0\0\0\0\x8B\x27\xAA\x30\0\0\0\0\xF3\xCE\x9A\x47\x01\x13\
                          OpusHead\x01\x01\x38\x01\x80\xBB\0\0\0\0\0";
        page[22..26].fill(0);
        assert_eq!(checksum(&page).to_le_bytes(), [0xF3, 0xCE, 0x9A, 0x47]);
    }

    #[test]
    fn each_song_begins_when_the_previous_one_ends() {
        let [first, sound] = [page(BEGINS, 0, b"OpusHead"), page(0, 900, b"sound")];
        let no_end = page(0, u64::MAX, b"sound");
        let song = [first.clone(), no_end, sound.clone()].concat();
        let length = song.len() as u64;
        let expected = [(length, 900), (2 * length, 1800)].map(|(offset, shift)| Discontinuity { offset, shift });
        assert_eq!(discontinuities(&[song.clone(), song.clone(), song]), expected);
        let two_streams = [first.clone(), first.clone(), sound.clone(), first.clone()];
        assert!(discontinuities(&two_streams).is_empty());
        let other = page(BEGINS, 0, b"\x01vorbis");
        assert!(discontinuities(&[first.clone(), sound.clone(), first, sound, other]).is_empty());
    }
}
