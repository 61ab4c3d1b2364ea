//! Finds the still pictures in small gray samples of a video, one per second. Pure.
//!
//! A picture ends when some of its *ink* disappears: pixels that stand out from their background. So a slide that builds up
//! stays one picture. Cells that move do not count, which hides a speaker. A resting pointer is too narrow to count.

use std::ops::Range;

pub(super) const WIDTH: usize = 320;
pub(super) const HEIGHT: usize = 180;
/// The side of a cell, in pixels.
const SIDE: usize = 10;
const COLUMNS: usize = WIDTH / SIDE;
const ROWS: usize = HEIGHT / SIDE;
const CELLS: usize = COLUMNS * ROWS;

/// The noise of an encoder changes the brightness by less than this, or in fewer pixels of a cell.
const CONTRAST_MIN: u8 = 24;
const PIXELS_MIN: usize = 3;
/// The range of brightness in a cell of plain background.
const PLAIN_CONTRAST_MAX: u8 = 6;
/// A pointer touches this many columns of cells.
const POINTER_COLUMNS: u32 = 2;
/// More movement is a film or a transition.
const MOVING_CELLS_MAX: usize = CELLS * 2 / 5;
/// Cells that change for this many seconds in a row show a speaker. Transitions and clicks past a few slides are shorter.
const RESTLESS_SECONDS: usize = 6;
/// A speaker's cells are also ignored for this long before and after a movement.
const REST_SECONDS_MAX: usize = 20;

/// A picture that may be a slide.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct StillPicture {
    pub(super) seconds: Range<usize>,
    /// The picture is complete from this sample to the next.
    pub(super) complete_at: usize,
    pub(super) is_dark: bool,
    /// The width of the black bars on both sides of a light picture.
    pub(super) bar_pixels: usize,
}

/// The still pictures in these consecutive samples, in order.
pub(super) fn still_pictures(samples: &[u8]) -> Vec<StillPicture> {
    let samples: Vec<&[u8]> = samples.as_chunks::<{ WIDTH * HEIGHT }>().0.iter().map(|sample| &sample[..]).collect();
    let steps: Vec<Cells> = samples.windows(2).map(|pair| Cells::ALL.changed(pair[0], pair[1])).collect();
    let restless: Vec<Cells> = steps.windows(RESTLESS_SECONDS).map(Cells::restless).collect();
    let mut found: Vec<StillPicture> = Vec::new();
    // Each cell of the current picture, as it last was at rest.
    let mut known = vec![0; WIDTH * HEIGHT];
    let mut is_open = false;
    for (second, (step, sample)) in steps.iter().zip(samples).enumerate() {
        if step.count() > MOVING_CELLS_MAX {
            is_open = false;
            continue;
        }
        let near = restless.iter().take(second + REST_SECONDS_MAX).skip(second.saturating_sub(REST_SECONDS_MAX));
        let resting = near.fold(*step, |all, one| all.union(one)).distant();
        let changed = resting.changed(&known, sample);
        let erased = changed.filter(|cell| loses_ink(&known, sample, cell));
        // A pointer leaves one place and covers another.
        is_open &= erased.columns() <= 2 * POINTER_COLUMNS;
        if let Some(picture) = found.last_mut().filter(|_| is_open) {
            picture.seconds.end = second + 2;
            if changed.columns() > POINTER_COLUMNS {
                picture.complete_at = second;
            }
            for row in changed.numbers().flat_map(rows) {
                known[row.clone()].copy_from_slice(&sample[row]);
            }
        } else if may_be_slide(sample, &resting) {
            if let Some(last) = found.last_mut() {
                last.seconds.end = last.seconds.end.min(second);
            }
            let is_dark = resting.filter(|cell| background(sample, cell) < 128).count() * 2 > resting.count();
            let bar_pixels = if is_dark { 0 } else { bar_pixels(sample) };
            found.push(StillPicture { seconds: second..second + 2, complete_at: second, is_dark, bar_pixels });
            known.copy_from_slice(sample);
            is_open = true;
        }
    }
    found
}

