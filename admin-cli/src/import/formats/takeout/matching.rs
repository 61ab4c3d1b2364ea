//! Finds the row of each file. The table has no file names, and the names have no ids.
//!
//! A name is the title with `_` for special characters. Long titles are cut, and equal ones get `(1)`.

use std::collections::{BTreeMap, HashMap};

use unicode_normalization::UnicodeNormalization as _;

use crate::import::formats::audience::DIFFERENCE_MS_MAX;

/// Shorter names have not been cut.
const CUT_BYTES_MIN: usize = 30;
/// Lengths only decide if the second best fit is at least this much worse.
const LEAD_MS_MIN: u64 = 500;

#[derive(Debug, PartialEq, Eq)]
pub enum Match {
    One(usize),
    Tie(Vec<usize>),
    None,
}

/// The rows of a table by their titles.
pub struct Titles {
    exact: HashMap<String, Vec<usize>>,
    loose: BTreeMap<String, Vec<usize>>,
}

impl Titles {
    pub fn new<'a>(titles: impl Iterator<Item = &'a str>) -> Self {
        let mut index = Self { exact: HashMap::new(), loose: BTreeMap::new() };
        for (row, title) in titles.enumerate() {
            index.exact.entry(exact(title)).or_default().push(row);
            index.loose.entry(loose(title)).or_default().push(row);
        }
        index
    }

    /// The rows that a file can belong to. `namesakes` files have this name, apart from their numbers.
    pub(in crate::import::formats) fn candidates(&self, stem: &str, namesakes: usize) -> Vec<usize> {
        let name = without_number(stem);
        let is_meaningful = !loose(name).is_empty();
        let by_exact = [stem, name].into_iter().find_map(|name| self.exact.get(&exact(name)));
        let by_loose =
            || [name, stem].into_iter().find_map(|name| self.loose.get(&loose(name)).filter(|_| is_meaningful));
        let mut rows = by_exact.or_else(by_loose).cloned().unwrap_or_default();
        if rows.len() < namesakes && name.len() >= CUT_BYTES_MIN && is_meaningful {
            let start = loose(name);
            let longer = self.loose.range(start.clone()..).take_while(|(title, _)| title.starts_with(&start));
            rows.extend(longer.flat_map(|(_, rows)| rows));
            rows.sort_unstable();
            rows.dedup();
        }
        rows
    }

    /// Gives each file at most one row, and each row at most one file. `difference_ms` compares the lengths of a file
    /// and a row. It is only called if the titles leave a choice.
    pub fn assign(
        &self,
        stems: &[impl AsRef<str>],
        mut difference_ms: impl FnMut(usize, usize) -> Option<u64>,
    ) -> Vec<Match> {
        let mut namesakes: HashMap<&str, usize> = HashMap::new();
        for stem in stems {
            *namesakes.entry(without_number(stem.as_ref())).or_default() += 1;
        }
        let candidates = |stem: &str| self.candidates(stem, namesakes[without_number(stem)]);
        let mut open: Vec<Vec<usize>> = stems.iter().map(|stem| candidates(stem.as_ref())).collect();
        let mut chosen = HashMap::new();
        loop {
            let pairs = certain_pairs(&open, &mut difference_ms);
            if pairs.is_empty() {
                break;
            }
            for (file, rows) in open.iter_mut().enumerate() {
                if let Some(row) = rows.iter().find(|row| pairs.get(row) == Some(&file)) {
                    chosen.insert(file, *row);
                }
                rows.retain(|row| !chosen.contains_key(&file) && !pairs.contains_key(row));
            }
        }
        let result = |(file, rows): (usize, Vec<usize>)| match chosen.get(&file) {
            Some(row) => Match::One(*row),
            None if rows.is_empty() => Match::None,
            None => Match::Tie(rows),
        };
        open.into_iter().enumerate().map(result).collect()
    }
}

/// The file of each row, if neither has a rival that fits almost as well.
fn certain_pairs(
    open: &[Vec<usize>],
    difference_ms: &mut impl FnMut(usize, usize) -> Option<u64>,
) -> HashMap<usize, usize> {
    let mut claims: HashMap<usize, Vec<usize>> = HashMap::new();
    for (file, rows) in open.iter().enumerate() {
        for row in rows {
            claims.entry(*row).or_default().push(file);
        }
    }
    let mut pairs = HashMap::new();
    for (file, rows) in open.iter().enumerate() {
        for &row in rows {
            let other_rows = rows.iter().map(|other| (file, *other));
            let other_files = claims[&row].iter().map(|other| (*other, row));
            let mut rivals = other_rows.chain(other_files).filter(|pair| *pair != (file, row)).peekable();
            let is_certain = rivals.peek().is_none()
                || difference_ms(file, row).filter(|own_ms| *own_ms <= DIFFERENCE_MS_MAX).is_some_and(|own_ms| {
                    rivals.all(|(file, row)| difference_ms(file, row).is_some_and(|ms| ms >= own_ms + LEAD_MS_MIN))
                });
            if is_certain {
                pairs.insert(row, file);
            }
        }
    }
    pairs
}

/// The name without an ending such as `(1)`.
pub(in crate::import::formats) fn without_number(stem: &str) -> &str {
    let parts = stem.strip_suffix(')').and_then(|stem| stem.rsplit_once('('));
    parts.filter(|(_, number)| number.parse::<u16>().is_ok()).map_or(stem, |(name, _)| name)
}

pub fn exact(title: &str) -> String {
    title.trim().nfc().map(|letter| if "?:/\\\"'’*<>|".contains(letter) { '_' } else { letter }).collect()
}

fn loose(title: &str) -> String {
    title.nfkc().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}
