//! Runs seeded sequences of changes, and checks the audience after each one.
//!
//! The world commits a change as the service does. After each step, every caller gets a grant for every video that they may watch.

mod catalog;
mod checks;
mod rights;
mod steps;
mod world;

use jiff::SignedDuration;
use triton_records::audience::Use;

use self::world::World;

const SEEDS: u64 = 10;
const STEPS: usize = 150;
/// The time between two steps. The real time of a run must not matter beside it.
const STEP: SignedDuration = SignedDuration::from_hours(24);

#[test]
fn no_change_lets_anybody_watch_more_than_they_may() {
    let mut ended_grants = 0;
    let mut awaited = Vec::new();
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        for _ in 0..STEPS {
            world.catalog.clock().advance(STEP.unsigned_abs());
            world.note_breaks();
            world.step();
            ended_grants += world.check_grants();
            awaited.extend(world.check_pending_edits());
            world.check_ids();
            world.issue_grants();
        }
    }
    assert!(ended_grants > 500, "too few grants have ended: {ended_grants}");
    for wanted in [Use::Find, Use::Watch, Use::Download] {
        let count = awaited.iter().filter(|one| **one == wanted).count();
        assert!(count > 500, "too few callers have waited for {wanted:?}: {count}");
    }
}
