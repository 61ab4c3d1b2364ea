//! Compares the requests of the page with 10,000 and 100,000 people, and measures the space that people take.

use std::time::Instant;

use anyhow::{Context as _, ensure};
use jiff::{SignedDuration, Timestamp};
use reqwest::{Client, Method};
use serde_json::{Value, json};
use triton_api::{BlobHash, CollectionId, PlatformId, UserId, VideoId};
use triton_records::RecordKey;
use triton_testkit::WebService;

use super::{PASSWORD, WITHOUT_FILES, post, sign_up, stored_bytes, write_records};
use crate::{
    case_outcome::{Finding, Outcome},
    harness::Bench,
    spread::Spread,
};

/// A debug build only shows that the case works.
const FEW: u32 = if cfg!(debug_assertions) { 1_000 } else { 10_000 };
const REQUESTS: u32 = if cfg!(debug_assertions) { 2 } else { 30 };
const CLASSES: u32 = 500;
const FIRST_NAMES: u32 = 200;
const SYLLABLES: [&str; 20] = [
    "an", "be", "chi", "do", "el", "fa", "gu", "ha", "is", "jo", "ka", "li", "mo", "ne", "or", "pa", "ri", "su", "to",
    "vi",
];
/// The number of people whose space is measured.
const STORED: u32 = 20_000;
const MIB: f64 = 1024.0 * 1024.0;

/// One action of a person on the page.
#[derive(Debug, Clone, Copy)]
enum Action {
    SignIn,
    OpenPeople,
    NextPage,
    ChooseGroup,
    FindPeople(Text),
    OpenShares,
    FindSharees(Text),
    SaveShare,
}

#[derive(Debug, Clone, Copy)]
enum Text {
    Rare,
    FirstName,
    Common,
    Group,
    /// Two characters that nobody has.
    Absent,
}

struct Site {
    web: WebService,
    client: Client,
    admin: String,
    teacher: String,
    collection: String,
    cursor: String,
}

pub(crate) fn growth(bench: &Bench) -> anyhow::Result<Outcome> {
    let texts = [Text::Rare, Text::FirstName, Text::Common, Text::Group, Text::Absent];
    let goals = [
        ("people-sign-in", vec![Action::SignIn]),
        ("people-page", vec![Action::OpenPeople, Action::NextPage, Action::ChooseGroup]),
        ("people-search", texts.map(Action::FindPeople).to_vec()),
        ("people-share", vec![Action::OpenShares, Action::SaveShare]),
        ("people-share-search", texts.map(Action::FindSharees).to_vec()),
    ];
    bench.runtime.block_on(async {
        let (small, large) = (Site::start(FEW).await?, Site::start(10 * FEW).await?);
        let mut findings = Vec::new();
        for (goal, actions) in goals {
            let mut ratios = Vec::new();
            for action in actions {
                let mut rounds = Vec::new();
                for _ in 0..=bench.rounds {
                    rounds.push((small.milliseconds(action).await?, large.milliseconds(action).await?));
                }
                // The first round warms the caches.
                let rounds = &rounds[1..];
                let (few, many) =
                    (Spread::of(rounds.iter().map(|one| one.0)), Spread::of(rounds.iter().map(|one| one.1)));
                println!("{action:?}: {few} ms with {FEW} people, {many} ms with ten times as many");
                ratios.push(Spread::of(rounds.iter().map(|(few, many)| many / few)));
            }
            let worst = ratios.into_iter().max_by(|one, other| one.median.total_cmp(&other.median));
            findings.extend(worst.map(|value| Finding { goal, value }));
        }
        Ok(Outcome { findings, ..Outcome::default() })
    })
}

