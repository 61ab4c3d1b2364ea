//! Prepares a second reading of a slide, for the text that the first one has missed. Pure.
//!
//! tesseract divides a whole picture into ink and paper at one brightness. That loses a white title on a light band, dark
//! text on a dark band, and pale text beside black text. So ffmpeg draws a second picture, in which everything is black
//! that differs from its surroundings.

use super::recognized_text::Area;

/// The filters that draw this picture from a gray one. The median of about 100 by 100 pixels is the colour of the paper.
/// Differences of up to 16 are the noise of an encoder.
pub(super) const INK_FILTERS: &str = "pad='max(128,8*ceil(iw/8))':'max(128,8*ceil(ih/8))':color=white,split[whole][rough];\
     [rough]scale=iw/8:ih/8:flags=neighbor,median=radius=6,scale=iw*8:ih*8:flags=neighbor[paper];\
     [whole][paper]blend=all_mode=difference,lut=c0='255-clip((val-16)*4,0,255)'";

/// The blurred edge of a word reaches this far beyond its area.
const MARGIN_PIXELS: usize = 4;
/// A word crosses this many rows with this many strokes each. The edges of bands and boxes do not.
const ROWS_MIN: usize = 6;
const STROKES_MIN: usize = 5;

/// Erases the words that were read from a PGM file of ffmpeg. `None` if the rest cannot be text.
pub(super) fn without_words(mut file: Vec<u8>, words: &[Area]) -> Option<Vec<u8>> {
    let mut parts = file.splitn_mut(4, |byte| *byte == b'\n');
    let (width, _) = std::str::from_utf8(parts.nth(1)?).ok()?.split_once(' ')?;
    let width = width.parse::<usize>().ok().filter(|width| *width > 0)?;
    let pixels = parts.nth(1)?;
    for word in words {
        let right = word.left.saturating_add(word.width).saturating_add(MARGIN_PIXELS).min(width);
        let left = word.left.saturating_sub(MARGIN_PIXELS).min(right);
        let bottom = word.top.saturating_add(word.height).saturating_add(MARGIN_PIXELS);
        for row in pixels.chunks_exact_mut(width).take(bottom).skip(word.top.saturating_sub(MARGIN_PIXELS)) {
            row[left..right].fill(u8::MAX);
        }
    }
    let strokes = |row: &[u8]| row.windows(2).filter(|pair| pair[0] >= 128 && pair[1] < 128).count();
    let has_text = pixels.chunks_exact(width).filter(|row| strokes(row) >= STROKES_MIN).nth(ROWS_MIN - 1).is_some();
    has_text.then_some(file)
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    /// A line across the picture, and a word of ten strokes below it.
    fn picture() -> Vec<u8> {
        let is_ink = |x: usize, y: usize| y < 8 || (y >= 20 && (10..30).contains(&x) && x.is_multiple_of(2));
        let pixels = (0..40 * 30).map(|at| if is_ink(at % 40, at / 40) { 0 } else { u8::MAX });
        b"P5\n40 30\n255\n".iter().copied().chain(pixels).collect()
    }

    #[test]
    fn only_unread_words_cause_a_second_reading() {
        assert_eq!(without_words(picture(), &[]), Some(picture()));
        assert_eq!(without_words(picture(), &[Area { left: 10, top: 20, width: 20, height: 10 }]), None);
    }

    #[test]
    fn any_area_keeps_the_header_and_the_length_of_any_part_of_a_file() {
        let mut rng = StdRng::seed_from_u64(1);
        for _ in 0..300 {
            let mut file = picture();
            file.truncate(rng.random_range(0..2 * file.len()));
            let [left, top, width, height] = [(); 4].map(|()| [0, 7, 39, 500, usize::MAX][rng.random_range(0..5)]);
            if let Some(rest) = without_words(file.clone(), &[Area { left, top, width, height }]) {
                assert_eq!((rest.len(), &rest[..13]), (file.len(), &file[..13]));
            }
        }
    }
}
