//! Measures a flood of requests for accounts, and the likes of a large audience.

use std::{convert::identity, time::Duration};

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use reqwest::{Client, Method};
use serde_json::json;
use tokio::{
    time::{Instant, interval, sleep, timeout},
    try_join,
};

use super::{
    median_ms, run,
    school::{PASSWORD, School, Show, pupil_name},
};
use crate::{
    case_outcome::Outcome,
    cases::{large_library::post, transcode::DEADLINE},
    harness::Bench,
};

const PUPILS: u32 = 5000;
const REQUESTS: u32 = 10_000;
const REQUEST_GAP: Duration = Duration::from_millis(1);
const SIGN_INS: usize = 30;
const SIGN_IN_GAP: Duration = Duration::from_millis(200);
const AT_ONCE: usize = 8;

pub(in crate::cases) fn taking_part(bench: &Bench) -> anyhow::Result<Outcome> {
    run(async {
        let mut school = School::open(PUPILS, identity).await?;
        // Behind a proxy, the setup would have needed its code.
        school.web.process.add_args(["--trusted-proxy=127.0.0.1"]);
        school.web.restart().await;
        let id = school.begin(bench, Show::Lesson).await?;
        school.call(Method::PATCH, "site", json!({"allow_account_requests": true, "allow_likes": true})).await?;
        let quiet_ms = sign_in_ms(&school).await?;
        let (flooded_ms, ()) = try_join!(sign_in_ms(&school), flood(&school))?;
        let stored = school.get("account-requests").await?["items"].as_array().map_or(0, Vec::len);
        Ok(vec![
            ("requests-sign-in", flooded_ms / quiet_ms),
            ("requests-stored", u32::try_from(stored)?.into()),
            ("likes-commits", commits_of_likes(&school, &id).await?.into()),
        ])
    })
}

/// Only the administrator has a real hash of their password.
async fn sign_in_ms(school: &School) -> anyhow::Result<f64> {
    let mut times = Vec::new();
    for _ in 0..SIGN_INS {
        sleep(SIGN_IN_GAP).await;
        let began = Instant::now();
        post(&school.web.origin, "session", "", &json!({"name": "admin", "password": PASSWORD})).await?;
        times.push(began.elapsed());
    }
    Ok(median_ms(times))
}

/// Each request names another client, so only the limits of the whole site apply.
async fn flood(school: &School) -> anyhow::Result<()> {
    let http = Client::new();
    let mut ticks = interval(REQUEST_GAP);
    for number in 0..REQUESTS {
        ticks.tick().await;
        let new = json!({"name": "Nora", "email": format!("{number}@example.org")});
        let client = format!("198.18.{}.{}", number / 256, number % 256);
        let request = http.post(format!("{}/api/v1/account-requests", school.web.origin));
        let status = request.header("x-forwarded-for", client).json(&new).send().await?.status();
        anyhow::ensure!([202, 429].contains(&status.as_u16()), "a request for an account got {status}");
    }
    Ok(())
}

async fn commits_of_likes(school: &School, id: &str) -> anyhow::Result<u32> {
    let origin = &school.web.origin;
    let sign_in = async |number| {
        let person = json!({"name": pupil_name(number), "password": PASSWORD});
        post(origin, "session", "", &person).await.map(|(cookie, _)| cookie)
    };
    let cookies: Vec<String> = stream::iter(0..PUPILS).map(sign_in).buffer_unordered(2).try_collect().await?;
    let path = format!("videos/{id}/like");
    let http = Client::new();
    let before = school.commits().await?;
    let likes = stream::iter(cookies).map(async |cookie| {
        http.put(format!("{origin}/api/v1/{path}")).header("cookie", cookie).send().await?.error_for_status()
    });
    likes.buffer_unordered(AT_ONCE).map_ok(drop).try_collect::<()>().await?;
    timeout(DEADLINE, async {
        while school.get(&path).await?["count"] != PUPILS {
            sleep(Duration::from_secs(1)).await;
        }
        anyhow::Ok(())
    })
    .await??;
    Ok(school.commits().await? - before)
}
