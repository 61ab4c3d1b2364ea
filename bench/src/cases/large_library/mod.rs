//! Measures lists and searches of a person in many groups, and the memory of a large ZIP file.

pub(super) mod attendance;
pub(super) mod comments;
pub(super) mod loans;
pub(super) mod people;
pub(super) mod public_site;
pub(super) mod table_dry_run;

use std::{
    fs::File,
    io::Write as _,
    process::Command,
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use jiff::{SignedDuration, Timestamp};
use reqwest::Client;
use serde_json::{Value, json};
use triton_api::{CollectionId, UserId, VideoId};
use triton_metadata::{
    journal::{Change, Etcd as EtcdMember, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store},
};
use triton_records::{CollectionRecord, RecordKey};
use triton_testkit::{Etcd, WebService, clips};

use super::{search_speed::percentiles, transcode::run};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    library::{WITHOUT_FILES, speech},
    process_usage::{cpu_time, peak_resident_bytes, resident_bytes},
    spread::Spread,
};

const VIDEOS: u32 = 100_000;
const COLLECTIONS: u32 = 2_000;
const GROUPS: u32 = 1_000;
/// The person is in every fifth group.
const GROUP_STEP: u32 = 5;
const REQUESTS: u32 = 300;
const RECORDS_PER_COMMIT: usize = 100;
const RECORDS_PER_ETCD_COMMIT: usize = 50;
const ORIGINAL_BYTES: u64 = 5_000_000_000;
const IDLE_SAMPLE: Duration = Duration::from_secs(3);
const IDLE_DEADLINE: Duration = Duration::from_secs(15 * 60);
const PASSWORD: &str = "a password for the benchmark";

pub(super) fn lists(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let mut web = WebService::start(WITHOUT_FILES).await;
        let (person, cookie, _) = sign_up(&web.origin).await?;
        let collections = fill(&mut web, person).await?;
        wait_until_idle(&web).await?;
        let client = Client::new();
        let p99 = async |what: &str, path: &dyn Fn(u32) -> String| {
            let mut times: Vec<Duration> = Vec::new();
            for number in 0..REQUESTS {
                let request = client.get(format!("{}/api/v1/{}", web.origin, path(number))).header("cookie", &cookie);
                let began = Instant::now();
                let page: Value = request.send().await?.error_for_status()?.json().await?;
                times.push(began.elapsed());
                ensure!(page["items"][0].is_object(), "{} is empty", path(number));
            }
            Ok(percentiles(what, times))
        };
        let mut list = 0.0_f64;
        for query in ["", "all=true", "all=true&sort=recorded", "all=true&tag=topic 0", "mine=true"] {
            list = list.max(p99(&format!("lists with `{query}`"), &|_| format!("videos?{query}")).await?);
        }
        let title = p99("lists by title", &|_| "videos?all=true&sort=title".to_owned()).await?;
        let known = |number: u32| collections[(number * GROUP_STEP) as usize];
        let inside = p99("lists of a collection", &|number| format!("collections/{}/videos", known(number))).await?;
        let overview = p99("lists of collections", &|_| "collections".to_owned()).await?;
        let search = p99("searches", &|number| format!("search?q={}", searched_words(number * 20))).await?;
        let findings = [
            ("library-list", list),
            ("library-title", title),
            ("library-collections", inside.max(overview)),
            ("library-search", search),
        ];
        Ok(Outcome {
            findings: findings.map(|(goal, ms)| Finding { goal, value: Spread::of([ms]) }).into(),
            ..Outcome::default()
        })
    })
}

/// The two longest words in the title of a video.
fn searched_words(video: u32) -> String {
    let title = speech::lines(video, 1).concat();
    let mut words: Vec<&str> = title.trim_end_matches('.').split(' ').collect();
    words.sort_by_key(|word| usize::MAX - word.len());
    words.into_iter().take(2).collect::<Vec<_>>().join(" ")
}

/// Creates an administrator and the person. Returns the person, their cookie, and the administrator's cookie.
pub(super) async fn sign_up(origin: &str) -> anyhow::Result<(UserId, String, String)> {
    let (admin, _) = post(origin, "setup", "", &json!({"name": "admin", "password": PASSWORD})).await?;
    let groups = (0..GROUPS / GROUP_STEP).map(|number| group(number * GROUP_STEP)).collect();
    let (person, cookie) = add_person(origin, &admin, "teacher", "creator", groups).await?;
    Ok((person, cookie, admin))
}

