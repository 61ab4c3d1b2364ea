//! Measures lists and searches in the same library without loans, with loans, and with a large internal borrower.

use std::time::Instant;

use anyhow::{Context as _, ensure};
use jiff::Timestamp;
use reqwest::Client;
use serde_json::{Value, json};
use triton_api::{CollectionId, rest::video::Visibility};
use triton_records::{CollectionRecord, EntriesRecord, RecordKey};
use triton_testkit::WebService;

use super::{
    COLLECTIONS, VIDEOS, WITHOUT_FILES, add_person, collections, group, searched_words, sign_up, video,
    wait_until_idle, write_records,
};
use crate::{
    case_outcome::{Finding, Outcome},
    cases::search_speed::percentiles,
    harness::Bench,
    spread::Spread,
};

/// A debug build only shows that the case works.
const LIBRARY_VIDEOS: u32 = if cfg!(debug_assertions) { VIDEOS / 50 } else { VIDEOS };
/// The number of lists of each kind.
const LIST_REQUESTS: u32 = if cfg!(debug_assertions) { 3 } else { 300 };
/// The number of searches of each kind in one round.
const REQUESTS: u32 = if cfg!(debug_assertions) { 3 } else { 10 };
/// So few videos are public that a person without groups finds almost nothing.
const PUBLIC_STEP: u32 = 4_000;
/// The pupil is in the groups from 1 to this one.
const PUPIL_GROUPS: u32 = 10;

