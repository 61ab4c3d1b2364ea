//! Measures a whole school that watches at once: a lesson, a broadcast, through a cache, and beyond the service's capacity.

mod browser;
mod crowd;
mod pupil;
mod school;
mod taking_part;

use std::{cell::RefCell, convert::identity, path::PathBuf, rc::Rc, time::Duration};

use futures_util::future::join_all;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::{process::Command, runtime, task::LocalSet, time::Instant};
use triton_testkit::{Fault, MediaCache, Program, Proxy, StorageNode};

pub(super) use self::taking_part::taking_part;
use self::{
    browser::Browser,
    crowd::{Watched, watch},
    pupil::{Pupil, Tally},
    school::{School, Show},
};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

/// Loopback has no limit of its own. This is the default for one address on a machine with 2 GiB.
const ONE_ADDRESS: &str = "--connections-max=12288";

/// The options of the cases `audience`.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct AudienceOptions {
    /// Time for which an audience watches after its last arrival, in seconds
    #[arg(long, default_value_t = 60, value_name = "SECONDS", value_parser = clap::value_parser!(u32).range(20..=120))]
    audience_seconds: u32,
    /// Busy loops that share the core of the overloaded service. A fast machine needs more
    #[arg(long, default_value_t = 3, value_name = "N")]
    audience_rivals: u8,
    /// A release build of web-svc 0.4.0, for the case `audience-cost`
    #[arg(long, value_name = "FILE")]
    former_web_svc: Option<PathBuf>,
}

