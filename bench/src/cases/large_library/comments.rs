//! Measures a page of a small and of a large discussion, and the space that comments take.

use std::time::Instant;

use anyhow::{Context as _, ensure};
use reqwest::Client;
use serde_json::{Value, json};
use triton_api::{CollectionId, CommentId, UserId, VideoId, rest::comment::CommentPage};
use triton_records::{CommentRecord, DiscussionId, RecordKey};
use triton_testkit::WebService;

use super::{WITHOUT_FILES, sign_up, stored_bytes, video, write_records};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

const REQUESTS: u32 = 100;
/// The length of the invented videos.
const DURATION_MS: u64 = 60_000;
/// The number of comments whose space is measured.
const STORED: u32 = if cfg!(debug_assertions) { 20_000 } else { 100_000 };
const PER_DISCUSSION: u32 = 50;
const MIB: f64 = 1024.0 * 1024.0;

pub(crate) fn pages(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let mut web = WebService::start(WITHOUT_FILES).await;
        let (_, cookie, _) = sign_up(&web.origin).await?;
        let (mut records, mut queries) = (Vec::new(), Vec::new());
        for count in [100, 10_000] {
            // The first video of the library is public, and the person does not manage it.
            let (key, mut record) = video(0, &[CollectionId::generate()], UserId::LOCAL);
            record["allow_comments"] = true.into();
            let video_id = key.video_id().context("the key of a video has its id")?;
            let comments = invented(DiscussionId { video_id, collection_id: None }, count, || UserId::LOCAL);
            let middle = comments[comments.len() / 2].0.as_str().replace("comment/", "?cursor=");
            queries.push([String::new(), middle].map(|query| format!("/api/v1/videos/{video_id}/comments{query}")));
            records.extend(comments.into_iter().chain([(key, record)]));
        }
        write_records(&mut web, records.into_iter()).await?;
        let (client, mut findings) = (Client::new(), Vec::new());
        for (at, goal) in ["comments-first", "comments-middle"].into_iter().enumerate() {
            let time = async |size: usize| {
                milliseconds(&client, &format!("{}{}", web.origin, queries[size][at]), &cookie).await
            };
            let mut rounds = Vec::new();
            for _ in 0..=bench.rounds {
                rounds.push((time(0).await?, time(1).await?));
            }
            // The first round warms the caches.
            let rounds = &rounds[1..];
            let (small, large) =
                (Spread::of(rounds.iter().map(|one| one.0)), Spread::of(rounds.iter().map(|one| one.1)));
            println!("{goal}: {small} ms with 100 comments, {large} ms with 10,000");
            findings.push(Finding { goal, value: Spread::of(rounds.iter().map(|(small, large)| large / small)) });
        }
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

/// The mean time of a full page.
async fn milliseconds(client: &Client, url: &str, cookie: &str) -> anyhow::Result<f64> {
    let began = Instant::now();
    for _ in 0..REQUESTS {
        let page: CommentPage =
            client.get(url).header("cookie", cookie).send().await?.error_for_status()?.json().await?;
        ensure!(page.items.len() == 20, "{url} has {} threads", page.items.len());
    }
    Ok(began.elapsed().as_secs_f64() * 1000.0 / f64::from(REQUESTS))
}

pub(crate) fn space(bench: &Bench) -> anyhow::Result<Outcome> {
    let people = [(); 1000].map(|()| UserId::generate());
    let comments = (0..STORED / PER_DISCUSSION).flat_map(|_| {
        let discussion = DiscussionId { video_id: VideoId::generate(), collection_id: Some(CollectionId::generate()) };
        invented(discussion, PER_DISCUSSION, || people[rand::random_range(0..people.len())])
    });
    let [sqlite_bytes, etcd_bytes] = bench.runtime.block_on(stored_bytes(comments))?;
    let finding = |(goal, bytes): (&'static str, f64)| {
        println!("{goal}: {:.0} bytes per comment", bytes / f64::from(STORED));
        Finding { goal, value: Spread::of([bytes / f64::from(STORED) * 1e6 / MIB]) }
    };
    let findings = [("comments-sqlite", sqlite_bytes), ("comments-etcd", etcd_bytes)].map(finding).into();
    Ok(Outcome { findings, ..Outcome::default() })
}

/// Comments of 100 characters. Each thread names a moment, and every third one has a reply.
fn invented(discussion: DiscussionId, count: u32, author: impl Fn() -> UserId) -> Vec<(RecordKey, Value)> {
    let mut thread = None;
    let comment = |number: u32| {
        let (id, mut record) = (
            CommentId::generate(),
            CommentRecord::new(discussion, author(), "Why is it?".repeat(10), jiff::Timestamp::now()),
        );
        if number % 4 == 3 {
            (record.reply_to, record.by_manager) = (thread, true);
        } else {
            (thread, record.answered) = (Some(id), number % 4 == 2);
            record.at_ms = Some(u64::from(number) * 7919 % DURATION_MS);
        }
        (CommentRecord::key(id), json!(record))
    };
    (0..count).map(comment).collect()
}