/// A slide is not blank. It has plain areas, or else hardly anything moves, unlike in the view of a camera.
fn may_be_slide(sample: &[u8], resting: &Cells) -> bool {
    let contrast = |cell| {
        let (low, high) = pixels(sample, cell).fold((u8::MAX, 0), |(low, high), one| (one.min(low), one.max(high)));
        high - low
    };
    let contrasts: Vec<u8> = resting.numbers().map(contrast).collect();
    let plain = contrasts.iter().filter(|one| **one <= PLAIN_CONTRAST_MAX).count();
    let inked = contrasts.iter().filter(|one| **one >= 2 * CONTRAST_MIN).count();
    inked > 4 && (plain >= CELLS / 6 || contrasts.len() >= CELLS * 3 / 4)
}

/// A speaker may cover a part of a bar.
fn bar_pixels(sample: &[u8]) -> usize {
    let is_black = |x: usize| sample[x..].iter().step_by(WIDTH).filter(|one| **one < CONTRAST_MIN).count() > HEIGHT / 2;
    (0..WIDTH / 4).take_while(|x| is_black(*x) && is_black(WIDTH - 1 - x)).count()
}

fn loses_ink(before: &[u8], after: &[u8], cell: usize) -> bool {
    let paper = background(before, cell);
    let is_lost = |(old, new): &(u8, u8)| old.abs_diff(paper) >= CONTRAST_MIN && old.abs_diff(*new) >= CONTRAST_MIN;
    pixels(before, cell).zip(pixels(after, cell)).filter(is_lost).count() >= PIXELS_MIN
}

/// The median brightness of a cell.
fn background(sample: &[u8], cell: usize) -> u8 {
    *pixels(sample, cell).collect::<Vec<_>>().select_nth_unstable(SIDE * SIDE / 2).1
}

fn pixels(sample: &[u8], cell: usize) -> impl Iterator<Item = u8> {
    rows(cell).flat_map(|row| &sample[row]).copied()
}

/// The places of a cell's pixels in a sample.
fn rows(cell: usize) -> impl Iterator<Item = Range<usize>> {
    let first = cell / COLUMNS * SIDE * WIDTH + cell % COLUMNS * SIDE;
    (0..SIDE).map(move |row| first + row * WIDTH..first + row * WIDTH + SIDE)
}

/// A set of cells, with one bit for each column of a row.
#[derive(Debug, Clone, Copy)]
struct Cells([u32; ROWS]);

impl Cells {
    const ALL: Self = Self([u32::MAX; ROWS]);
    const NONE: Self = Self([0; ROWS]);

    /// The changing cells with a change nearby in each of these steps, while most others rest.
    fn restless(steps: &[Self]) -> Self {
        if steps.iter().any(|step| step.count() > MOVING_CELLS_MAX) {
            return Self::NONE;
        }
        let changed = steps.iter().fold(Self::NONE, |all, step| all.union(step));
        let calm = steps.iter().fold(Self::NONE, |all, step| all.union(&step.distant()));
        Self(std::array::from_fn(|row| changed.0[row] & !calm.0[row]))
    }

    fn numbers(&self) -> impl Iterator<Item = usize> {
        (0..CELLS).filter(|cell| self.0[cell / COLUMNS] & (1 << (cell % COLUMNS)) != 0)
    }

    fn filter(&self, is_kept: impl Fn(usize) -> bool) -> Self {
        let mut kept = Self::NONE;
        for cell in self.numbers().filter(|cell| is_kept(*cell)) {
            kept.0[cell / COLUMNS] |= 1 << (cell % COLUMNS);
        }
        kept
    }

    fn changed(&self, before: &[u8], after: &[u8]) -> Self {
        self.filter(|cell| {
            let unequal = rows(cell).filter(|row| before[row.clone()] != after[row.clone()]).flatten();
            unequal.filter(|at| before[*at].abs_diff(after[*at]) >= CONTRAST_MIN).nth(PIXELS_MIN - 1).is_some()
        })
    }

