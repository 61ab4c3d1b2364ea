//! Lets all pupils of a school watch one video, and measures the service meanwhile.

use std::{cell::RefCell, rc::Rc, time::Duration};

use tokio::{
    task::JoinSet,
    time::{Instant, sleep, sleep_until},
};
use tokio_util::sync::CancellationToken;
use triton_testkit::MediaCache;

use super::{
    browser::Browser,
    pupil::{Pupil, Tally},
    school::School,
};
use crate::{
    harness::Bench,
    process_usage::{own_cpu_time, peak_resident_bytes},
};

const SETTLING: Duration = Duration::from_secs(5);
const COMMENT_EVERY_S: u32 = 20;

/// The tally covers the whole run. The rates cover the time after everybody has arrived.
pub(super) struct Watched {
    pub(super) tally: Tally,
    pub(super) cpu_ms_per_viewer_minute: f64,
    pub(super) commits_per_second: f64,
    pub(super) memory_mib: f64,
}

pub(super) async fn watch(
    bench: &Bench,
    school: &School,
    id: &str,
    cache: Option<&MediaCache>,
) -> anyhow::Result<Watched> {
    let tally = Rc::new(RefCell::new(Tally::default()));
    let end = CancellationToken::new();
    let mut pupils = JoinSet::new();
    let began = Instant::now();
    for number in 0..school.pupils {
        sleep_until(began + school.arrival_gap * number).await;
        let cache = cache.map(|cache| Browser::new(&cache.origin));
        let pupil = Pupil { site: Browser::new(&school.web.origin), cache, tally: Rc::clone(&tally) };
        pupils.spawn_local(pupil.watch(number, id.to_owned(), end.child_token()));
        if number % 500 == 499 {
            let Tally { watching, late, errors, .. } = *tally.borrow();
            println!("{} have arrived, {watching} watch; {late} late segments, {errors} errors", number + 1);
        }
    }
    sleep(SETTLING).await;
    let (cores, commits_per_second) = steady_rates(bench, school, id).await?;
    if let Ok(status) = school.get(&format!("videos/{id}/live")).await {
        println!("the service counts {} live viewers", status["viewers"]);
    }
    end.cancel();
    pupils.join_all().await;
    let tally = tally.take();
    println!("answers: {:?}", tally.answers);
    println!("{} watched, and {} of them got {} late segments", tally.watching, tally.disturbed, tally.late);
    println!("{} requests were told to wait", tally.refusal_times.len());
    anyhow::ensure!(tally.watching > 0, "nobody has watched");
    Ok(Watched {
        cpu_ms_per_viewer_minute: cores * 60_000.0 / f64::from(tally.watching),
        commits_per_second,
        memory_mib: f64::from(u32::try_from(peak_resident_bytes(school.web.process.pid())? >> 20)?),
        tally,
    })
}

/// The cores that the service uses without its ffmpeg, and its commits per second.
async fn steady_rates(bench: &Bench, school: &School, id: &str) -> anyhow::Result<(f64, f64)> {
    let cpu_times = || anyhow::Ok([own_cpu_time(school.web.process.pid())?, own_cpu_time(std::process::id())?]);
    let commits_before = school.commits().await?;
    let before = cpu_times()?;
    let began = Instant::now();
    for _ in 0..bench.audience.audience_seconds.div_ceil(COMMENT_EVERY_S) {
        school.comment(id).await?;
        sleep(Duration::from_secs(COMMENT_EVERY_S.into())).await;
    }
    let elapsed = began.elapsed();
    let after = cpu_times()?;
    let [service, generator] = [0, 1].map(|side| after[side].saturating_sub(before[side]).div_duration_f64(elapsed));
    println!("the service uses {service:.2} cores, and the generator {generator:.2} of its one");
    Ok((service, f64::from(school.commits().await? - commits_before) / elapsed.as_secs_f64()))
}
