//! Measures how long a worker needs to choose its next job from a short queue and from a long one.

use std::{path::Path, time::Instant};

use anyhow::ensure;
use serde_json::json;
use triton_api::{Generation, UserId, VideoId};
use triton_media::Plan;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{Event, JobRecord, Line, RecordKey, VideoRecord};

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

const OWNERS: usize = 10;
const CHOICES: u32 = 300;
const CANDIDATES: u32 = 8;

pub(super) fn hundredfold(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let short = queue(bench.scratch(), 1000).await?;
        let long = queue(bench.scratch(), 100_000).await?;
        let mut ratios = Vec::new();
        for round in 0..bench.rounds {
            let short_ms = choice_ms(&short).await?;
            let long_ms = choice_ms(&long).await?;
            println!("round {round}: {short_ms:.2} ms with 1,000 jobs, and {long_ms:.2} ms with 100,000");
            ratios.push(long_ms / short_ms);
        }
        Ok(Outcome { findings: vec![Finding { goal: "job-choice", value: Spread::of(ratios) }], ..Outcome::default() })
    })
}

async fn choice_ms(store: &Store) -> anyhow::Result<f64> {
    // The beginnings of videos are few and soon done, so workers mostly choose among the rest.
    let began = Instant::now();
    for _ in 0..CHOICES {
        for priorities in [i64::MIN..i64::MAX, Line::Regular.priorities(), Line::Bulk.priorities()] {
            let jobs = store.runnable_jobs(jiff::Timestamp::now(), priorities, &[], CANDIDATES).await?;
            ensure!(jobs.len() == CANDIDATES as usize, "the queue has too few jobs");
        }
    }
    Ok(began.elapsed().as_secs_f64() * 1000.0 / f64::from(3 * CHOICES))
}

/// A store with this many waiting jobs, of videos of 20 minutes. Every second owner imports them.
async fn queue(scratch: &Path, jobs_count: usize) -> anyhow::Result<Store> {
    let folder = scratch.join(format!("queue-{jobs_count}"));
    std::fs::create_dir_all(&folder)?;
    let store = Store::open(&folder.join("catalog.db"), Durability::Full).await?;
    let journal = SqliteJournal::new(store.clone());
    let video = json!({"index": 0, "codec": "h264", "width": 1920, "height": 1080, "frame_rate": "25", "frames": 30_000,
        "start": {"ticks": 0, "numerator": 1, "denominator": 1}, "interlaced": false, "pixel_format": "yuv420p",
        "colour": "bt709"});
    let plan = Plan::new(serde_json::from_value(json!({"demuxer": "mov", "video": video, "audio": []}))?).with_early();
    let owners: [UserId; OWNERS] = std::array::from_fn(|_| UserId::generate());
    let mut added = 0;
    for (position, owner) in owners.into_iter().enumerate().cycle() {
        let mut video = VideoRecord::uploading(VideoId::generate(), Some(owner), "lecture.mp4", jiff::Timestamp::now());
        video.apply(Event::Planned(Generation::new(1)), jiff::Timestamp::now())?;
        let mut jobs = JobRecord::of_plan(video.id, video.generation, &plan, jiff::Timestamp::now());
        store.queue_place(&video, Line::of(&plan, position % 2 == 0)).await?.assign(&plan, &mut jobs);
        let change = Change::new().put_imported(RecordKey::video(video.id), Expect::Absent, &video)?;
        journal.commit(jobs.iter().try_fold(change, |change, job| change.put(job.key(), Expect::Absent, job))?).await?;
        added += jobs.len();
        if added >= jobs_count {
            break;
        }
    }
    Ok(store)
}
