//! Compares the pages of a public site with 10,000 and 100,000 videos.

use std::time::Instant;

use anyhow::{Context as _, ensure};
use jiff::{SignedDuration, Timestamp};
use reqwest::Client;
use serde_json::{Value, json};
use triton_api::{UserId, VideoId};
use triton_records::{ChannelRecord, Handle, HandleRecord, RecordKey};
use triton_testkit::WebService;

use super::{WITHOUT_FILES, people::student, sign_up, wait_until_idle, write_records};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    library::speech,
    spread::Spread,
};

/// A debug build only shows that the case works.
const FEW: u32 = if cfg!(debug_assertions) { 2_000 } else { 10_000 };
const CHANNELS: u32 = 1_000;
const VISITS: u32 = 20;
const TOPICS: u32 = 50;
/// The size of a page on the website.
const CARDS: u32 = 24;

#[derive(Debug, Clone, Copy)]
enum Page {
    Home,
    Channel,
    Related,
    Watch,
    SitemapPart,
    SitemapIndex,
}

struct Site {
    web: WebService,
    client: Client,
    videos: Vec<VideoId>,
    /// The path of a full part of the sitemap.
    part: String,
}

pub(crate) fn growth(bench: &Bench) -> anyhow::Result<Outcome> {
    let goals = [
        ("public-home", Page::Home),
        ("public-channel", Page::Channel),
        ("public-related", Page::Related),
        ("public-watch", Page::Watch),
        ("public-sitemap", Page::SitemapPart),
    ];
    bench.runtime.block_on(async {
        let small = Site::start(FEW).await?;
        let large = Site::start(10 * FEW).await?;
        let mut findings = Vec::new();
        for (goal, page) in goals {
            let mut rounds = Vec::new();
            for _ in 0..=bench.rounds {
                rounds.push((small.milliseconds(page).await?, large.milliseconds(page).await?));
            }
            // The first round warms the caches.
            rounds.remove(0);
            let few = Spread::of(rounds.iter().map(|round| round.0));
            let many = Spread::of(rounds.iter().map(|round| round.1));
            println!("{page:?}: {few} ms with {FEW} videos, {many} ms with ten times as many");
            findings.push(Finding { goal, value: Spread::of(rounds.iter().map(|(few, many)| many / few)) });
        }
        findings
            .push(Finding { goal: "public-index", value: Spread::of([large.milliseconds(Page::SitemapIndex).await?]) });
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

impl Site {
    async fn start(count: u32) -> anyhow::Result<Self> {
        let mut web = WebService::start(WITHOUT_FILES).await;
        let (_, _, admin) = sign_up(&web.origin).await?;
        let videos: Vec<VideoId> = (0..count).map(|_| VideoId::generate()).collect();
        let mut records = Vec::new();
        let mut owners = Vec::new();
        for number in 0..CHANNELS {
            let person = student(number);
            let owner = serde_json::from_value(person[0].1["id"].clone())?;
            records.extend(person);
            records.extend(channel(number, owner)?);
            owners.push(owner);
        }
        let numbered = (0..).zip(&videos).zip(owners.iter().cycle());
        let of_videos = numbered.map(|((number, id), owner)| video(number, *id, *owner));
        write_records(&mut web, records.into_iter().chain(of_videos)).await?;
        wait_until_idle(&web).await?;

        let client = Client::new();
        let settings = json!({"description": "Talks", "show_views": true, "featured_videos": videos[..6]});
        let request = client.patch(format!("{}/api/v1/site", web.origin)).header("cookie", admin).json(&settings);
        request.send().await?.error_for_status()?;
        let index = web.text("/sitemap.xml").await;
        let part =
            index.split("<loc>").nth(2).and_then(|rest| rest.split_once('<')).context("the sitemap has no parts")?.0;
        let part = part.trim_start_matches(&web.origin).to_owned();
        Ok(Self { web, client, videos, part })
    }

    /// The mean time of the requests of one visit.
    async fn milliseconds(&self, page: Page) -> anyhow::Result<f64> {
        let began = Instant::now();
        for visit in 0..VISITS {
            for path in self.paths(page, visit) {
                let text = self
                    .client
                    .get(format!("{}{path}", self.web.origin))
                    .send()
                    .await?
                    .error_for_status()?
                    .text()
                    .await?;
                ensure!(path.contains("collections") || !text.contains(r#""items":[]"#), "{path} is empty");
            }
        }
        Ok(began.elapsed().as_secs_f64() * 1000.0 / f64::from(VISITS))
    }

    fn paths(&self, page: Page, visit: u32) -> Vec<String> {
        let video = self.videos[visit as usize * 7919 % self.videos.len()];
        let handle = handle(visit);
        let list = |query: &str| format!("/api/v1/videos?{query}");
        match page {
            Page::Home => vec![
                "/".to_owned(),
                "/api/v1/site/front-page".to_owned(),
                "/api/v1/collections".to_owned(),
                list(&format!("sort=published&limit={CARDS}")),
                list("sort=views&limit=12"),
            ],
            Page::Channel => vec![
                format!("/@{handle}"),
                format!("/api/v1/channels/{handle}"),
                format!("/api/v1/collections?channel={handle}"),
                // The channels of the small site have only ten videos.
                list(&format!("channel={handle}&sort=published&limit=10")),
            ],
            Page::Related => vec![format!("/api/v1/videos/{video}/related")],
            Page::Watch => vec![format!("/v/{video}"), format!("/api/v1/videos/{video}")],
            Page::SitemapPart => vec![self.part.clone()],
            Page::SitemapIndex => vec!["/sitemap.xml".to_owned()],
        }
    }
}

fn handle(number: u32) -> String {
    format!("maker{number}")
}

fn channel(number: u32, owner: UserId) -> anyhow::Result<[(RecordKey, Value); 2]> {
    let handle: Handle = handle(number).parse()?;
    let reservation = (RecordKey::handle(&handle), json!(HandleRecord { v: 1, owner }));
    let channel =
        ChannelRecord { name: format!("Maker {number}"), ..ChannelRecord::new(owner, handle, Timestamp::now()) };
    Ok([reservation, (RecordKey::channel(owner), json!(channel))])
}

fn video(number: u32, id: VideoId, owner: UserId) -> (RecordKey, Value) {
    let lines = speech::lines(number, 3);
    let record = json!({
        "v": 1, "id": id, "title": lines[0], "description": lines[1..].join("\n"), "visibility": "public", "state": "ready",
        "generation": 1, "created_at": Timestamp::now() - SignedDuration::from_mins(number.into()),
        "tags": ["talk", format!("topic {}", number % TOPICS)], "access": {"owner": owner},
        "original": {"len_bytes": number + 1, "file_name": "talk.mp4"},
        "published": {"generation": 1, "duration_ms": 60_000, "width": 1280, "height": 720, "renditions": [], "poster": true, "storyboard": false},
    });
    (RecordKey::video(id).into(), record)
}
