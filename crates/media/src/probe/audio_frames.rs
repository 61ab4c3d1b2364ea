//! Finds frames of MPEG audio in files that begin with something else. Cut songs and recorded radio streams begin in
//! the middle of a frame, and some files begin with zeros.

use triton_media_plan::Demuxer;

/// So many frames in a row with the same format do not occur by chance.
const FRAMES_MIN: usize = 3;
/// The longest frame of MPEG audio: layer II with 384 kbit/s at 32 kHz, and one byte of padding.
const MPEG_FRAME_BYTES_MAX: usize = 1729;
/// The longest frame of AAC: its header has 13 bits for the length.
const ADTS_FRAME_BYTES_MAX: usize = 8191;

/// Bit rates of layers II and III in kbit/s for MPEG-1, and of both for MPEG-2 (ISO/IEC 11172-3 and 13818-3).
const LAYER_2_RATES: [usize; 15] = [0, 32, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320, 384];
const LAYER_3_RATES: [usize; 15] = [0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320];
const MPEG_2_RATES: [usize; 15] = [0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160];

/// Returns the demuxer for the frames that `head` begins with, after any zeros and the rest of one frame. Frames
/// further back can be the sound of an unsupported video.
pub(super) fn find_audio_frames(head: &[u8]) -> Option<Demuxer> {
    let head = &head[head.iter().position(|&byte| byte != 0)?..];
    let has_frames = |frame_bytes: fn(&[u8]) -> Option<usize>, frame_bytes_max: usize| {
        (0..head.len().min(frame_bytes_max)).any(|start| are_frames(&head[start..], frame_bytes))
    };
    if has_frames(mpeg_frame_bytes, MPEG_FRAME_BYTES_MAX) {
        return Some(Demuxer::Mp3);
    }
    has_frames(adts_frame_bytes, ADTS_FRAME_BYTES_MAX).then_some(Demuxer::Aac)
}

fn are_frames(mut bytes: &[u8], frame_bytes: fn(&[u8]) -> Option<usize>) -> bool {
    let first = bytes;
    for _ in 0..FRAMES_MIN {
        // Version, layer and sampling rate stay the same.
        let same_format = bytes.len() > 2 && bytes[1] == first[1] && bytes[2] & 0x0C == first[2] & 0x0C;
        let Some(len) = frame_bytes(bytes).filter(|_| same_format) else { return false };
        bytes = bytes.get(len..).unwrap_or_default();
    }
    true
}

/// The length of a frame of layer II or III that `bytes` begins with.
fn mpeg_frame_bytes(bytes: &[u8]) -> Option<usize> {
    let &[0xFF, format, rates, ..] = bytes else { return None };
    let (is_mpeg_1, is_layer_3) = (format & 0x18 == 0x18, format & 0x06 == 0x02);
    if format & 0xE0 != 0xE0 || format & 0x18 == 0x08 || !matches!(format & 0x06, 0x02 | 0x04) {
        return None;
    }
    let kilobits = match (is_mpeg_1, is_layer_3) {
        (true, true) => LAYER_3_RATES,
        (true, false) => LAYER_2_RATES,
        (false, _) => MPEG_2_RATES,
    };
    let kilobits = *kilobits.get(usize::from(rates >> 4)).filter(|&&rate| rate > 0)?;
    let hertz = [44_100, 48_000, 32_000].get(usize::from(rates >> 2 & 3))?;
    // MPEG-2 halves the sampling rates, and MPEG-2.5 halves them again.
    let hertz = match format & 0x18 {
        0x18 => *hertz,
        0x10 => hertz / 2,
        _ => hertz / 4,
    };
    let samples = if is_layer_3 && !is_mpeg_1 { 576 } else { 1152 };
    Some(samples / 8 * kilobits * 1000 / hertz + usize::from(rates >> 1 & 1))
}

/// The length of an AAC frame with an ADTS header that `bytes` begins with (ISO/IEC 13818-7, section 6.2).
fn adts_frame_bytes(bytes: &[u8]) -> Option<usize> {
    let &[0xFF, format, _, high, middle, low, ..] = bytes else { return None };
    let len = usize::from(high & 3) << 11 | usize::from(middle) << 3 | usize::from(low >> 5);
    (format & 0xF6 == 0xF0 && len > 7).then_some(len)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_are_found_after_other_bytes() {
        // 128 kbit/s at 44.1 kHz gives 417 bytes.
        let song = [&[0xFF, 0xFB, 0x90, 0x64][..], &[7; 413]].concat();
        let aac = [&[0xFF, 0xF1, 0x50, 0x80, 0x0C, 0x9F, 0xFC][..], &[7; 93]].concat();
        for start in [&[0; 240][..], &song[300..]] {
            assert_eq!(find_audio_frames(&[start, &song.repeat(3)].concat()), Some(Demuxer::Mp3));
            assert_eq!(find_audio_frames(&[start, &aac.repeat(3)].concat()), Some(Demuxer::Aac));
            assert_eq!(find_audio_frames(&[start, &song.repeat(2)].concat()), None);
        }
        let flash_video = [&b"FWS\x06"[..], &[7; 2000], &song.repeat(3)].concat();
        assert_eq!(find_audio_frames(&flash_video), None);
    }
}
