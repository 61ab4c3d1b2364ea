//! Runs seeded sequences of changes in memory, and checks the audience after each one.
//!
//! The world commits a change as the service does. After each step, every caller gets a grant for every video that they may watch.

mod checks;
mod steps;
mod world;

use jiff::SignedDuration;
use triton_api::clock;

use self::world::World;

const SEEDS: u64 = 10;
const STEPS: usize = 150;
/// The time between two steps. The real time of a run must not matter beside it.
const STEP: SignedDuration = SignedDuration::from_hours(24);

#[test]
fn no_change_lets_anybody_watch_more_than_they_may() {
    let (mut ended_grants, mut waiting_callers) = (0, 0);
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        for _ in 0..STEPS {
            clock::advance(STEP.unsigned_abs());
            world.step();
            ended_grants += world.check_grants();
            waiting_callers += world.check_pending_edits();
            world.check_ids();
            world.issue_grants();
        }
    }
    assert!(ended_grants > 500 && waiting_callers > 500, "too little was tried: {ended_grants}, {waiting_callers}");
}
