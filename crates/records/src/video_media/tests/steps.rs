//! The things that owners, workers and the janitor do.

use std::sync::LazyLock;

use rand::{RngExt as _, seq::IndexedRandom as _};
use serde_json::json;
use triton_api::{
    Generation, VideoId,
    rest::{
        file_notice::{FileNotice, kind},
        video::{EncodeTime, FailureCause, VideoState},
    },
};

use super::world::{PART_MS, WHOLE, World, parts, ranges, set_of, word};
use crate::{
    BlobSet, BroadcastEvent, CaptionRecord, DeckRecord, Deferred, Event, JobRules, MovedCaptions, Occasion, Original,
    Published, SlidesRecord, TranscriptionRecord, VideoRecord, Work, video::caption_record::tests::caption,
};

/// A result of work, which knows only the state at its beginning.
#[derive(Debug, Clone)]
pub(super) enum Outcome {
    Plain(Event<'static>),
    Encoded(Generation, u8, Option<Deferred>),
    Heard(Generation, TranscriptionRecord, String),
    Read(SlidesRecord, String),
    Frame(VideoId, u64),
}

pub(super) fn published(generation: Generation, set: u8) -> Published {
    static SAMPLE: LazyLock<Published> = LazyLock::new(|| {
        let audio = json!({"name": "audio", "width": 0, "height": 0, "bitrate_bps": 1, "codecs": "mp4a.40.2"});
        let sample = json!({"generation": 1, "duration_ms": 1, "width": 2, "height": 2, "renditions": [audio],
            "poster": true, "storyboard": false});
        serde_json::from_value(sample).unwrap()
    });
    let (duration_ms, download_bytes) = (u64::from(set.count_ones()) * PART_MS, (set != WHOLE).then_some(1));
    Published { generation, duration_ms, download_bytes, ..SAMPLE.clone() }
}

impl World {
    pub(super) fn step(&mut self) {
        match self.rng.random_range(0..100) {
            0..22 => self.edit_files(),
            22..41 => self.edit_details(),
            41..46 => self.write_in_open_page(),
            46..70 => {
                for _ in 0..3 {
                    self.work();
                }
            }
            70..74 => self.fail_or_retry(),
            74..82 => {
                let recent = &self.outcomes[self.outcomes.len().saturating_sub(6)..];
                if let Some(late) = recent.choose(&mut self.rng).cloned() {
                    self.deliver(late);
                }
            }
            82..86 => self.empty_trash(),
            86..87 => self.report(Outcome::Plain(Event::EarlyExpired(self.now))),
            87..88 => self.collect_orphans(),
            88..89 => self.check_files(),
            89..92 => self.copy = Some(self.save()),
            92..95 => self.recover(),
            95..98 => self.back_up(),
            _ => self.restore(),
        }
    }

    fn edit_files(&mut self) {
        let former = self.video.former_files.choose(&mut self.rng).map(|former| former.original.id(self.video.id));
        match (self.rng.random_range(0..18), former) {
            (0..2, _) => {
                let (captions, blobs) = self.move_captions(WHOLE);
                if self.commit(Event::CutsUndone(captions), blobs) {
                    (self.file().shown, self.file().wanted) = (WHOLE, WHOLE);
                }
            }
            (2..5, _) => {
                let id = VideoId::generate();
                let file = Original {
                    len_bytes: self.add_file(id),
                    file_name: "b.mp4".to_owned(),
                    upload: Some(id),
                    keeps_sound: false,
                    watch_again: false,
                };
                if self.commit(Event::Replaced(file), vec![(BlobSet::Original(id), word(id, WHOLE))]) {
                    self.truth.replacement = Some(id);
                }
            }
            (5, _) => {
                let is_cancelled = self.commit(Event::ReplacementCancelled, Vec::new());
                self.truth.replacement.take_if(|_| is_cancelled);
            }
            (6..9, Some(file)) => {
                if self.commit(Event::BroughtBack(file), Vec::new()) {
                    (self.truth.playing, self.truth.replacement) = (file, None);
                }
            }
            (9, Some(file)) => drop(self.commit(Event::FormerFileDeleted(file), Vec::new())),
            (10, Some(_)) => drop(self.commit(Event::FormerFilesExpired(jiff::Timestamp::MAX), Vec::new())),
            (number @ (16 | 17), _) => drop(self.commit(Event::SoundChosen { is_mended: number == 16 }, Vec::new())),
            (11, _) if self.video.broadcast.is_some() => {
                self.commit(Event::Broadcast(BroadcastEvent::Expired), Vec::new());
            }
            _ => {
                let set = self.rng.random_range(1..WHOLE);
                if self.commit(Event::Cut(ranges(set)), Vec::new()) {
                    self.file().wanted = set;
                }
            }
        }
    }

