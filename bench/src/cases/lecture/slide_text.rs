//! The slides and words that are found in a lecture, and the processor time for it.

use std::{path::Path, time::Duration};

use anyhow::ensure;
use triton_api::rest::slides::{Slide, SlidesState};
use triton_testkit::{SlideShow, WebService};

use super::{name, sources};
use crate::{
    case_outcome::{Finding, Outcome},
    cases::transcode::DEADLINE,
    harness::Bench,
    process_usage::{cpu_time, ended_children_cpu_time},
    spread::Spread,
};

const SLIDES: usize = 30;
const SLIDE_SECONDS: u32 = 6;

/// Encoding half an hour would take most of the run. So one lecture has all slides, and another one has the real pace.
pub(in crate::cases) fn thirty_slides(bench: &Bench) -> anyhow::Result<Outcome> {
    let (quick, paced) = (bench.scratch().join("thirty-slides.mp4"), bench.scratch().join("slide-per-minute.mp4"));
    SlideShow { seconds: &[SLIDE_SECONDS; SLIDES], height: 720, speaker_percent: 20 }.generate_for_encoding(&quick);
    SlideShow { seconds: &[60; 3], height: 720, speaker_percent: 20 }.generate_for_encoding(&paced);
    let (slides, _) = bench.runtime.block_on(read(&quick))?;
    let (paced_slides, cost) = bench.runtime.block_on(read(&paced))?;
    let (camera_slides, camera_cost) = bench.runtime.block_on(read(&sources::camera(bench.scratch())))?;
    ensure!((paced_slides.len(), camera_slides.len()) == (3, 0), "{paced_slides:?} {camera_slides:?}");
    let (mut found, mut all) = (0, 0);
    for number in 0..SLIDES {
        let middle_ms = (2 * number as u64 + 1) * u64::from(SLIDE_SECONDS) * 500;
        let slide = slides.iter().rfind(|slide| slide.start_ms <= middle_ms);
        found += u32::try_from(slide.map_or(0, |slide| SlideShow::words_found(number, &slide.text)))?;
        all += u32::try_from(SlideShow::words(number).len())?;
    }
    let once = |goal, value| Finding { goal, value: Spread::of([value]) };
    let findings = vec![
        once("slides-count", f64::from(u32::try_from(slides.len().abs_diff(SLIDES))?)),
        once("slides-words", 100.0 * f64::from(found) / f64::from(all)),
        once("slides-cpu", cost),
        once("slides-camera", camera_cost),
    ];
    Ok(Outcome { findings, ..Outcome::default() })
}

/// The slides, and the processor time of reading them relative to the encoding.
async fn read(clip: &Path) -> anyhow::Result<(Vec<Slide>, f64)> {
    let mut web = WebService::start_with_default_preset(&[]).await;
    let before = cpu_seconds(&web)?;
    let id = web.ready(web.upload(clip).await.id, DEADLINE).await.id;
    let encoding = cpu_seconds(&web)? - before;
    let readiness = format!("{}/readyz", web.origin);
    web.process.restart_with("--slides=on");
    web.process.wait_ready(&readiness, DEADLINE).await;
    let (before, client) = (cpu_seconds(&web)?, web.client());
    let (mut slides, began) = (client.read_slides(id).await?, std::time::Instant::now());
    while slides.state == SlidesState::Reading && began.elapsed() < DEADLINE {
        tokio::time::sleep(Duration::from_millis(500)).await;
        slides = client.slides(id).await?;
    }
    ensure!(slides.state == SlidesState::Done, "{slides:?}");
    let (reading, count) = (cpu_seconds(&web)? - before, slides.items.len());
    println!("{}: {count} slides in {reading:.1} s of processor time, after {encoding:.1} s of encoding", name(clip));
    Ok((slides.items, reading / encoding))
}

fn cpu_seconds(web: &WebService) -> anyhow::Result<f64> {
    Ok((cpu_time(web.process.pid())? + ended_children_cpu_time(web.process.pid())?).as_secs_f64())
}