    fn union(&self, other: &Self) -> Self {
        Self(std::array::from_fn(|row| self.0[row] | other.0[row]))
    }

    /// The cells that touch none of these.
    fn distant(&self) -> Self {
        Self(std::array::from_fn(|row| {
            let near = self.0[row.saturating_sub(1)] | self.0[row] | self.0[(row + 1).min(ROWS - 1)];
            !(near | (near << 1) | (near >> 1))
        }))
    }

    fn count(&self) -> usize {
        self.0.iter().map(|row| row.count_ones() as usize).sum()
    }

    fn columns(&self) -> u32 {
        self.0.iter().fold(0_u32, |all, row| all | row).count_ones()
    }
}

#[cfg(test)]
mod tests {
    use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

    use super::*;

    /// Draws dots that depend on the seed.
    fn scribble(mut sample: Vec<u8>, seed: usize, across: Range<usize>, down: Range<usize>) -> Vec<u8> {
        for at in down.flat_map(move |y| across.clone().map(move |x| y * WIDTH + x)) {
            if BuildHasherDefault::<DefaultHasher>::default().hash_one((seed, at)).is_multiple_of(3) {
                sample[at] = 100;
            }
        }
        sample
    }

    fn slide(number: usize, lines: usize) -> Vec<u8> {
        let blank = vec![250; WIDTH * HEIGHT];
        (0..lines).fold(blank, |sample, line| scribble(sample, number, 20..170, 20 + line * 7..25 + line * 7))
    }

    /// The start of each picture in twelve seconds, and the second at which it is complete.
    fn found(sample: impl Fn(usize) -> Vec<u8>) -> Vec<(usize, usize)> {
        let pictures = still_pictures(&(0..12).flat_map(sample).collect::<Vec<_>>());
        pictures.iter().map(|picture| (picture.seconds.start, picture.complete_at)).collect()
    }

    #[test]
    fn short_slides_are_found_beside_a_large_speaker() {
        let lecture = |second| scribble(slide(second / 3, 1), second, 190..320, 105..180);
        assert_eq!(found(lecture), [(0, 0), (3, 3), (6, 6), (9, 9)]);
    }

    #[test]
    fn slide_that_builds_up_begins_with_its_first_line_and_is_read_with_its_last() {
        assert_eq!(found(|second| slide(1, second / 3)), [(3, 9)]);
    }

    #[test]
    fn pointer_and_speaker_that_rest_in_new_places_begin_no_slide() {
        let pointer = |second| scribble(slide(1, 5), 9, 27 + second / 3 * 30..34 + second / 3 * 30, 26..34);
        let speaker = |second| scribble(slide(1, 5), if second < 6 { second } else { second / 3 }, 190..320, 105..180);
        assert_eq!((found(pointer).len(), found(speaker).len()), (1, 1));
    }

    #[test]
    fn clicking_past_slides_hides_no_other_slide() {
        let shown = [0, 0, 0, 1, 2, 3, 3, 3, 3, 4, 4, 4];
        assert_eq!(found(|second| slide(shown[second], 3)), [(0, 0), (5, 5), (9, 9)]);
    }

    #[test]
    fn bars_need_both_sides() {
        let with_bars = |right| {
            (0..WIDTH * HEIGHT).map(|at| 250 * u8::from((40..right).contains(&(at % WIDTH)))).collect::<Vec<_>>()
        };
        assert_eq!([280, WIDTH].map(|right| bar_pixels(&with_bars(right))), [40, 0]);
    }

    #[test]
    fn film_has_no_slides_and_hides_none() {
        let film = |second| scribble(slide(0, 0), second, 0..WIDTH, 0..HEIGHT);
        assert_eq!(found(film), []);
        assert_eq!(found(|second| if (5..8).contains(&second) { slide(1, 2) } else { film(second) }), [(5, 5)]);
    }
}