pub(crate) fn space(bench: &Bench) -> anyhow::Result<Outcome> {
    let (platform, courses) = (PlatformId::generate(), [(); 1000].map(|()| CollectionId::generate()));
    let records = (0..STORED).flat_map(|number| learner(number, platform, &courses));
    let [sqlite_bytes, etcd_bytes] = bench.runtime.block_on(stored_bytes(records))?;
    let finding = |(goal, bytes): (&'static str, f64)| {
        println!("{goal}: {:.0} bytes per person", bytes / f64::from(STORED));
        Finding { goal, value: Spread::of([bytes / f64::from(STORED) * 1e5 / MIB]) }
    };
    let findings = [("people-sqlite", sqlite_bytes), ("people-etcd", etcd_bytes)].map(finding).into();
    Ok(Outcome { findings, ..Outcome::default() })
}

impl Site {
    async fn start(people: u32) -> anyhow::Result<Self> {
        let mut web = WebService::start(WITHOUT_FILES).await;
        let (_, teacher, admin) = sign_up(&web.origin).await?;
        write_records(&mut web, (0..people).flat_map(student)).await?;
        let new = json!({"title": "Algebra", "shared_with": {"users": [user_name(CLASSES)], "groups": ["year 1"]},
            "editors": {"users": [user_name(0)], "groups": ["class 7"]}});
        let (_, collection) = post(&web.origin, "collections", &teacher, &new).await?;
        let collection = format!("collections/{}", collection["id"].as_str().context("a collection has an id")?);
        let mut site = Self { web, client: Client::new(), admin, teacher, collection, cursor: String::new() };
        let page: Value = serde_json::from_slice(&site.get("users?limit=100", &site.admin).await?)?;
        page["next_cursor"].as_str().context("the list has one page")?.clone_into(&mut site.cursor);
        Ok(site)
    }

    /// The mean time of an action.
    async fn milliseconds(&self, action: Action) -> anyhow::Result<f64> {
        let began = Instant::now();
        for _ in 0..REQUESTS {
            self.perform(action).await.with_context(|| format!("{action:?}"))?;
        }
        Ok(began.elapsed().as_secs_f64() * 1000.0 / f64::from(REQUESTS))
    }