/// A name, and the path of each request by its number.
type Kind = (&'static str, fn(u32) -> String);

const LISTS: [Kind; 6] = [
    ("default list", |_| "videos".to_owned()),
    ("all videos", |_| "videos?all=true".to_owned()),
    ("by recording", |_| "videos?all=true&sort=recorded".to_owned()),
    ("by title", |_| "videos?all=true&sort=title".to_owned()),
    ("by tag", |number| format!("videos?all=true&tag=topic {}", number % 50)),
    ("collections", |_| "collections".to_owned()),
];
const SEARCHES: [Kind; 2] = [
    ("search for two words", |number| format!("search?q={}", searched_words(number * 7))),
    ("search for a frequent word", |_| "search?q=topic".to_owned()),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Loans {
    None,
    ToClasses,
    /// One internal collection gets three of ten loans, which is as many as it can take.
    AlsoToEverybody,
}

#[derive(Clone, Copy, Debug)]
enum Person {
    Pupil,
    Newcomer,
    Teacher,
}

struct Installation {
    web: WebService,
    client: Client,
    /// In the order of [`Person`].
    cookies: [String; 3],
    pupils_course: CollectionId,
}

pub(crate) fn a_third(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let plain = Installation::start(Loans::None).await?;
        let classes = Installation::start(Loans::ToClasses).await?;
        let everybody = Installation::start(Loans::AlsoToEverybody).await?;
        ensure!(classes.course_videos().await? > plain.course_videos().await?, "the pupil finds no lent video");
        for installation in [&plain, &classes, &everybody] {
            wait_until_idle(&installation.web).await?;
        }
        let comparisons = [
            (["loans-pupil-list", "loans-pupil-search"], Person::Pupil, &classes),
            (["loans-newcomer-list", "loans-newcomer-search"], Person::Newcomer, &classes),
            (["loans-teacher-list", "loans-teacher-search"], Person::Teacher, &classes),
            (["loans-internal-list", "loans-internal-search"], Person::Pupil, &everybody),
        ];
        let mut findings = Vec::new();
        for ([list_goal, search_goal], person, lent) in comparisons {
            println!("{list_goal}:");
            let mut slowest_ms = 0.0_f64;
            for kind in &LISTS {
                slowest_ms = slowest_ms.max(p99_ms(lent, person, kind).await?);
            }
            findings.push(Finding { goal: list_goal, value: Spread::of([slowest_ms]) });
            let mut ratios = Vec::new();
            for kind in &SEARCHES {
                ratios.push(ratio(bench.rounds, [&plain, lent], person, kind).await?);
            }
            let value = ratios.into_iter().max_by(|a, b| a.median.total_cmp(&b.median)).context("no requests")?;
            findings.push(Finding { goal: search_goal, value });
        }
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

async fn p99_ms(installation: &Installation, person: Person, (name, path): &Kind) -> anyhow::Result<f64> {
    let mut times = Vec::new();
    for number in 0..LIST_REQUESTS {
        let began = Instant::now();
        installation.get(person, &path(number)).await?;
        times.push(began.elapsed());
    }
    Ok(percentiles(name, times))
}

/// The median time of the second side, relative to the first. The sides take turns with each request.
async fn ratio(rounds: u32, sides: [&Installation; 2], person: Person, (name, path): &Kind) -> anyhow::Result<Spread> {
    let mut medians_ms = Vec::new();
    for round in 0..rounds {
        let mut times_ms = [Vec::new(), Vec::new()];
        for number in 0..REQUESTS {
            let path = path(round * REQUESTS + number);
            for side in if number.is_multiple_of(2) { [0, 1] } else { [1, 0] } {
                let began = Instant::now();
                sides[side].get(person, &path).await?;
                times_ms[side].push(began.elapsed().as_secs_f64() * 1e3);
            }
        }
        medians_ms.push(times_ms.map(|times| Spread::of(times).median));
    }
    let ratio = Spread::of(medians_ms.iter().map(|[plain, lent]| lent / plain));
    let [plain, lent] = [0, 1].map(|side| Spread::of(medians_ms.iter().map(|round| round[side])).median);
    println!("  {name}: {plain:.1} ms without loans, {lent:.1} ms with them, ratio {ratio}");
    Ok(ratio)
}

impl Installation {
    async fn start(loans: Loans) -> anyhow::Result<Self> {
        let mut web = WebService::start(WITHOUT_FILES).await;
        let (teacher, teachers_cookie, admin) = sign_up(&web.origin).await?;
        let groups = (1..=PUPIL_GROUPS).map(group).collect();
        let pupil = add_person(&web.origin, &admin, "pupil", "viewer", groups).await?.1;
        let newcomer = add_person(&web.origin, &admin, "newcomer", "viewer", Vec::new()).await?.1;

        let ids: Vec<CollectionId> = (0..COLLECTIONS).map(|_| CollectionId::generate()).collect();
        let mut internal = CollectionRecord::new(CollectionId::generate(), None, Timestamp::now());
        (internal.title, internal.visibility) = ("For everybody".to_owned(), Visibility::Internal);
        let videos = (0..LIBRARY_VIDEOS).map(|number| {
            let (key, mut record) = video(number, &ids, teacher);
            record["visibility"] = json!(if number.is_multiple_of(PUBLIC_STEP) { "public" } else { "private" });
            if loans != Loans::None && number.is_multiple_of(3) {
                let is_internal = loans == Loans::AlsoToEverybody && (12..=18).contains(&(number % 30));
                let borrower = if is_internal { internal.id } else { ids[borrower_of(number) as usize] };
                record["loans"] =
                    json!([{"collection": borrower, "lender": null, "created_at": Timestamp::now(), "epoch": 1}]);
            }
            (key, record)
        });
        let records = collections(&ids, teacher).chain([(RecordKey::collection(internal.id).into(), json!(internal))]);
        let videos: Vec<(RecordKey, Value)> = videos.collect();
        let lent = videos.iter().filter(|(_, record)| record["loans"][0]["collection"] == json!(internal.id));
        let order = lent.rev().filter_map(|(key, _)| key.video_id()).collect();
        let entries = (RecordKey::entries(internal.id), json!(EntriesRecord { order, ..EntriesRecord::default() }));
        write_records(&mut web, records.chain(videos).chain([entries])).await?;
        let cookies = [pupil, newcomer, teachers_cookie];
        Ok(Self { web, client: Client::new(), cookies, pupils_course: ids[PUPIL_GROUPS as usize] })
    }

    async fn course_videos(&self) -> anyhow::Result<Option<u64>> {
        Ok(self.get(Person::Pupil, &format!("collections/{}", self.pupils_course)).await?["video_count"].as_u64())
    }

    async fn get(&self, person: Person, path: &str) -> anyhow::Result<Value> {
        let request = self.client.get(format!("{}/api/v1/{path}", self.web.origin));
        let answer = request.header("cookie", &self.cookies[person as usize]).send().await?;
        Ok(answer.error_for_status()?.json().await?)
    }
}

/// Spreads the loans evenly over the collections, and avoids the home of the video.
fn borrower_of(video: u32) -> u32 {
    let (borrower, home) = (video / 3 % COLLECTIONS, video / 20 % COLLECTIONS);
    if borrower == home { (borrower + 1) % COLLECTIONS } else { borrower }
}
