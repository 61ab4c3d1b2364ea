//! The model test: seeded sequences of all events, with crashes and with lost, late and repeated results.
//!
//! Every file has four parts. Every blob and every chapter consists of words that name a file and some of its parts. So the checks
//! know what viewers get without the model's own arithmetic.

mod broadcasts;
mod checks;
mod disasters;
mod earlier_release;
mod open_pages;
mod steps;
mod world;

use std::{collections::BTreeSet, ops::Range};

use self::world::World;
use super::Event;

const STEPS: usize = 40;
const KINDS_OF_EVENTS: usize = 44;

/// A new kind of event gets the next number here. The test then fails until a step commits it.
fn kind(event: &Event<'_>) -> usize {
    match event {
        Event::Received(..) => 0,
        Event::Planned(..) => 1,
        Event::Leased(..) => 2,
        Event::Grown(..) => 3,
        Event::Encoded(..) => 4,
        Event::Extended(..) => 5,
        Event::Failed(..) => 6,
        Event::Cut(..) => 7,
        Event::CutsUndone(..) => 8,
        Event::Replaced(..) => 9,
        Event::ReplacementCancelled => 10,
        Event::BroughtBack(..) => 11,
        Event::FormerFileDeleted(..) => 12,
        Event::FormerFilesExpired(..) => 13,
        Event::Captioned(..) => 14,
        Event::CaptionsDeleted(..) => 15,
        Event::TranscriptionRequested(..) => 16,
        Event::TranscriptionCancelled => 17,
        Event::Transcribed(..) => 18,
        Event::PosterChosen(..) => 19,
        Event::PosterReset => 20,
        Event::Described(..) => 21,
        Event::Reviewed => 22,
        Event::Deleted => 23,
        Event::Undeleted => 24,
        Event::Noted(..) => 25,
        Event::Restored(..) => 26,
        Event::Recovered(..) => 27,
        Event::Retried => 28,
        Event::SlidesQueued { .. } => 29,
        Event::SlidesRead(..) => 30,
        Event::SlidesHidden(..) => 31,
        Event::Broadcast(..) => 32,
        Event::EarlyExpired(..) => 33,
        Event::SoundChosen { .. } => 34,
        Event::VersionCaptioned(..) => 35,
        Event::VersionDescribed(..) => 36,
        Event::GenerationTaken(..) => 37,
        Event::EncodeTimeChosen(..) => 38,
        Event::Completed(..) => 39,
        Event::DeferredFailed(..) => 40,
        Event::Checked(..) => 41,
        Event::TakenDown => 42,
        Event::Reinstated => 43,
    }
}

fn run(seeds: Range<u64>) {
    let mut committed = BTreeSet::new();
    for seed in seeds {
        let mut world = World::new(seed);
        for _ in 0..STEPS {
            world.step();
            world.check();
            world.open_page();
        }
        world.check_that_work_ends();
        world.check_that_nothing_outlives_the_video();
        committed.append(&mut world.kinds);
    }
    assert_eq!(committed, (0..KINDS_OF_EVENTS).collect());
}

#[test]
fn first_thousand_lives_keep_all_guarantees() {
    run(0..1000);
}

#[test]
fn second_thousand_lives_keep_all_guarantees() {
    run(1000..2000);
}
