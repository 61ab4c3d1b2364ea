//! The possible contents of a disk after a crash. Pure: turns a trace into directory contents.
//!
//! The model assumes only the guarantees of POSIX, like the most pessimistic model of ALICE (Pillai et al., OSDI 2014).
//! A changed name is durable once its directory has been synced, and a file's content once the file has been synced.
//! Until then, each change of a name may be present or not, independent of earlier and later ones. Unsynced bytes may
//! be missing, partly missing, zero or complete. A rename is two changes: the new name and the old one. Real file
//! systems reach only some of these states.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

use super::super::scripted::{Event, FileNumber};

/// The kind of thing that a name refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Entry {
    Dir,
    File(FileNumber),
}

#[derive(Debug, Clone)]
struct Change {
    path: PathBuf,
    entry: Option<Entry>,
    durable: bool,
}

#[derive(Debug, Clone, Default)]
struct Content {
    bytes: Vec<u8>,
    durable_bytes: usize,
}

/// The directories and files of a data directory.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Image {
    pub(super) dirs: BTreeSet<PathBuf>,
    pub(super) files: BTreeMap<PathBuf, Vec<u8>>,
}

/// A disk and its pending changes.
#[derive(Debug, Clone, Default)]
pub(super) struct Disk {
    changes: Vec<Change>,
    contents: BTreeMap<FileNumber, Content>,
}

/// Number of possible outcomes for unsynced bytes.
const TAIL_OUTCOMES: usize = 5;

impl Content {
    fn after(&self, outcome: usize) -> Vec<u8> {
        let (durable, lost) = self.bytes.split_at(self.durable_bytes);
        let half = lost.len() / 2;
        let tail = match outcome {
            0 => Vec::new(),
            1 => lost[..half].to_vec(),
            2 => vec![0; lost.len()],
            3 => [&lost[..half], &vec![0; lost.len() - half]].concat(),
            _ => lost.to_vec(),
        };
        [durable, &tail].concat()
    }
}

impl Disk {
    /// Applies the next event of a trace.
    pub(super) fn apply(&mut self, event: &Event) {
        match event {
            Event::Created { path, file } => {
                self.contents.insert(*file, Content::default());
                self.change(path, Some(Entry::File(*file)));
            }
            Event::Wrote { file, content } => self.contents.get_mut(file).unwrap().bytes.extend(content),
            Event::Synced { file } => {
                let content = self.contents.get_mut(file).unwrap();
                content.durable_bytes = content.bytes.len();
            }
            Event::DirSynced { dir } => {
                let below = self.changes.iter_mut().filter(|change| change.path.parent() == Some(dir));
                below.for_each(|change| change.durable = true);
            }
            Event::EverythingSynced => {
                self.changes.iter_mut().for_each(|change| change.durable = true);
                self.contents.values_mut().for_each(|content| content.durable_bytes = content.bytes.len());
            }
            Event::Renamed { from, to } => {
                let entry = self.entry(from);
                self.change(to, entry);
                self.change(from, None);
            }
            Event::Unlinked { path } => self.change(path, None),
            Event::DirMade { path } => self.change(path, Some(Entry::Dir)),
            Event::Mark(_) => {}
        }
    }

    fn change(&mut self, path: &Path, entry: Option<Entry>) {
        self.changes.push(Change { path: path.to_owned(), entry, durable: false });
    }

    fn entry(&self, path: &Path) -> Option<Entry> {
        self.changes.iter().rev().find(|change| change.path == path).and_then(|change| change.entry)
    }

    /// The images that a crash can leave at this point. The second value is true if they are complete. If there are
    /// more than `max`, the result is a random sample of that size.
    pub(super) fn images(&self, seed: u64, max: usize) -> (BTreeSet<Image>, bool) {
        let pending: Vec<usize> = (0..self.changes.len()).filter(|at| !self.changes[*at].durable).collect();
        let unsynced: Vec<FileNumber> =
            self.contents.iter().filter(|(_, c)| c.durable_bytes < c.bytes.len()).map(|(n, _)| *n).collect();
        let image_of_choices = |choose: &mut dyn FnMut(usize) -> usize| {
            let lost: BTreeSet<usize> = pending.iter().copied().filter(|_| choose(2) == 0).collect();
            let outcomes = unsynced.iter().map(|file| (*file, choose(TAIL_OUTCOMES))).collect();
            self.image(&lost, &outcomes)
        };
        let count = (0..pending.len()).try_fold(1_usize, |n, _| n.checked_mul(2));
        let count = (0..unsynced.len()).try_fold(count.unwrap_or(usize::MAX), |n, _| n.checked_mul(TAIL_OUTCOMES));
        if let Some(count) = count.filter(|count| *count <= max) {
            let one = |mut number: usize| {
                image_of_choices(&mut |radix| {
                    let digit = number % radix;
                    number /= radix;
                    digit
                })
            };
            return ((0..count).map(one).collect(), true);
        }
        let mut random = StdRng::seed_from_u64(seed);
        let images = (0..max).map(|_| image_of_choices(&mut |radix| random.random_range(0..radix)));
        (images.collect(), false)
    }

    fn image(&self, lost: &BTreeSet<usize>, outcomes: &BTreeMap<FileNumber, usize>) -> Image {
        let mut entries: BTreeMap<&Path, Entry> = BTreeMap::new();
        for (_, change) in self.changes.iter().enumerate().filter(|(at, _)| !lost.contains(at)) {
            match change.entry {
                Some(entry) => drop(entries.insert(&change.path, entry)),
                None => drop(entries.remove(change.path.as_path())),
            }
        }
        let mut image = Image::default();
        // Parents come before their children. If a directory is lost, so are its files.
        for (path, entry) in entries {
            let parent = path.parent().unwrap_or(Path::new(""));
            if parent != Path::new("") && !image.dirs.contains(parent) {
                continue;
            }
            match entry {
                Entry::Dir => drop(image.dirs.insert(path.to_owned())),
                Entry::File(file) => {
                    let content = &self.contents[&file];
                    let outcome = outcomes.get(&file).copied().unwrap_or(TAIL_OUTCOMES - 1);
                    image.files.insert(path.to_owned(), content.after(outcome));
                }
            }
        }
        image
    }
}

impl Image {
    /// Writes the image into an empty directory.
    pub(super) fn write_to(&self, root: &Path) {
        for dir in &self.dirs {
            std::fs::create_dir(root.join(dir)).unwrap();
        }
        for (path, content) in &self.files {
            std::fs::write(root.join(path), content).unwrap();
        }
    }
}