    fn edit_details(&mut self) {
        let (file, shown, mut blobs) = (self.truth.playing, self.file().shown, Vec::new());
        let record = caption(["en", "de"].choose(&mut self.rng).unwrap(), "");
        let part = *parts(shown).collect::<Vec<_>>().choose(&mut self.rng).unwrap();
        let event = match self.rng.random_range(0..25) {
            _ if self.video.needs_review && !self.truth.is_guessed => Event::Reviewed,
            // A restore cannot move captions out of the time of a live generation.
            0..4 if self.video.plays_broadcast() => return,
            number @ 0..4 => {
                let text = self.playing_page().captions(if number == 0 { 1 << part } else { shown });
                let record = record.with_text(&text);
                blobs.push((BlobSet::Caption(record.file.clone()), text));
                Event::Captioned(record)
            }
            4 => Event::CaptionsDeleted(record.language),
            5..8 => return self.report(Outcome::Frame(file, part)),
            8 => {
                let name = VideoRecord::new_poster_name(None);
                blobs.push((BlobSet::Poster(name.clone()), "a drawing".to_owned()));
                Event::PosterChosen(file, name)
            }
            9 => Event::PosterReset,
            10..13 => Event::Described(self.playing_page().chapters()),
            13 => Event::Described("Monday".to_owned()),
            14 => Event::Described(format!("Hello\n{}", self.video.description)),
            15..18 => Event::TranscriptionRequested(Occasion::Request, None),
            18 => Event::TranscriptionCancelled,
            19..22 => Event::SlidesQueued { is_requested: true },
            22 => Event::SlidesHidden(!self.video.slides_hidden),
            _ if self.video.is_taken_down => Event::Reinstated,
            _ if self.video.deleted_at.is_some() => Event::Undeleted,
            _ if self.video.awaits_viewers() && self.rng.random() => Event::EncodeTimeChosen(EncodeTime::Always),
            23 => Event::TakenDown,
            _ => Event::Deleted,
        };
        self.commit(event, blobs);
    }

    fn move_captions(&self, set: u8) -> (Vec<MovedCaptions>, Vec<(BlobSet, String)>) {
        let (mut all, mut blobs) = (Vec::new(), Vec::new());
        let read = |record: &CaptionRecord| self.read(&BlobSet::Caption(record.file.clone())).to_owned();
        for sources in self.video.caption_sources().into_values() {
            let Some(text) = sources.join(sources.complete.map(read), sources.corrected.map(read)) else { continue };
            let (moved, texts) = sources.cut(text, &ranges(set));
            all.push(moved);
            blobs.extend(texts.into_iter().map(|(record, text)| (BlobSet::Caption(record.file), text)));
        }
        (all, blobs)
    }

    /// Writes the next plan, unless another process has done so.
    pub(super) fn plan(&mut self) -> Outcome {
        let source = match self.video.work() {
            Work::Encode => (self.video.file_in_work().id(self.video.id), WHOLE),
            Work::Cut(uncut, keep) => (self.plans[&uncut.generation].0, set_of(keep)),
        };
        let keeps_sound = match self.video.work() {
            Work::Encode => self.video.file_in_work().keeps_sound,
            Work::Cut(uncut, _) => self.keeps_sound[&uncut.generation],
        };
        if !self.plans.contains_key(&self.video.next_generation()) {
            self.keeps_sound.insert(self.video.next_generation(), keeps_sound);
        }
        self.plans.entry(self.video.next_generation()).or_insert(source);
        Outcome::Plain(Event::Planned(self.video.next_generation()))
    }

