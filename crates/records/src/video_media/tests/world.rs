//! One video with its storage, and with the truth about what its owner has asked for.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use jiff::Timestamp;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use triton_api::{Generation, VideoId, rest::editing::TimeRange};

use super::{disasters::Saved, kind, open_pages::OpenPage, steps::Outcome};
use crate::{BlobSet, Deferred, Event, JobRecord, VideoRecord};

pub(super) const PART_MS: u64 = 2000;
/// A set of parts has one bit for each.
pub(super) const WHOLE: u8 = 0b1111;

pub(super) fn parts(set: u8) -> impl Iterator<Item = u64> {
    (0..4).filter(move |part| set & (1 << part) != 0)
}

pub(super) fn ranges(set: u8) -> Vec<TimeRange> {
    let range = |part| TimeRange { start_ms: part * PART_MS, end_ms: (part + 1) * PART_MS };
    parts(set).filter(|_| set != WHOLE).map(range).collect()
}

pub(super) fn set_of(ranges: &[TimeRange]) -> u8 {
    if ranges.is_empty() { WHOLE } else { ranges.iter().map(|range| 1 << (range.start_ms / PART_MS)).sum() }
}

/// The word for these parts of a file.
pub(super) fn word(file: VideoId, set: u8) -> String {
    format!("w{:x}x{set}", u128::from_be_bytes(*file.as_bytes()))
}

pub(super) fn words(text: &str) -> impl Iterator<Item = (VideoId, u8)> {
    text.split_whitespace().filter_map(|word| {
        let (file, set) = word.strip_prefix('w')?.split_once('x')?;
        Some((VideoId::from_bytes(u128::from_str_radix(file, 16).unwrap().to_be_bytes()), set.parse().unwrap()))
    })
}

#[derive(Debug, Clone)]
pub(super) struct File {
    pub(super) bytes: u64,
    /// The parts that viewers may get, and those that the owner has asked for.
    pub(super) shown: u8,
    pub(super) wanted: u8,
    /// The words of captions and chapters that stayed when this file took over.
    pub(super) inherited: Vec<(VideoId, u8)>,
}

#[derive(Debug, Clone)]
pub(super) struct Truth {
    pub(super) playing: VideoId,
    pub(super) replacement: Option<VideoId>,
    pub(super) files: BTreeMap<VideoId, File>,
    /// True if a recovery had no readable note. Only a person could sort out its captions, so the video stays withheld.
    pub(super) is_guessed: bool,
}

#[derive(Default)]
pub(super) struct Storage {
    pub(super) blobs: BTreeMap<BlobSet, String>,
    pub(super) tombstones: BTreeSet<BlobSet>,
    /// Blobs of failed commits, and those that a recovery has dropped.
    pub(super) orphans: BTreeSet<BlobSet>,
    pub(super) has_refused_note: bool,
}

pub(super) struct World {
    pub(super) rng: StdRng,
    pub(super) has_faults: bool,
    /// The kind of the generations that wait for viewers, if the site has any.
    pub(super) deferred: Option<Deferred>,
    pub(super) now: Timestamp,
    pub(super) video: VideoRecord,
    pub(super) truth: Truth,
    pub(super) storage: Storage,
    pub(super) trash: BTreeSet<BlobSet>,
    /// The file and the parts of each planned generation.
    pub(super) plans: BTreeMap<Generation, (VideoId, u8)>,
    /// For each generation, true if it has the sound of the recording. All others have mended sound.
    pub(super) keeps_sound: BTreeMap<Generation, bool>,
    /// The first jobs of all transcriptions and readings of slides.
    pub(super) jobs: Vec<JobRecord>,
    /// Results that can arrive at any later time, and any number of times.
    pub(super) outcomes: Vec<Outcome>,
    /// The versions that people have watched, the latest last.
    pub(super) pages: Vec<OpenPage>,
    pub(super) copy: Option<Saved>,
    pub(super) backups: Vec<Saved>,
    /// The content of each address and of each name in a backup. Caches and backups outlive the installation.
    pub(super) names: BTreeMap<String, String>,
    pub(super) kinds: BTreeSet<usize>,
    pub(super) log: Vec<String>,
}

