//! Detects the container of a file from its first bytes, without ffmpeg.
//!
//! ffmpeg guesses among 300 formats, and some of them (playlists, scripts) read other files. So this module chooses
//! the demuxer, and `-f` forces it. Files of any other format are refused before ffmpeg sees a byte.

use super::{
    audio_frames::find_audio_frames,
    unsupported_file::{UNKNOWN_KIND, refusal_reason},
};
use triton_media_plan::Demuxer;

use crate::error::SourceFault;

/// Number of bytes from the start of a file that [`sniff`] needs.
pub const SNIFF_BYTES: usize = 64 * 1024;

/// Returns the demuxer for a file that begins with `head` (up to [`SNIFF_BYTES`]), or a fault that names the kind of
/// file.
pub fn sniff(head: &[u8]) -> Result<Demuxer, SourceFault> {
    if head.is_empty() {
        return Err(SourceFault::Empty);
    }
    if let Some(demuxer) = container(head) {
        return Ok(demuxer);
    }
    match refusal_reason(head) {
        UNKNOWN_KIND if has_pack_header(head) => Ok(Demuxer::MpegPs),
        UNKNOWN_KIND => find_audio_frames(head).ok_or(SourceFault::NotAVideo(UNKNOWN_KIND)),
        reason => Err(SourceFault::NotAVideo(reason)),
    }
}

fn container(head: &[u8]) -> Option<Demuxer> {
    let at = |offset: usize, magic: &[u8]| head.get(offset..).is_some_and(|rest| rest.starts_with(magic));
    if is_iso_media(head) {
        return Some(Demuxer::Mov);
    }
    if at(0, &[0x1A, 0x45, 0xDF, 0xA3]) {
        return Some(Demuxer::Matroska);
    }
    if at(0, b"RIFF") && (at(8, b"AVI ") || at(8, b"AVIX")) {
        return Some(Demuxer::Avi);
    }
    if at(0, b"FLV\x01") {
        return Some(Demuxer::Flv);
    }
    if at(0, b"OggS") {
        return Some(Demuxer::Ogg);
    }
    if at(0, &[0x30, 0x26, 0xB2, 0x75, 0x8E, 0x66, 0xCF, 0x11]) {
        return Some(Demuxer::Asf);
    }
    if at(0, &[0, 0, 1, 0xBA]) {
        return Some(Demuxer::MpegPs);
    }
    if at(0, b"GIF87a") || at(0, b"GIF89a") {
        return Some(Demuxer::Gif);
    }
    if is_animated_png(head) {
        return Some(Demuxer::Apng);
    }
    // The label of a header partition (SMPTE ST 377-1, section 7.1).
    if at(0, &[0x06, 0x0E, 0x2B, 0x34, 0x02, 0x05, 0x01, 0x01, 0x0D, 0x01, 0x02, 0x01, 0x01, 0x02]) {
        return Some(Demuxer::Mxf);
    }
    // The first two blocks of a frame (IEC 61834-2): a header and a subcode.
    if at(0, &[0x1F, 0x07, 0x00]) && at(80, &[0x3F, 0x07, 0x00]) {
        return Some(Demuxer::Dv);
    }
    if is_transport_stream(head) {
        return Some(Demuxer::MpegTs);
    }
    audio_container(head)
}

/// The demuxer of an audio-only file.
pub(super) fn audio_container(head: &[u8]) -> Option<Demuxer> {
    let tags_len = id3_tags_len(head);
    let untagged = head.get(tags_len..).unwrap_or_default();
    match untagged {
        // The type of the first block is not a letter, so text cannot match.
        [b'f', b'L', b'a', b'C', 0 | 0x80, ..] => Some(Demuxer::Flac),
        // RF64 and BW64 are WAV files that may exceed 4 GB.
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'A', b'V', b'E', ..]
        | [b'R', b'F', b'6', b'4', _, _, _, _, b'W', b'A', b'V', b'E', ..]
        | [b'B', b'W', b'6', b'4', _, _, _, _, b'W', b'A', b'V', b'E', ..] => Some(Demuxer::Wav),
        // The length and the version are not letters either.
        [b'F', b'O', b'R', b'M', 0..0x20, _, _, _, b'A', b'I', b'F', b'F' | b'C', ..] => Some(Demuxer::Aiff),
        [b'c', b'a', b'f', b'f', 0, 1, ..] => Some(Demuxer::Caf),
        [b'#', b'!', b'A', b'M', b'R', b'\n', ..] | [b'#', b'!', b'A', b'M', b'R', b'-', b'W', b'B', b'\n', ..] => {
            Some(Demuxer::Amr)
        }
        // A frame header with layer II or III, and without reserved values for the bit rate and the sampling rate. Text
        // in UTF-16 can begin like layer I.
        [0xFF, layer, rates, ..]
            if matches!(layer & 0xE6, 0xE2 | 0xE4) && rates & 0xF0 != 0xF0 && rates & 0x0C != 0x0C =>
        {
            Some(Demuxer::Mp3)
        }
        [0xFF, layer, ..] if layer & 0xF6 == 0xF0 => Some(Demuxer::Aac),
        // Most files with a tag are MP3. Their first frame may come later, even after the end of `head`.
        _ => (tags_len > 0).then_some(Demuxer::Mp3),
    }
}

