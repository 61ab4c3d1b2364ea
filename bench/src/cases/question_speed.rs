//! Measures the ranked search, and checks its answers.

use std::time::Instant;

use anyhow::ensure;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use reqwest::Client;
use triton_api::{Page, rest::viewing::FoundVideo};
use triton_testkit::WebService;

use super::{
    large_library::sign_up,
    search_speed::{fill_and_index, percentiles},
};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    library::{LINE_SECONDS, Library, SHARED_STEP, WITHOUT_FILES, bilingual::Question},
    spread::Spread,
};

const QUESTIONS: u32 = 500;

pub(super) fn million_lines(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(measure(Library::LARGE.lines))
}

/// Only prints its figures, because this size has no goals.
pub(super) fn ten_million_lines(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(measure(10 * Library::LARGE.lines)).map(|_| Outcome::default())
}

async fn measure(lines: u32) -> anyhow::Result<Outcome> {
    let web = WebService::start(WITHOUT_FILES).await;
    let library = Library { lines, is_for_questions: true, ..Library::LARGE };
    fill_and_index(&web, library).await?;
    let (_, person, admin) = sign_up(&web.origin).await?;
    let (all_ms, all_right) = ask(&web.origin, library, &admin, 1).await?;
    let (few_ms, few_right) = ask(&web.origin, library, &person, SHARED_STEP).await?;
    let figures = [("questions-all", all_ms), ("questions-few", few_ms), ("questions-right", all_right.min(few_right))];
    let findings = figures.map(|(goal, value)| Finding { goal, value: Spread::of([value]) });
    Ok(Outcome { findings: findings.into(), ..Outcome::default() })
}

/// Asks as a person who may watch one of `step` videos. Returns the p99, and the percentage of right first moments.
async fn ask(origin: &str, library: Library, cookie: &str, step: u32) -> anyhow::Result<(f64, f64)> {
    let (client, url) = (Client::new(), format!("{origin}/api/v1/search?match=best"));
    let (mut random, mut times) = (StdRng::seed_from_u64(u64::from(u32::MAX)), Vec::new());
    let (mut right, mut mistakes, mut corrected) = (0_u32, 0_u32, 0_u32);
    for count in 0..QUESTIONS {
        let video = random.random_range(0..library.videos / step) * step;
        let Question { text, line, mistyped } =
            Question::about(video, library.lines, count.is_multiple_of(5), &mut random);
        let request = client.get(&url).query(&[("q", &text)]).header("cookie", cookie);
        let began = Instant::now();
        let page: Page<FoundVideo> = request.send().await?.error_for_status()?.json().await?;
        times.push(began.elapsed());
        ensure!(!page.items.is_empty(), "`{text}` finds nothing");
        let is_allowed = |found: &FoundVideo| number(found).is_some_and(|number| number.is_multiple_of(step));
        ensure!(page.items.iter().all(is_allowed), "`{text}` finds a hidden video");
        let best = &page.items[0];
        let best_line = best.sentences.first().map(|sentence| sentence.start_ms / 1000 / LINE_SECONDS);
        right += u32::from(number(best) == Some(video) && best_line.is_some_and(|at| at.abs_diff(line as u64) <= 1));
        mistakes += u32::from(mistyped.is_some());
        corrected += u32::from(mistyped.is_some_and(|word| best.matched_words.contains(&word)));
    }
    let p99 = percentiles(&format!("questions in {} videos", library.videos / step), times);
    println!("{right} have the right moment first; the first video marks {corrected} of {mistakes} mistyped words");
    Ok((p99, f64::from(100 * right) / f64::from(QUESTIONS)))
}

/// The number at the end of a video's title.
fn number(found: &FoundVideo) -> Option<u32> {
    found.video.title.strip_suffix(')')?.rsplit_once('(')?.1.parse().ok()
}