impl World {
    pub(super) fn new(seed: u64) -> Self {
        let id = VideoId::generate();
        let now = Timestamp::now();
        let mut world = Self {
            rng: StdRng::seed_from_u64(seed),
            has_faults: false,
            deferred: seed
                .is_multiple_of(3)
                .then_some(Deferred { is_on_request: !seed.is_multiple_of(9), has_failed: false }),
            now,
            video: VideoRecord::uploading(id, None, "a.mp4", now),
            truth: Truth { playing: id, replacement: None, files: BTreeMap::new(), is_guessed: false },
            storage: Storage::default(),
            trash: BTreeSet::new(),
            plans: BTreeMap::new(),
            keeps_sound: BTreeMap::new(),
            jobs: Vec::new(),
            outcomes: Vec::new(),
            pages: Vec::new(),
            copy: None,
            backups: Vec::new(),
            names: BTreeMap::new(),
            kinds: BTreeSet::new(),
            log: vec![format!("seed {seed}")],
        };
        let bytes = world.add_file(id);
        if seed.is_multiple_of(4) {
            world.broadcast(bytes);
        } else {
            assert!(world.commit(Event::Received(bytes), vec![(BlobSet::Original(id), word(id, WHOLE))]));
        }
        let planned = world.plan();
        world.deliver(planned);
        world.has_faults = true;
        world
    }

    pub(super) fn add_file(&mut self, id: VideoId) -> u64 {
        let bytes = self.rng.random_range(1..1000);
        self.truth.files.insert(id, File { bytes, shown: WHOLE, wanted: WHOLE, inherited: Vec::new() });
        bytes
    }

    pub(super) fn file(&mut self) -> &mut File {
        self.truth.files.get_mut(&self.truth.playing).unwrap()
    }

    pub(super) fn fault(&mut self) -> bool {
        self.has_faults && self.rng.random_ratio(1, 16)
    }

    /// Stores the blobs and the note, and then commits the record with its trash, as the service does.
    pub(super) fn commit(&mut self, event: Event<'_>, mut blobs: Vec<(BlobSet, String)>) -> bool {
        self.now += Duration::from_millis(1);
        let (mut after, mut kinds, mut fails) = (self.video.clone(), vec![kind(&event)], self.fault());
        let line = if let Event::Encoded(one, ..) = &event {
            format!("Encoded({})", one.generation)
        } else {
            format!("{event:?}")
        };
        let hides_slides = if let Event::SlidesHidden(hides) = &event { *hides } else { after.slides_hidden };
        if after.apply(event, self.now).is_err() {
            return false;
        }
        self.log.push(line);
        assert_eq!(after.slides_hidden, hides_slides);
        if let Some((name, content)) = after.missing_note() {
            if self.fault() {
                self.log.push("  the storage refuses the note".to_owned());
                self.storage.has_refused_note = true;
                fails |= after.depends_on_note(&self.video);
            } else {
                blobs.push((BlobSet::Note(name.clone()), String::from_utf8(content).unwrap()));
                let noted = Event::Noted(name);
                kinds.push(kind(&noted));
                after.apply(noted, self.now).unwrap();
            }
        }
        for (set, content) in blobs {
            self.storage.orphans.extend(fails.then(|| set.clone()));
            self.store(set, content);
        }
        if fails {
            self.log.push("  the commit fails".to_owned());
            return false;
        }
        let dropped = self.video.dropped_blobs(Some(&after)).into_iter();
        self.trash.extend(dropped.filter(|set| set.generation().is_none_or(|one| self.plans.contains_key(&one))));
        self.jobs.extend(after.new_jobs(&self.video, self.now));
        self.kinds.extend(kinds);
        self.video = after;
        true
    }

    pub(super) fn store(&mut self, set: BlobSet, content: String) {
        assert!(!self.storage.tombstones.contains(&set), "{set:?} is written after its deletion");
        self.name(format!("{set:?}"), &content);
        self.storage.blobs.insert(set, content);
    }

    pub(super) fn name(&mut self, name: String, content: &str) {
        assert_eq!(self.names.entry(name).or_insert_with(|| content.to_owned()), content, "a name gets other content");
    }

    pub(super) fn read(&self, set: &BlobSet) -> &str {
        self.storage.blobs.get(set).unwrap_or_else(|| panic!("{set:?} is needed, but gone"))
    }

    pub(super) fn empty_trash(&mut self) {
        self.log.push("the trash is emptied".to_owned());
        for set in std::mem::take(&mut self.trash) {
            self.plans.retain(|generation, _| set.generation() != Some(*generation));
            self.storage.blobs.remove(&set);
            self.storage.tombstones.insert(set);
        }
    }

    pub(super) fn collect_orphans(&mut self) {
        self.log.push("the orphans are collected".to_owned());
        let kept = &self.video.blobs() | &self.trash;
        self.storage.blobs.retain(|set, _| kept.contains(set) || matches!(set, BlobSet::Original(_)));
    }
}

impl Drop for World {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}\n{:?}\n{}", self.log.join("\n"), self.truth, serde_json::json!(self.video));
        }
    }
}
