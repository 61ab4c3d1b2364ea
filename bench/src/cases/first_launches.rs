//! A lecture hall opens a new course from its learning platform, all at once.

use std::time::Instant;

use anyhow::Context as _;
use futures_util::{StreamExt as _, stream};
use serde_json::{Value, json};
use triton_api::rest::lti::route;
use triton_testkit::{Dialect, Etcd, LearningPlatform, Visit, WebService};

use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

const LEARNERS: u32 = 500;
const AT_ONCE: usize = 100;

pub(super) fn five_hundred(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let etcd = Etcd::start(1).await;
        let (alone, shared) = (launch_all(&[]).await?, launch_all(&["--metadata", &etcd.url()]).await?);
        let findings = [
            ("launches-sqlite", alone.seconds),
            ("launches-etcd", shared.seconds),
            ("launches-failed", f64::from(alone.failures + shared.failures)),
            ("launches-collections", f64::from(alone.collections.max(shared.collections))),
        ];
        let findings = findings.map(|(goal, value)| Finding { goal, value: Spread::of([value]) }).into();
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

struct Rush {
    seconds: f64,
    failures: u32,
    collections: u32,
}

async fn launch_all(arguments: &[&str]) -> anyhow::Result<Rush> {
    let web = WebService::start(&[arguments, &["--transcode-slots", "0"]].concat()).await;
    let (http, platform) =
        (reqwest::Client::builder().no_proxy().build()?, LearningPlatform::start(Dialect::Moodle).await);
    let url = |path: &str| format!("{}{path}", web.origin);
    let admin = json!({"name": "admin", "password": "correct horse battery"});
    let created = http.post(url("/api/v1/setup")).json(&admin).send().await?.error_for_status()?;
    let cookie =
        created.headers().get("set-cookie").context("no session")?.to_str()?.split(';').next().unwrap_or_default();
    let connection = http.post(url(route::PLATFORMS)).header("cookie", cookie).json(&platform.add_tool(&web.origin));
    connection.send().await?.error_for_status()?;

    let (began, mut failures) = (Instant::now(), 0);
    let launches = stream::iter(0..LEARNERS).map(|number| open_course(&http, &platform, &web.origin, number));
    for error in launches.buffer_unordered(AT_ONCE).collect::<Vec<_>>().await.into_iter().filter_map(Result::err) {
        println!("a launch failed: {error:#}");
        failures += 1;
    }
    let seconds = began.elapsed().as_secs_f64();
    let list: Value =
        http.get(url("/api/v1/collections?all=true")).header("cookie", cookie).send().await?.json().await?;
    Ok(Rush { seconds, failures, collections: list["items"].as_array().context("no collections")?.len().try_into()? })
}

async fn open_course(
    http: &reqwest::Client,
    platform: &LearningPlatform,
    origin: &str,
    learner: u32,
) -> anyhow::Result<()> {
    let step: Value = platform.launch(&Visit::learner(&learner.to_string(), "bio")).await.json().await?;
    let (token, course) = step["token"].as_str().zip(step["collection"].as_str()).with_context(|| step.to_string())?;
    http.get(format!("{origin}/api/v1/collections/{course}")).bearer_auth(token).send().await?.error_for_status()?;
    Ok(())
}