/// Returns the new person and their cookie.
async fn add_person(
    origin: &str,
    admin: &str,
    name: &str,
    role: &str,
    groups: Vec<String>,
) -> anyhow::Result<(UserId, String)> {
    let new = json!({"name": name, "password": PASSWORD, "role": role, "groups": groups});
    let person = serde_json::from_value(post(origin, "users", admin, &new).await?.1["id"].take())?;
    Ok((person, post(origin, "session", "", &json!({"name": name, "password": PASSWORD})).await?.0))
}

/// Returns the cookie and the body of the answer.
pub(super) async fn post(origin: &str, path: &str, cookie: &str, body: &Value) -> anyhow::Result<(String, Value)> {
    let request = Client::new().post(format!("{origin}/api/v1/{path}")).header("cookie", cookie).json(body);
    let answer = request.send().await?.error_for_status()?;
    let cookie = answer.headers().get("set-cookie").and_then(|cookie| cookie.to_str().ok()?.split(';').next());
    Ok((cookie.unwrap_or_default().to_owned(), answer.json().await?))
}

fn group(number: u32) -> String {
    format!("course {}", number % GROUPS)
}

/// Returns the collections.
async fn fill(web: &mut WebService, person: UserId) -> anyhow::Result<Vec<CollectionId>> {
    let ids: Vec<CollectionId> = (0..COLLECTIONS).map(|_| CollectionId::generate()).collect();
    write_records(web, collections(&ids, person).chain((0..VIDEOS).map(|number| video(number, &ids, person)))).await?;
    Ok(ids)
}

fn collections(ids: &[CollectionId], person: UserId) -> impl Iterator<Item = (RecordKey, Value)> {
    ids.iter().zip(0..).map(move |(id, number)| {
        let mut collection = CollectionRecord::new(*id, (number % 100 == 0).then_some(person), Timestamp::now());
        (collection.title, collection.access.groups) =
            (speech::lines(VIDEOS + number, 1).concat(), vec![group(number)]);
        (RecordKey::collection(*id).into(), json!(collection))
    })
}

/// Writes the records while the service is stopped.
pub(super) async fn write_records(
    web: &mut WebService,
    records: impl Iterator<Item = (RecordKey, Value)>,
) -> anyhow::Result<()> {
    web.process.kill();
    let store = Store::open(&web.data_dir().join("catalog.db"), Durability::EtcdCopy).await?;
    let (journal, began, mut records) = (SqliteJournal::new(store.clone()), Instant::now(), records.peekable());
    while records.peek().is_some() {
        let mut batch = records.by_ref().take(RECORDS_PER_COMMIT);
        journal
            .commit(
                batch.try_fold(Change::new(), |change, (key, record)| {
                    change.put_imported(key, Expect::Absent, &record)
                })?,
            )
            .await?;
    }
    store.close().await;
    println!("the records are written after {:.0?}", began.elapsed());
    let began = Instant::now();
    web.restart().await;
    println!("the service starts in {:.1?}", began.elapsed());
    Ok(())
}

/// After its start, a service goes through all records that it has not written itself.
async fn wait_until_idle(web: &WebService) -> anyhow::Result<()> {
    let began = Instant::now();
    loop {
        let before = cpu_time(web.process.pid())?;
        tokio::time::sleep(IDLE_SAMPLE).await;
        if cpu_time(web.process.pid())?.saturating_sub(before) < IDLE_SAMPLE / 10 {
            println!("the service is idle after {:.0?}", began.elapsed());
            return Ok(());
        }
        ensure!(began.elapsed() < IDLE_DEADLINE, "the service stays busy");
    }
}

/// Commits the records to a new etcd. Returns the size of a web service's copy, and that of etcd's file.
#[expect(clippy::cast_precision_loss, reason = "sizes of some megabytes")]
async fn stored_bytes(records: impl Iterator<Item = (RecordKey, Value)>) -> anyhow::Result<[f64; 2]> {
    let (etcd, dir, process) = (Etcd::start(1).await, tempfile::tempdir()?, uuid::Uuid::now_v7());
    let path = dir.path().join("replica.db");
    let store = Store::open(&path, Durability::EtcdCopy).await?;
    let own = serde_json::from_value(json!({"id": process, "slots": 0, "running": 0, "started_at": Timestamp::now()}))?;
    let member = EtcdMember::join(&etcd.url().parse()?, store.clone(), process, own, false).await?;
    let (journal, mut records) = (member.journal(), records.peekable());
    while records.peek().is_some() {
        let mut batch = records.by_ref().take(RECORDS_PER_ETCD_COMMIT);
        let change =
            batch.try_fold(Change::new(), |change, (key, record)| change.put_imported(key, Expect::Absent, &record))?;
        journal.commit(change).await?;
    }
    member.leave().await;
    store.close().await;
    let metrics = reqwest::get(format!("http://{}/metrics", etcd.endpoints()[0])).await?.text().await?;
    let etcd_bytes = metrics.lines().find_map(|line| line.strip_prefix("etcd_mvcc_db_total_size_in_bytes "));
    Ok([std::fs::metadata(path)?.len() as f64, etcd_bytes.context("etcd does not tell its size")?.parse()?])
}

