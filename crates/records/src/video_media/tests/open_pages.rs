//! People who write with the times of a version that may no longer play.

use rand::RngExt as _;
use triton_api::{Generation, VideoId};

use super::world::{PART_MS, WHOLE, World, parts, word};
use crate::{BlobSet, CaptionRecord, Event, video::caption_record::tests::caption};

#[derive(Debug, Clone, Copy)]
pub(super) struct OpenPage {
    generation: Option<Generation>,
    file: VideoId,
    shown: u8,
    is_live: bool,
    /// True after a restore or a recovery.
    pub(super) may_be_forgotten: bool,
}

impl OpenPage {
    /// Captions for those of these parts that it shows.
    pub(super) fn captions(self, set: u8) -> String {
        let cues: String = parts(self.shown & set).map(|part| self.cue(part) + "\n").collect();
        format!("WEBVTT\n\n{cues}")
    }

    pub(super) fn chapters(self) -> String {
        // A chapter has no end, so it also stands for the removed parts beside it.
        let span = |part| {
            let start = parts(self.shown).filter(|other| *other < part).last().map_or(0, |before| before + 1);
            (start..parts(self.shown).find(|other| *other > part).unwrap_or(4)).map(|one| 1_u8 << one).sum()
        };
        let line = |part| format!("0:0{} {}", self.start_ms(part) / 1000, word(self.file, span(part)));
        parts(self.shown).map(line).collect::<Vec<_>>().join("\n")
    }

    fn cue(self, part: u64) -> String {
        let second = self.start_ms(part) / 1000;
        format!("00:00:0{second}.200 --> 00:00:0{}.800\n{}\n", second + 1, word(self.file, 1_u8 << part))
    }

    fn start_ms(self, part: u64) -> u64 {
        let gaps = u64::from(self.is_live && part > 0);
        (parts(self.shown).filter(|other| *other < part).count() as u64 + gaps) * PART_MS
    }
}

impl World {
    pub(super) fn playing_page(&self) -> OpenPage {
        OpenPage {
            generation: self.video.published.as_ref().map(|published| published.generation),
            file: self.truth.playing,
            shown: self.truth.files[&self.truth.playing].shown,
            is_live: self.video.plays_broadcast(),
            may_be_forgotten: false,
        }
    }

    pub(super) fn open_page(&mut self) {
        let page = self.playing_page();
        if page.generation.is_some() && self.pages.last().is_none_or(|last| last.generation != page.generation) {
            self.pages.push(page);
        }
    }

    pub(super) fn write_in_open_page(&mut self) {
        let Some(&page) = self.pages.iter().nth_back(self.rng.random_range(1..3)) else { return };
        let playing = self.playing_page();
        let Ok(version) = self.video.version(page.generation) else {
            assert!(page.file != playing.file || page.may_be_forgotten, "{page:?} is refused");
            return;
        };
        assert_eq!(page.file, playing.file, "the times of another file are accepted");
        for part in parts(page.shown) {
            let time_ms = page.start_ms(part) + 500;
            let expected_ms = (playing.shown & (1 << part) != 0).then(|| playing.start_ms(part) + 500);
            assert_eq!(version.original_ms(time_ms), part * PART_MS + 500, "{page:?}");
            assert_eq!(version.playing_ms(time_ms), expected_ms, "{page:?}");
            let played = version.playing_ranges(time_ms..time_ms + 100).into_iter().find(|range| !range.is_empty());
            assert_eq!(played, expected_ms.map(|ms| ms..ms + 100), "{page:?}");
        }
        if version.has_playing_times() || self.rng.random() {
            self.commit(Event::VersionDescribed(page.generation.unwrap(), page.chapters()), Vec::new());
        } else {
            self.caption_in(page);
        }
    }

    fn caption_in(&mut self, page: OpenPage) {
        let record = caption("en", "");
        let earlier = self.complete_captions(&record);
        let version = self.video.version(page.generation).unwrap();
        let (moved, texts) = version.move_captions(&record, &page.captions(WHOLE), earlier.as_deref()).unwrap();
        let blobs = texts.into_iter().map(|(record, text)| (BlobSet::Caption(record.file), text)).collect();
        if !self.commit(Event::VersionCaptioned(moved), blobs) {
            return;
        }
        let playing = self.playing_page();
        for part in parts(page.shown & playing.shown) {
            let shown = self.video.captions.iter().find(|shown| shown.language == record.language).unwrap();
            assert!(self.text(shown).contains(&playing.cue(part)), "the cue of part {part} is not at its place");
        }
        let complete = self.complete_captions(&record).unwrap();
        let again = self.video.version(page.generation).unwrap().captions_of(&complete).unwrap();
        assert_eq!(again.trim(), page.captions(WHOLE).trim(), "a cue is lost");
    }

    fn complete_captions(&self, record: &CaptionRecord) -> Option<String> {
        let sources = *self.video.caption_sources().get(&record.language)?;
        sources.join(sources.complete.map(|one| self.text(one)), sources.corrected.map(|one| self.text(one)))
    }

    fn text(&self, record: &CaptionRecord) -> String {
        self.read(&BlobSet::Caption(record.file.clone())).to_owned()
    }
}

#[test]
fn captions_and_chapters_of_a_broadcast_move_to_its_recording() {
    let mut world = World::new(0);
    world.has_faults = false;
    let live = world.playing_page();
    assert!(live.is_live);
    let text = live.captions(WHOLE);
    let record = caption("en", "").with_text(&text);
    let blob = (BlobSet::Caption(record.file.clone()), text);
    assert!(world.commit(Event::Captioned(record), vec![blob]));
    assert!(world.commit(Event::Described(live.chapters()), Vec::new()));

    world.check_that_work_ends();
    let recording = world.playing_page();
    assert_eq!(world.video.description, recording.chapters());
    assert_eq!(world.text(&world.video.captions[0]).trim(), recording.captions(WHOLE).trim());
}