/// The id of each goal, and its value.
type Figures = Vec<(&'static str, f64)>;

pub(super) fn lesson(bench: &Bench) -> anyhow::Result<Outcome> {
    let goals = ["lesson-viewers", "lesson-errors", "lesson-late", "lesson-memory", "lesson-cpu", "lesson-start"];
    run(capacity(bench, Show::Lesson, 5000, goals))
}

pub(super) fn broadcast(bench: &Bench) -> anyhow::Result<Outcome> {
    let goals = [
        "broadcast-viewers",
        "broadcast-errors",
        "broadcast-late",
        "broadcast-memory",
        "broadcast-cpu",
        "broadcast-start",
    ];
    run(capacity(bench, Show::Broadcast, 2000, goals))
}

pub(super) fn commits(bench: &Bench) -> anyhow::Result<Outcome> {
    run(async { Ok(vec![("lesson-commits", attend(bench, Show::Lesson, 1000, identity).await?.commits_per_second)]) })
}

pub(super) fn cost(bench: &Bench) -> anyhow::Result<Outcome> {
    let Some(former) = &bench.audience.former_web_svc else {
        println!("this case needs --former-web-svc");
        return Ok(Outcome::default());
    };
    run(async {
        let old = attend(bench, Show::Broadcast, 300, |program| program.moved_to(former)).await?;
        let new = attend(bench, Show::Broadcast, 300, identity).await?;
        Ok(vec![("broadcast-cost", new.cpu_ms_per_viewer_minute / old.cpu_ms_per_viewer_minute)])
    })
}

pub(super) fn slow_storage(bench: &Bench) -> anyhow::Result<Outcome> {
    run(async {
        let node = StorageNode::start(None).await;
        let proxy = Proxy::start(node.url.as_str().trim_start_matches("http://").parse()?).await;
        let mut school = School::open(200, |program| program.arg(format!("--storage=http://{}", proxy.addr))).await?;
        let id = school.begin(bench, Show::Broadcast).await?;
        let usual = watch(bench, &school, &id, None).await?.tally.manifest_times;
        proxy.fault(Fault::Delay(Duration::from_millis(300)));
        let slow = watch(bench, &school, &id, None).await?.tally;
        Ok(vec![
            ("broadcast-slow-storage", median_ms(slow.manifest_times) / median_ms(usual)),
            ("broadcast-slow-undisturbed", 100.0 - percent(slow.disturbed, slow.watching)),
        ])
    })
}

pub(super) fn cache(bench: &Bench) -> anyhow::Result<Outcome> {
    run(async {
        let mut school = School::open(1000, identity).await?;
        let cache = MediaCache::start(&school.web.origin, &[]).await;
        let mut figures = Vec::new();
        for (show, goals) in [
            (Show::Lesson, ["cache-lesson-hits", "cache-lesson-late", "cache-lesson-cpu"]),
            (Show::Broadcast, ["cache-broadcast-hits", "cache-broadcast-late", "cache-broadcast-cpu"]),
        ] {
            let id = school.begin(bench, show).await?;
            let Watched { tally, cpu_ms_per_viewer_minute, .. } = watch(bench, &school, &id, Some(&cache)).await?;
            let values =
                [percent(tally.hits, tally.segments), percent(tally.late, tally.segments), cpu_ms_per_viewer_minute];
            figures.extend(goals.into_iter().zip(values));
        }
        Ok(figures)
    })
}

/// The service gets a part of one core, because the generator could not overload a whole one threefold.
pub(super) fn overload(bench: &Bench) -> anyhow::Result<Outcome> {
    run(async {
        let mut school = School::open(1400, |program| program.under("taskset", ["-c", "0"])).await?;
        let id = school.begin(bench, Show::Broadcast).await?;
        // Otherwise, loading the page would fill the service before many watch.
        school.arrival_gap *= 5;
        let rival =
            |_| Command::new("taskset").args(["-c", "0", "sh", "-c", "while :; do :; done"]).kill_on_drop(true).spawn();
        let _rivals = (0..bench.audience.audience_rivals).map(rival).collect::<Result<Vec<_>, _>>()?;
        let tally = watch(bench, &school, &id, None).await?.tally;
        Ok(vec![
            ("overload-viewers", tally.watching.into()),
            ("overload-factor", f64::from(school.pupils) / f64::from(tally.watching)),
            ("overload-first", 100.0 - percent(tally.first_disturbed, tally.first_watching)),
            ("overload-undisturbed", 100.0 - percent(tally.disturbed, tally.watching)),
            ("overload-late", percent(tally.late, tally.segments)),
            ("overload-errors", tally.errors.into()),
            ("overload-refusal", median_ms(tally.refusal_times)),
        ])
    })
}

pub(super) fn sign_in(_: &Bench) -> anyhow::Result<Outcome> {
    run(async {
        let school = School::open(500, identity).await?;
        let tally = Rc::new(RefCell::new(Tally::default()));
        let pupil = || Pupil { site: Browser::new(&school.web.origin), cache: None, tally: Rc::clone(&tally) };
        let began = Instant::now();
        join_all((0..school.pupils).map(async |number| pupil().sign_in(number).await)).await;
        let tally = tally.take();
        println!("answers: {:?}", tally.answers);
        Ok(vec![("sign-in-errors", tally.errors.into()), ("sign-in-time", began.elapsed().as_secs_f64())])
    })
}

async fn capacity(bench: &Bench, show: Show, pupils: u32, goals: [&'static str; 6]) -> anyhow::Result<Figures> {
    let Watched { tally, memory_mib, cpu_ms_per_viewer_minute, .. } =
        attend(bench, show, pupils, |program| program.arg(ONE_ADDRESS)).await?;
    let start_s = tally.start_times.iter().max().map_or(f64::NAN, Duration::as_secs_f64);
    let late = percent(tally.late, tally.segments);
    Ok(goals
        .into_iter()
        .zip([tally.watching.into(), tally.errors.into(), late, memory_mib, cpu_ms_per_viewer_minute, start_s])
        .collect())
}

async fn attend(
    bench: &Bench,
    show: Show,
    pupils: u32,
    adapt: impl FnOnce(Program) -> Program,
) -> anyhow::Result<Watched> {
    let mut school = School::open(pupils, adapt).await?;
    let id = school.begin(bench, show).await?;
    watch(bench, &school, &id, None).await
}

/// All viewers share one thread, so that the service keeps the other cores.
fn run(case: impl Future<Output = anyhow::Result<Figures>>) -> anyhow::Result<Outcome> {
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum })?;
    let figures = LocalSet::new().block_on(&runtime::Builder::new_current_thread().enable_all().build()?, case)?;
    let findings = figures.into_iter().map(|(goal, value)| Finding { goal, value: Spread::of([value]) }).collect();
    Ok(Outcome { findings, ..Outcome::default() })
}

fn percent(part: u32, all: u32) -> f64 {
    100.0 * f64::from(part) / f64::from(all)
}

fn median_ms(mut times: Vec<Duration>) -> f64 {
    times.sort_unstable();
    times.get(times.len() / 2).map_or(f64::NAN, |time| time.as_secs_f64() * 1000.0)
}