/// Of 20 videos in a row, the first is public, three are shared with a group, and the others have the same home.
fn video(number: u32, collections: &[CollectionId], person: UserId) -> (RecordKey, Value) {
    let (id, lines, block) = (VideoId::generate(), speech::lines(number, 3), number / 20);
    let ago = |minutes: u32| Timestamp::now() - SignedDuration::from_mins(minutes.into());
    let groups = if (1..4).contains(&(number % 20)) { vec![group(block + number % 20)] } else { Vec::new() };
    let record = json!({
        "v": 1, "id": id, "title": speech::lines(number, 1).concat(), "description": lines[1..].join("\n"),
        "visibility": if number.is_multiple_of(20) { "public" } else { "private" }, "state": "ready", "generation": 1,
        "created_at": ago(VIDEOS - number), "recorded_at": ago(number * 7919 % VIDEOS), "tags": [format!("topic {}", block % 50)],
        "collection": (number % 20 >= 4).then(|| collections[block as usize % collections.len()]),
        "access": {"owner": if block.is_multiple_of(100) { person } else { UserId::LOCAL }, "groups": groups},
        "original": {"len_bytes": number + 1, "file_name": "lecture.mp4"},
        "published": {"generation": 1, "duration_ms": 60_000, "width": 1280, "height": 720, "renditions": [], "poster": true, "storyboard": false},
    });
    (RecordKey::video(id).into(), record)
}

pub(super) fn zip(bench: &Bench) -> anyhow::Result<Outcome> {
    let scratch = tempfile::tempdir_in(bench.scratch())?;
    let (original, archive) =
        (clips::clip(scratch.path(), "large.mp4", 1, "160x90"), scratch.path().join("videos.zip"));
    // A box of free space with a length of 64 bits. The file system stores none of its zeros.
    let mut file = File::options().append(true).open(&original)?;
    let rest_bytes = ORIGINAL_BYTES - file.metadata()?.len();
    file.write_all(&[&1_u32.to_be_bytes()[..], b"free", &rest_bytes.to_be_bytes()].concat())?;
    file.set_len(ORIGINAL_BYTES)?;
    let growth_bytes = bench.runtime.block_on(async {
        // The embedded node fills its cache from any read. That has a limit of its own.
        let mut web = WebService::start(&[WITHOUT_FILES, &["--node-cache-bytes", "0"]].concat()).await;
        let ids = [web.upload(&original).await.id, web.upload(&original).await.id];
        // The peak of the uploads must not count.
        web.process.kill();
        web.restart().await;
        let (before_bytes, began) = (resident_bytes(web.process.pid())?, Instant::now());
        let mut answer = reqwest::get(format!("{}/api/v1/download?ids={},{}", web.origin, ids[0], ids[1]))
            .await?
            .error_for_status()?;
        let mut file = File::create(&archive)?;
        while let Some(piece) = answer.chunk().await? {
            file.write_all(&piece)?;
        }
        ensure!(file.metadata()?.len() > 2 * ORIGINAL_BYTES, "the ZIP file is too short");
        println!("10 GB after {:.0?}", began.elapsed());
        Ok(peak_resident_bytes(web.process.pid())?.saturating_sub(before_bytes))
    })?;
    let verify = "import sys, zipfile; sys.exit(zipfile.ZipFile(sys.argv[1]).testzip())";
    run(Command::new("python3").args(["-c", verify]).arg(&archive)).context("the ZIP file is damaged")?;
    let value = Spread::of([f64::from(u32::try_from(growth_bytes / 1024)?) / 1024.0]);
    Ok(Outcome { findings: vec![Finding { goal: "zip-memory", value }], ..Outcome::default() })
}