/// Returns the length of the `ID3v2` tags, which any audio file may begin with and which ffmpeg skips. They may
/// continue after `head`. Layout: <https://id3.org/id3v2.4.0-structure>.
pub(super) fn id3_tags_len(head: &[u8]) -> usize {
    let mut end = 0;
    // The version of the tag is not a letter, so text cannot match.
    while let Some([b'I', b'D', b'3', 2..=4, header @ ..]) = head.get(end..) {
        end += match header {
            [_, flags, len @ ..] if len.len() >= 4 => {
                let len_bytes = len[..4].iter().fold(0, |bits, byte| bits << 7 | usize::from(byte & 0x7F));
                let footer_bytes = if flags & 0x10 == 0 { 0 } else { 10 };
                10 + len_bytes + footer_bytes
            }
            _ => head.len(),
        };
    }
    end
}

/// Returns true if the file starts with a box of the ISO base media format or of `QuickTime`.
fn is_iso_media(head: &[u8]) -> bool {
    let Some((size, kind)) = head.first_chunk::<8>().map(|header| header.split_at(4)) else { return false };
    let size = u32::from_be_bytes([size[0], size[1], size[2], size[3]]);
    let is_plausible = size == 1 || size >= 8 || (size == 0 && kind == b"mdat");
    // Still images (HEIC, AVIF) use the same boxes with their own brands.
    let is_still = kind == b"ftyp"
        && head
            .get(8..12)
            .is_some_and(|brand| [b"heic", b"heix", b"mif1", b"avif"].contains(&brand.try_into().unwrap_or(b"    ")));
    is_plausible
        && !is_still
        && [b"ftyp", b"moov", b"mdat", b"free", b"skip", b"wide", b"pnot", b"styp"].iter().any(|known| kind == *known)
}

/// Returns true for a PNG with several frames. A chunk before the pixels states their number
/// (<https://www.w3.org/TR/png-3/#acTL-chunk>).
fn is_animated_png(head: &[u8]) -> bool {
    let number = |bytes: &[u8]| bytes.first_chunk().map_or(0, |number| u32::from_be_bytes(*number));
    let mut chunks = head.strip_prefix(b"\x89PNG\r\n\x1a\n").unwrap_or_default();
    while let Some((header, content)) = chunks.split_at_checked(8) {
        match header.get(4..) {
            Some(b"acTL") => return number(content) > 1,
            Some(b"IDAT") => return false,
            // A checksum of four bytes follows the content.
            _ => chunks = content.get((number(header) as usize).saturating_add(4)..).unwrap_or_default(),
        }
    }
    false
}

/// Returns true if sync bytes repeat every 188 bytes (or 192, with the timestamps of Blu-ray), from any offset in the
/// first packet.
fn is_transport_stream(head: &[u8]) -> bool {
    const SYNC_BYTES_MIN: usize = 5;
    [188_usize, 192].into_iter().any(|packet| {
        (0..packet).any(|start| {
            let packets = head.len().saturating_sub(start).div_ceil(packet);
            let wanted = packets.min(SYNC_BYTES_MIN);
            wanted >= 3 && (0..wanted).all(|index| head.get(start + index * packet) == Some(&0x47))
        })
    })
}

