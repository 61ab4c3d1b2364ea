//! Runs the real planner, replacer, rounds and repairs against seeded clusters in memory.
//!
//! Only the nodes and the writer are simulated, and the tables have fewer partitions. `TRITON_MODEL_SEEDS=0..10000`
//! runs other seeds.

mod deletes;
mod events;
mod leader;
mod mistakes;
mod operator;
mod promises;
mod world;

use std::{
    ops::Range,
    panic::{AssertUnwindSafe, catch_unwind},
};

use rand::RngExt;

use self::world::{Safeguards, World};

const SEEDS: Range<u64> = 0..30;
const EVENTS_MAX: usize = 16;

fn run(world: &mut World) {
    world.check_healing();
    // The advice needs many plans, so each seed follows it after another number of events.
    for _ in 0..world.random.random_range(0..=EVENTS_MAX) {
        world.random_event();
        world.check_blobs();
        world.check_survival();
    }
    world.follow_advice();
    world.check_blobs();
    world.check_health();
    world.check_healing();
}

#[test]
fn cluster_keeps_its_promises_through_seeded_events() {
    let seeds = std::env::var("TRITON_MODEL_SEEDS").map_or(SEEDS, |text| {
        let (first, end) = text.split_once("..").expect("seeds are written as FIRST..END");
        first.parse().unwrap()..end.parse().unwrap()
    });
    let mut failures = Vec::new();
    for seed in seeds {
        let mut world = World::new(seed, Safeguards::ALL);
        if catch_unwind(AssertUnwindSafe(|| run(&mut world))).is_err() {
            failures.push(format!("seed {seed}: {}", world.story.join("; ")));
        }
    }
    assert!(failures.is_empty(), "{} seeds fail:\n{}", failures.len(), failures.join("\n"));
}

/// The first broken promise ends the search.
fn run_events(safeguards: Safeguards) {
    for seed in 0..300 {
        let mut world = World::new(seed, safeguards);
        for _ in 0..EVENTS_MAX {
            world.random_event();
            world.check_blobs();
        }
    }
}

#[test]
#[should_panic(expected = "an acknowledged blob is lost")]
fn forced_removal_without_listings_is_noticed() {
    run_events(Safeguards { lists_before_removal: false, ..Safeguards::ALL });
}

#[test]
#[should_panic(expected = "a deleted blob is back")]
fn node_that_ignores_its_age_is_noticed() {
    run_events(Safeguards { checks_age: false, ..Safeguards::ALL });
}
