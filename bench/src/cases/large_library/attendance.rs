//! Compares the attendance lists of a course with 100 videos for 500 and for 5,000 people.

use std::{collections::BTreeMap, time::Instant};

use anyhow::ensure;
use jiff::Timestamp;
use reqwest::{Client, Response};
use serde_json::{Value, json};
use triton_api::{CollectionId, UserId, VideoId, rest::statistics::AttendancePage};
use triton_records::{CollectionRecord, RecordKey};
use triton_testkit::WebService;

use super::{WITHOUT_FILES, sign_up, video, write_records};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

/// A debug build only shows that the case works.
const FEW: usize = if cfg!(debug_assertions) { 50 } else { 500 };
const GROWTH: u8 = 10;
const COURSE_VIDEOS: u32 = 100;
const AUDIENCE: &str = "staff";
/// One bit for each of the 50 parts of a video.
const ALL_PARTS: u64 = (1 << 50) - 1;

struct Course {
    web: WebService,
    client: Client,
    cookie: String,
    id: CollectionId,
    people: usize,
}

pub(crate) fn growth(bench: &Bench) -> anyhow::Result<Outcome> {
    bench.runtime.block_on(async {
        let (small, large) = (Course::start(FEW).await?, Course::start(FEW * usize::from(GROWTH)).await?);
        let mut rounds = Vec::new();
        for _ in 0..=bench.rounds {
            rounds.push((small.seconds().await?, large.seconds().await?));
        }
        // The first round warms the caches.
        let rounds = &rounds[1..];
        let finding = |(at, goal): (usize, &'static str)| {
            let small = Spread::of(rounds.iter().map(|(small, _)| small[at]));
            let large = Spread::of(rounds.iter().map(|(_, large)| large[at]));
            println!("{goal}: {small} s for {FEW} people, {large} s for {GROWTH} times as many");
            let per_person = rounds.iter().map(|(small, large)| large[at] / small[at] / f64::from(GROWTH));
            Finding { goal, value: Spread::of(per_person) }
        };
        let findings = ["attendance-pages", "attendance-csv"].into_iter().enumerate().map(finding).collect();
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

impl Course {
    async fn start(people: usize) -> anyhow::Result<Self> {
        let mut web = WebService::start(WITHOUT_FILES).await;
        let (teacher, cookie, _) = sign_up(&web.origin).await?;
        let (id, since) = (CollectionId::generate(), Timestamp::now());
        let mut course = CollectionRecord::new(id, Some(teacher), Timestamp::now());
        (course.title, course.attendance_since) = ("Safety".to_owned(), Some(since));
        course.access.groups = vec![AUDIENCE.to_owned()];
        let mut records = vec![(RecordKey::collection(id).into(), json!(course))];
        for number in 0..COURSE_VIDEOS {
            let (key, mut record) = video(number, &[id], teacher);
            record["collection"] = json!(id);
            records.push((key, record));
        }
        let videos: Vec<VideoId> = records.iter().filter_map(|(key, _)| key.video_id()).collect();
        let parts: BTreeMap<_, _> = videos.iter().map(|video| (video, ALL_PARTS)).collect();
        let finished: BTreeMap<_, _> = videos.iter().map(|video| (video, since.as_second())).collect();
        let day = since.strftime("%F").to_string();
        let watched = json!({"v": 1, "since": since, "last_date": day, "parts": parts, "finished": finished});
        let of_people = (0..people).flat_map(|number| {
            let person = UserId::generate();
            let attended = (!number.is_multiple_of(5)).then(|| (RecordKey::attendance(id, person), watched.clone()));
            std::iter::once((RecordKey::user(person), user(person, number * 7919 % people))).chain(attended)
        });
        write_records(&mut web, records.into_iter().chain(of_people)).await?;
        Ok(Self { web, client: Client::new(), cookie, id, people })
    }

    /// The times of all pages, and of the CSV file.
    async fn seconds(&self) -> anyhow::Result<[f64; 2]> {
        let (began, mut listed, mut next) = (Instant::now(), 0, Some(String::new()));
        while let Some(cursor) = next {
            let answer = self.get(&format!("attendance?everybody=true&limit=100{cursor}")).await?;
            let page: AttendancePage = answer.json().await?;
            listed += page.items.len() + page.not_begun.map_or(0, |missing| missing.len());
            next = page.next_cursor.map(|cursor| format!("&cursor={cursor}"));
        }
        let (pages, began) = (began.elapsed(), Instant::now());
        let rows = self.get("attendance.csv?everybody=true").await?.text().await?.lines().skip(1).count();
        ensure!([listed, rows] == [self.people; 2], "the pages have {listed} people, and the file has {rows}");
        Ok([pages.as_secs_f64(), began.elapsed().as_secs_f64()])
    }

    async fn get(&self, rest: &str) -> anyhow::Result<Response> {
        let request = self.client.get(format!("{}/api/v1/collections/{}/{rest}", self.web.origin, self.id));
        Ok(request.header("cookie", &self.cookie).send().await?.error_for_status()?)
    }
}

fn user(id: UserId, number: usize) -> Value {
    json!({"v": 1, "id": id, "name": format!("person{number}"), "display_name": format!("Person {number}"),
        "role": "viewer", "groups": [AUDIENCE], "password_hash": null, "quota_bytes": null, "disabled": false,
        "created_at": Timestamp::now()})
}