/// Returns true if an MPEG program stream was cut within a pack, so that a pack header comes later (ISO/IEC 13818-1,
/// section 2.5.3.3, and 11172-1, section 2.4.3.2). Another start code follows it.
fn has_pack_header(head: &[u8]) -> bool {
    head.windows(14).enumerate().any(|(at, header)| {
        let header_bytes = match header {
            [0, 0, 1, 0xBA, 0x40..=0x7F, .., stuffing] => 14 + usize::from(stuffing & 7),
            [0, 0, 1, 0xBA, 0x20..=0x2F, ..] => 12,
            _ => return false,
        };
        head.get(at + header_bytes..).is_some_and(|next| next.starts_with(&[0, 0, 1]))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn reason(head: &[u8]) -> String {
        sniff(head).unwrap_err().to_string()
    }

    #[test]
    fn known_containers_get_their_demuxer() {
        assert_eq!(sniff(b"\0\0\0\x20ftypisom"), Ok(Demuxer::Mov));
        assert_eq!(sniff(b"\0\0\0\0mdat"), Ok(Demuxer::Mov));
        assert_eq!(sniff(&[0x1A, 0x45, 0xDF, 0xA3, 0x01]), Ok(Demuxer::Matroska));
        assert_eq!(sniff(b"RIFF\0\0\0\0AVI LIST"), Ok(Demuxer::Avi));
        let mut packets = vec![0_u8; 188 * 5];
        packets.iter_mut().step_by(188).for_each(|byte| *byte = 0x47);
        assert_eq!(sniff(&packets), Ok(Demuxer::MpegTs));
        assert_eq!(sniff(&packets[100..]), Ok(Demuxer::MpegTs));
        assert_eq!(sniff(b"cut\0\0\x01\xBA!\0\x01\0\x01\xA1\xA1\xAD\0\0\x01\xBB"), Ok(Demuxer::MpegPs));
        assert_eq!(sniff(b"cut\0\0\x01\xBAD\0\x04\0\x04\x01CC[\xF9\xFF\0\0\x01\xE0"), Ok(Demuxer::MpegPs));
        assert_eq!(sniff(b"ID3\x04\0\0"), Ok(Demuxer::Mp3));
        assert_eq!(sniff(b"ID3\x04\0\0\0\0\0\x01xfLaC\0\0\0\x22"), Ok(Demuxer::Flac));
        assert_eq!(sniff(b"ID3\x04\0\0\0\0\x7f\x7ffLaC\0\0\0\x22"), Ok(Demuxer::Mp3));
        assert_eq!(sniff(&[0xFF, 0xFB, 0x90, 0x64]), Ok(Demuxer::Mp3));
        assert_eq!(sniff(&[0xFF, 0xFD, 0xE4, 0xC4]), Ok(Demuxer::Mp3), "layer II");
        assert_eq!(sniff(&[0xFF, 0xF1, 0x50, 0x80]), Ok(Demuxer::Aac));
        assert_eq!(sniff(b"RIFF\0\0\0\0WAVEfmt"), Ok(Demuxer::Wav));
        assert_eq!(sniff(b"RF64\xFF\xFF\xFF\xFFWAVEds64"), Ok(Demuxer::Wav));
        assert_eq!(sniff(b"fLaC\0\0\0\x22"), Ok(Demuxer::Flac));
        assert_eq!(sniff(b"GIF89a\x10\0"), Ok(Demuxer::Gif));
        let png = |frames| [&b"\x89PNG\r\n\x1a\n\0\0\0\x04IHDRsizesum!\0\0\0\x08acTL\0\0\0"[..], &[frames]].concat();
        assert_eq!(sniff(&png(2)), Ok(Demuxer::Apng));
        assert!(sniff(&png(1)).is_err(), "a single picture");
        assert_eq!(sniff(b"FORM\0\x01\0\0AIFCFVER"), Ok(Demuxer::Aiff));
        assert_eq!(sniff(b"caff\0\x01\0\0desc"), Ok(Demuxer::Caf));
        assert_eq!(sniff(b"#!AMR-WB\n\x24"), Ok(Demuxer::Amr));
    }

    #[test]
    fn refusals_name_the_kind_of_file() {
        assert!(reason(b"#EXTM3U\n#EXTINF:1,\nfile:///etc/passwd").contains("HLS playlist"));
        assert!(reason(b"\xEF\xBB\xBF\n #EXTM3U").contains("HLS playlist"));
        assert!(reason(b"ffconcat version 1.0\nfile /etc/passwd").contains("ffconcat"));
        assert!(reason(b"<?xml version='1.0'?><MPD>").contains("DASH"));
        assert!(reason(b"<svg onload=x>").contains("SVG"));
        assert!(reason("Grüße\n".as_bytes()).contains("text file"));
        assert!(reason(b"RIFF\0\0\0\0ACON").contains("neither video nor sound"));
        assert!(reason(b"\xFF\xFE<\0!\0").contains("not a video"), "text in UTF-16");
        assert!(reason(b"\xFF\xFEa\0b\0").contains("not a video"), "it begins like MPEG audio, layer I");
        assert!(reason(&[0; 100]).contains("zero bytes"));
        assert!(reason(b"RIFF\0\0\0\0WEBPVP8X\x0a\0\0\0\x02\0").contains("as a GIF or an MP4"));
        assert!(reason(b"RIFF\0\0\0\0WEBPVP8X\x0a\0\0\0\x10\0").contains("a WebP picture, not"));
        assert_eq!(sniff(b""), Err(SourceFault::Empty));
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_never_panic(head in proptest::collection::vec(any::<u8>(), 0..2000)) {
            let _decision = sniff(&head);
        }

        #[test]
        fn text_is_never_a_video(text in "[ -~\n]{1,400}") {
            // Text can pass for a container only if it begins with a box type or one of these names.
            let is_name = ["OggS", "GIF8", "#!AMR"].iter().any(|name| text.starts_with(name));
            prop_assume!(!is_name && !is_iso_media(text.as_bytes()) && !is_transport_stream(text.as_bytes()));
            prop_assert!(sniff(text.as_bytes()).is_err());
        }
    }
}
