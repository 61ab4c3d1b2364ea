//! Decides from three small pictures of a source if it shows a screen at that place. Pure.

use triton_media_plan::Sight;

const WIDTH: usize = 480;
const HEIGHT: usize = 272;
/// The size of one picture, with a byte of brightness for each pixel.
pub(super) const PICTURE_BYTES: usize = WIDTH * HEIGHT;

/// The sides of the blocks in which movement is measured, and of those that fit between lines of text, in pixels.
const MOVING_SIDE: usize = 8;
const BLANK_SIDE: usize = 4;
/// A pointer and a small camera picture stay below this.
const MOVING_PERCENT_MAX: usize = 10;
/// Slides full of text are still half blank. A camera on a tripod sees little movement, too, but noise and texture.
const BLANK_PERCENT_MIN: usize = 40;
/// The range of brightness in a blank block. It allows for a gradient in the background.
const BLANK_RANGE_MAX: u8 = 2;
/// The side of the blocks that are larger than a line of text, so that the background of a page shows in each.
const PAGE_SIDE: usize = 16;
/// The share of a scrolling page that stays blank, in the brightness of its background.
const BACKGROUND_PERCENT_MIN: usize = 20;
/// Compression blurs the background between lines by this much.
const BACKGROUND_RANGE: u8 = 4;

/// The filters that make the three pictures, within a quarter of a second. They skip the first two frames, because
/// encoders with a constant bit rate use these to sharpen the keyframe.
pub(super) fn filters() -> String {
    format!("fps=30,select='eq(n,2)+eq(n,6)+eq(n,10)',scale={WIDTH}:{HEIGHT}:flags=area,format=gray")
}

pub(super) fn sight_of(pictures: &[u8]) -> Sight {
    let ([first, second, third], []) = pictures.as_chunks::<PICTURE_BYTES>() else { return Sight::Footage };
    let rests = |pair: Pair<'_>| pair.is_slide(MOVING_PERCENT_MAX / 2);
    if Pair(first, third).is_slide(MOVING_PERCENT_MAX) || rests(Pair(first, second)) || rests(Pair(second, third)) {
        Sight::Slide
    } else if Pair(first, third).is_page() {
        Sight::MovingPage
    } else {
        Sight::Footage
    }
}

/// An earlier and a later picture.
#[derive(Clone, Copy)]
struct Pair<'a>(&'a [u8], &'a [u8]);

/// A square of the earlier picture.
#[derive(Clone, Copy)]
struct Block {
    darkest: u8,
    brightest: u8,
    /// The sum of the differences from the later picture.
    difference: usize,
    /// The number of pixels that show the background in either picture.
    background: usize,
}

impl Block {
    fn is_blank(&self) -> bool {
        self.difference == 0 && self.brightest - self.darkest <= BLANK_RANGE_MAX
    }
}

impl Pair<'_> {
    fn is_slide(self, moving_percent_max: usize) -> bool {
        self.percent(MOVING_SIDE, 0, |block| block.difference > MOVING_SIDE * MOVING_SIDE) <= moving_percent_max
            && self.percent(BLANK_SIDE, 0, Block::is_blank) >= BLANK_PERCENT_MIN
    }

    /// Unlike text, a film within a slide or between black bars hides the background where it moves.
    fn is_page(self) -> bool {
        const PIXELS: usize = PAGE_SIDE * PAGE_SIDE;
        let mut counts = [0_u32; 256];
        for pixel in self.0 {
            if let Some(count) = counts.get_mut(usize::from(*pixel)) {
                *count += 1;
            }
        }
        let background = (0..=u8::MAX).zip(counts).max_by_key(|(_, count)| *count).map_or(0, |(value, _)| value);
        let is_film = |block: &Block| block.difference > PIXELS && block.background < PIXELS / 8;
        self.percent(BLANK_SIDE, background, |block| block.is_blank() && block.background > 0) >= BACKGROUND_PERCENT_MIN
            && self.percent(PAGE_SIDE, background, is_film) <= MOVING_PERCENT_MAX
    }

    fn percent(self, side: usize, background: u8, counts: impl Fn(&Block) -> bool) -> usize {
        let empty = Block { darkest: u8::MAX, brightest: 0, difference: 0, background: 0 };
        let mut blocks = vec![empty; PICTURE_BYTES / (side * side)];
        for (at, (&before, &after)) in self.0.iter().zip(self.1).enumerate() {
            let (column, row) = (at % WIDTH / side, at / WIDTH / side);
            if let Some(block) = blocks.get_mut(row * (WIDTH / side) + column) {
                block.darkest = block.darkest.min(before);
                block.brightest = block.brightest.max(before);
                block.difference += usize::from(before.abs_diff(after));
                block.background +=
                    usize::from(before.abs_diff(background).min(after.abs_diff(background)) <= BACKGROUND_RANGE);
            }
        }
        (blocks.iter().filter(|block| counts(block)).count() * 100).div_ceil(blocks.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Draws the pictures from the brightness at a column and a row of picture 0, 1 or 2.
    fn pictures(brightness: impl Fn(usize, usize, usize) -> usize) -> Vec<u8> {
        let pixel = |at: usize| brightness(at % WIDTH, at % PICTURE_BYTES / WIDTH, at / PICTURE_BYTES);
        (0..3 * PICTURE_BYTES).map(|at| u8::try_from(pixel(at) % 256).unwrap()).collect()
    }

    fn slide_with_camera(width: usize, height: usize) -> Vec<u8> {
        pictures(|x, y, picture| match (x < width && y < height, y % 12 < 4) {
            (true, _) => x * 7 + picture * 20,
            (false, true) => x * 90,
            (false, false) => 235,
        })
    }

    #[test]
    fn slide_may_have_a_small_camera_picture_but_no_large_one() {
        assert_eq!(sight_of(&slide_with_camera(WIDTH / 4, HEIGHT / 4)), Sight::Slide);
        assert_eq!(sight_of(&slide_with_camera(WIDTH / 2, HEIGHT / 2)), Sight::Footage);
    }

    #[test]
    fn still_camera_is_recognized_by_texture_or_noise() {
        assert_eq!(sight_of(&pictures(|x, y, _| 100 + (x * 3 + y) % 7)), Sight::Footage);
        assert_eq!(sight_of(&pictures(|x, y, picture| 100 + (x + y) % 2 * picture)), Sight::Footage);
        assert_eq!(sight_of(&pictures(|_, y, _| 100 + y / 3)), Sight::Slide, "a gradient");
    }

    #[test]
    fn screen_may_scroll_or_change_but_a_film_between_bars_is_none() {
        let page = |x: usize, y: usize| if x < 330 && y % 6 < 4 { (x + y / 6 * 7) * 90 } else { 30 };
        assert_eq!(sight_of(&pictures(|x, y, picture| page(x, y + picture * 7))), Sight::MovingPage);
        assert_eq!(sight_of(&pictures(|x, y, picture| if picture < 2 { 235 } else { page(x, y) })), Sight::Slide);
        let upright = |x, y, picture| if (160..320).contains(&x) { x * 7 + y * 3 + picture * 20 } else { 16 };
        assert_eq!(sight_of(&pictures(upright)), Sight::Footage);
    }

    #[test]
    fn missing_picture_is_no_slide() {
        assert_eq!([sight_of(&[]), sight_of(&vec![235; 2 * PICTURE_BYTES])], [Sight::Footage; 2]);
    }
}