    /// Does the next piece of work. Returns false if there is none.
    pub(super) fn work(&mut self) -> bool {
        let generation = self.video.generation;
        let outcome = match (self.video.state, self.plans.get(&generation).copied()) {
            (VideoState::Queued, None) => self.plan(),
            (VideoState::Queued, Some(_)) => Outcome::Plain(Event::Leased(generation)),
            (VideoState::Processing, Some((file, set))) => {
                self.read(&BlobSet::Original(file));
                self.store(BlobSet::Generation(generation), word(file, set));
                let is_early = self.video.early_generation() == Some(generation);
                if is_early {
                    self.store(BlobSet::Early(generation), word(file, WHOLE));
                }
                let growing_since = Some(self.now);
                let beginning = Published { growing_since, is_early, ..published(generation, WHOLE) };
                self.report(Outcome::Plain(Event::Grown(beginning.clone())));
                self.outcomes.push(Outcome::Plain(Event::Extended(generation, beginning.renditions)));
                let may_wait = self.video.may_grow(generation) && self.video.encode.is_none();
                Outcome::Encoded(generation, set, self.deferred.filter(|_| may_wait))
            }
            (VideoState::Ready, _) if self.has_job(JobRules::FINALIZE_DEFERRED) => {
                Outcome::Plain(Event::Completed(Published { deferred: None, ..self.video.published.clone().unwrap() }))
            }
            (VideoState::Ready, _) if self.has_job(JobRules::SPEECH) => {
                let mut transcription = self.video.transcription.clone().unwrap();
                transcription.add_piece(1, true, 2);
                Outcome::Heard(generation, transcription, self.playing_page().captions(WHOLE))
            }
            (VideoState::Ready, _) if self.has_job(JobRules::SLIDES) => Outcome::Read(
                self.video.slides.clone().unwrap(),
                self.read(&BlobSet::Generation(generation)).to_owned(),
            ),
            _ => return false,
        };
        self.report(outcome);
        true
    }

    fn has_job(&self, rules: JobRules) -> bool {
        self.jobs.iter().any(|job| job.kind.rules() == rules && self.video.needs(job))
    }

    fn fail_or_retry(&mut self) {
        if self.video.missing_qualities().is_some() && self.rng.random() {
            return self.report(Outcome::Plain(Event::DeferredFailed(self.video.generation)));
        }
        if self.rng.random_ratio(1, 8) {
            return self.report(Outcome::Plain(Event::GenerationTaken(self.video.next_generation())));
        }
        let failure = Event::Failed(self.video.generation, FailureCause::Server, "It broke.".to_owned());
        // A new plan during the work is the one after a failed passthrough.
        let event = if self.video.state == VideoState::Failed { Event::Retried } else { failure };
        let outcome = if self.rng.random() { self.plan() } else { Outcome::Plain(event) };
        self.report(outcome);
    }

    fn report(&mut self, outcome: Outcome) {
        self.outcomes.push(outcome.clone());
        if !self.fault() {
            self.deliver(outcome);
        }
    }

    pub(super) fn deliver(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Plain(event) => drop(self.commit(event, Vec::new())),
            Outcome::Frame(file, part) => {
                let name = VideoRecord::new_poster_name(Some(part * PART_MS + 500));
                self.commit(
                    Event::PosterChosen(file, name.clone()),
                    vec![(BlobSet::Poster(name), word(file, 1_u8 << part))],
                );
            }
            Outcome::Read(slides, text) => {
                let (deck, is_complete) = (DeckRecord::new(1), slides.deck.is_some());
                let blobs = vec![(deck.text(), text.clone()), (deck.pictures(), text)];
                self.commit(Event::SlidesRead(SlidesRecord { deck: Some(deck), is_complete, ..slides }), blobs);
            }
            Outcome::Heard(generation, transcription, text) => {
                let record = caption("fr", ".auto.vtt").with_text(&text);
                let blob = (BlobSet::Caption(record.file.clone()), text);
                self.commit(Event::Transcribed(generation, transcription, Some(vec![record])), vec![blob]);
            }
            Outcome::Encoded(generation, set, deferred) => {
                let moves = set != WHOLE || self.video.playing_version().has_gaps();
                let (captions, blobs) = if moves { self.move_captions(set) } else { Default::default() };
                if let Some(next) = self.truth.replacement {
                    let written = self.written_words();
                    self.truth.files.get_mut(&next).unwrap().inherited.extend(written);
                }
                let kind = if self.keeps_sound[&generation] { kind::SOUND_AS_RECORDED } else { kind::SOUND_RAISED };
                let notices = vec![FileNotice::new(kind, "")];
                let complete = Published { notices, deferred, ..published(generation, set) };
                let is_committed = self.commit(Event::Encoded(complete, ranges(set), captions), blobs);
                if is_committed && self.video.state == VideoState::Ready {
                    self.truth.playing = self.truth.replacement.take().unwrap_or(self.truth.playing);
                    self.file().shown = self.file().wanted;
                }
            }
        }
    }
}