    async fn perform(&self, action: Action) -> anyhow::Result<()> {
        let (admin, teacher) = (&self.admin, &self.teacher);
        let (paths, cookie) = match action {
            Action::SignIn => {
                return self.send(Method::POST, "session", "", json!({"name": "admin", "password": PASSWORD})).await;
            }
            Action::SaveShare => {
                let shared_with = json!({"users": [user_name(CLASSES)], "groups": ["year 1", "class 8"]});
                self.send(Method::PATCH, &self.collection, teacher, json!({"shared_with": shared_with})).await?;
                // The next request has to add the group again.
                let shared_with = json!({"users": [user_name(CLASSES)], "groups": ["year 1"]});
                return self.send(Method::PATCH, &self.collection, teacher, json!({"shared_with": shared_with})).await;
            }
            Action::OpenPeople => (["users?limit=100", "groups", "invitations"].map(str::to_owned).to_vec(), admin),
            Action::NextPage => (vec![format!("users?limit=100&cursor={}", self.cursor)], admin),
            Action::ChooseGroup => (vec!["users?group=year 3&limit=100".to_owned()], admin),
            Action::FindPeople(text) => (vec![format!("users?q={}&exact_group=true&limit=100", text.typed())], admin),
            Action::OpenShares => {
                (vec![self.collection.clone(), "groups".to_owned(), format!("users?q={}", user_name(CLASSES))], teacher)
            }
            Action::FindSharees(text) => (vec!["groups".to_owned(), format!("users?q={}", text.typed())], teacher),
        };
        let finds_nobody = matches!(action, Action::FindPeople(Text::Absent) | Action::FindSharees(Text::Absent));
        for path in paths {
            let is_empty = self.get(&path, cookie).await?.starts_with(br#"{"items":[]"#);
            ensure!(!path.starts_with("users") || is_empty == finds_nobody, "{path} finds the wrong people");
        }
        Ok(())
    }

    async fn get(&self, path: &str, cookie: &str) -> anyhow::Result<bytes::Bytes> {
        let request = self.client.get(format!("{}/api/v1/{path}", self.web.origin)).header("cookie", cookie);
        Ok(request.send().await?.error_for_status()?.bytes().await?)
    }

    async fn send(&self, method: Method, path: &str, cookie: &str, body: Value) -> anyhow::Result<()> {
        let request = self.client.request(method, format!("{}/api/v1/{path}", self.web.origin));
        request.header("cookie", cookie).json(&body).send().await?.error_for_status()?.bytes().await?;
        Ok(())
    }
}

impl Text {
    fn typed(self) -> String {
        match self {
            Self::Rare => user_name(777),
            // It comes late in the alphabet, so the first people of the list do not have it.
            Self::FirstName => first_name(FIRST_NAMES - 1),
            Self::Common => "an".to_owned(),
            Self::Group => "year 2".to_owned(),
            Self::Absent => "qx".to_owned(),
        }
    }
}

fn word(number: u32, syllables: u32) -> String {
    (0..syllables).map(|at| SYLLABLES[(number / 20_u32.pow(at) % 20) as usize]).collect()
}

fn first_name(number: u32) -> String {
    format!("{}y", word(number % FIRST_NAMES, 2))
}

fn user_name(number: u32) -> String {
    format!("s{number:06}@example.edu")
}

/// The record of a person, and the one that reserves their user name.
pub(crate) fn account(id: UserId, name: &str, number: u32) -> [(RecordKey, Value); 2] {
    let display_name = format!("{} {}", first_name(number), word(number * 7919 % 159_997, 4));
    let user = json!({"v": 1, "id": id, "name": name, "display_name": display_name, "role": "viewer", "groups": [],
        "password_hash": null, "quota_bytes": null, "disabled": false, "needs_claim": false,
        "provider_sign_in_at": null, "created_at": Timestamp::now()});
    let digest = BlobHash::of(name.as_bytes()).to_string();
    [(RecordKey::user(id), user), (RecordKey::user_name(&digest[..32]), json!({"v": 1, "user_id": id}))]
}

/// The first person of each class leads it.
pub(super) fn student(number: u32) -> [(RecordKey, Value); 2] {
    let mut records = account(UserId::generate(), &user_name(number), number);
    let (user, class) = (&mut records[0].1, format!("class {}", number % CLASSES));
    user["groups"] = json!([class, format!("year {}", number / 7 % 4 + 1)]);
    if number < CLASSES {
        user["role"] = json!("creator");
        user["leads"] = json!([{"id": number.to_string(), "group": class}]);
    }
    records
}

/// A person from a learning platform, with eight courses and the sessions of two launches.
fn learner(number: u32, platform: PlatformId, courses: &[CollectionId]) -> Vec<(RecordKey, Value)> {
    let (id, subject, now) = (UserId::generate(), uuid::Uuid::now_v7().to_string(), Timestamp::now());
    let mut records = account(id, &user_name(number), number).to_vec();
    let own = || courses.iter().cycle().skip(number as usize % courses.len());
    let user = &mut records[0].1;
    user["courses"] = own().take(8).map(|id| json!({"collection": id, "platform": platform, "since": now})).collect();
    user["platforms"] = json!([{"platform": platform, "subject": subject}]);
    user["made_by"] = json!(platform);
    records.push((RecordKey::platform_person(platform, &subject), json!({"v": 1, "user_id": id})));
    for course in own().take(2) {
        let launch = json!({"platform": platform, "deployment": "1", "collection": course, "teaches": false,
            "video": VideoId::generate(), "picked_in": course});
        let session = json!({"v": 1, "user_id": id, "expires_at": now + SignedDuration::from_hours(12),
            "is_extended": false, "created_at": now, "launch": launch,
            "user_agent": "Mozilla/5.0 (X11; Linux x86_64; rv:146.0) Gecko/20100101 Firefox/146.0"});
        let digest = BlobHash::of(format!("{id}{course}").as_bytes()).to_string();
        records.push((RecordKey::session(id, &digest), session));
    }
    records
}
