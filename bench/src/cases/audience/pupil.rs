//! One signed-in viewer, with the requests of the watch page. It decodes nothing.

use std::{
    cell::{Cell, RefCell},
    collections::{BTreeMap, VecDeque},
    rc::Rc,
    time::Duration,
};

use serde_json::{Value, json};
use tokio::{
    join,
    sync::watch,
    time::{Instant, sleep, sleep_until},
};
use tokio_util::sync::CancellationToken;

use super::{
    browser::{Answer, Browser},
    school::{PASSWORD, pupil_name},
};

/// The times of the page.
const BUFFER: Duration = Duration::from_secs(90);
const LIVE_LEAD: Duration = Duration::from_millis(1500);
const LIVE_MARGIN_MAX: Duration = Duration::from_secs(4);
const LIVE_RESERVE: Duration = Duration::from_millis(300);
const BUSY_RESERVE: Duration = Duration::from_millis(700);
const LIVE_TOLERANCE: Duration = Duration::from_millis(100);
const CACHE_WAIT: Duration = Duration::from_millis(500);
const RECENT_SEGMENTS: usize = 19;
const BUSY_MEMORY: Duration = Duration::from_secs(20);
const SETTLING: Duration = Duration::from_secs(2);
const DELIVERIES_MIN: usize = 3;
const MANIFEST_PAUSE: Duration = Duration::from_millis(400);
const RETRY_PAUSE: Duration = Duration::from_millis(300);
const BUSY_PAUSE: Duration = Duration::from_secs(5);
const LESSON_SEGMENT: Duration = Duration::from_secs(4);
/// 32 frames at 30 a second.
const LIVE_SEGMENT: Duration = Duration::from_nanos(1_066_666_667);

/// The experience of all viewers.
#[derive(Debug, Default)]
pub(super) struct Tally {
    /// By the kind of request and the status.
    pub(super) answers: BTreeMap<(&'static str, u16), u32>,
    pub(super) errors: u32,
    pub(super) watching: u32,
    /// Viewers with a late segment.
    pub(super) disturbed: u32,
    /// The same two for those who watched before anybody was refused.
    pub(super) first_watching: u32,
    pub(super) first_disturbed: u32,
    pub(super) segments: u32,
    pub(super) late: u32,
    pub(super) hits: u32,
    /// The times of the first manifest, which does not wait for a segment.
    pub(super) manifest_times: Vec<Duration>,
    /// From the arrival to the first picture.
    pub(super) start_times: Vec<Duration>,
    pub(super) refusal_times: Vec<Duration>,
}

pub(super) struct Pupil {
    pub(super) site: Browser,
    pub(super) cache: Option<Browser>,
    pub(super) tally: Rc<RefCell<Tally>>,
}

/// The state of a player that has its first picture.
struct Player {
    /// The folders of the video and the audio.
    tracks: [String; 2],
    next: u32,
    /// The time at which the next segment has to play.
    due: Instant,
    stalled: Duration,
    /// The time by which each recent segment was early.
    reserves: VecDeque<Duration>,
}

impl Player {
    /// Changes the speed until the slowest recent segment would have left the `wanted` reserve, as the page does.
    fn correct(&mut self, wanted: Duration, cache_wait: Duration) {
        self.reserves.push_back((self.due - LIVE_SEGMENT).saturating_duration_since(Instant::now()));
        self.reserves.drain(..self.reserves.len().saturating_sub(RECENT_SEGMENTS));
        if self.reserves.len() < DELIVERIES_MIN {
            return;
        }
        let after_wait = self.reserves.iter().max().map_or_default(|most| most.saturating_sub(cache_wait));
        let least = self.reserves.iter().copied().fold(after_wait, Duration::min);
        if least > wanted + LIVE_TOLERANCE {
            let gain = LIVE_SEGMENT / 10;
            self.due -= gain;
            self.reserves.iter_mut().for_each(|reserve| *reserve -= gain);
        } else if least + LIVE_TOLERANCE < wanted {
            let loss = LIVE_SEGMENT / 20;
            self.due += loss;
            self.reserves.iter_mut().for_each(|reserve| *reserve += loss);
        }
    }
}

impl Pupil {
    pub(super) async fn sign_in(&mut self, number: u32) -> Option<()> {
        let person = json!({"name": pupil_name(number), "password": PASSWORD});
        let answer =
            self.while_busy("sign-in", async || self.site.send("POST", "/api/v1/session", &person).await).await?;
        answer.header("set-cookie")?.split(';').next()?.clone_into(&mut self.site.cookie);
        Some(())
    }

    /// Returns `None` if the video has not begun to play before `end`.
    pub(super) async fn watch(mut self, number: u32, id: String, end: CancellationToken) -> Option<()> {
        let arrived = Instant::now();
        end.run_until_cancelled(self.sign_in(number)).await??;
        let (video, mut player) = end.run_until_cancelled(self.open(&id)).await??;
        self.tally.borrow_mut().watching += 1;
        self.tally.borrow_mut().start_times.push(arrived.elapsed());
        let is_among_first = self.tally.borrow().refusal_times.is_empty();
        let api = format!("/api/v1/videos/{id}");
        let is_live = video["live"].is_object();
        let dash = video["playback"]["dash"].as_str()?;
        let play = async {
            if is_live {
                let following = async { join!(self.follow_edge(dash, &mut player), self.follow_events(&api)) };
                end.run_until_cancelled(following).await;
            } else {
                end.run_until_cancelled(self.fill_buffer(&mut player)).await;
            }
            // The segment may never have arrived.
            let is_disturbed = !(self.count_stall(&player) + player.stalled).is_zero();
            let mut tally = self.tally.borrow_mut();
            tally.disturbed += u32::from(is_disturbed);
            tally.first_watching += u32::from(is_among_first);
            tally.first_disturbed += u32::from(is_among_first && is_disturbed);
        };
        let page = async { join!(self.follow_comments(&api, &video), self.load_side(&video)) };
        join!(play, end.run_until_cancelled(page), self.report(&api, &video, &end));
        Some(())
    }

    async fn open(&self, id: &str) -> Option<(Value, Player)> {
        let page = self.get("page", &format!("/v/{id}")).await?;
        for file in page.text().split(['"', ' ']).filter(|word| word.starts_with("/assets/")) {
            self.get("page", file).await?;
        }
        self.get("session", "/api/v1/session").await?;
        let video: Value =
            serde_json::from_slice(&self.get("video", &format!("/api/v1/videos/{id}")).await?.body).ok()?;
        let dash = video["playback"]["dash"].as_str()?;
        let began = Instant::now();
        let manifest = self.while_busy("first manifest", async || self.site.get(dash).await).await?;
        self.tally.borrow_mut().manifest_times.push(began.elapsed());
        let quality = manifest.text().split_once(r#"<Representation id=""#)?.1.split('"').next()?;
        let tracks = [quality, "audio-0"].map(|name| dash.replace("manifest.mpd", &format!("1/{name}")));
        let (first, last, lead) = if video["live"].is_object() {
            let edge = edge_of(manifest.text())?;
            (edge - 1, edge, LIVE_LEAD + self.cache_wait())
        } else {
            // The first segment is short.
            (1, 1, Duration::from_millis(1500))
        };
        self.load(&tracks, "init.mp4").await?;
        for number in first..=last {
            self.load(&tracks, &triton_media::segment_file(number)).await?;
        }
        let due = Instant::now() + lead;
        Some((video, Player { tracks, next: last + 1, due, stalled: Duration::ZERO, reserves: VecDeque::new() }))
    }

    /// The page expects that a cache can delay any live segment by this time.
    fn cache_wait(&self) -> Duration {
        if self.cache.is_some() { CACHE_WAIT } else { Duration::ZERO }
    }

    async fn fill_buffer(&self, player: &mut Player) {
        loop {
            sleep_until(player.due - BUFFER).await;
            self.load_next(player, LESSON_SEGMENT).await;
        }
    }

    async fn follow_edge(&self, dash: &str, player: &mut Player) {
        let (listed, mut edge) = watch::channel(player.next - 1);
        let busy_at = Cell::new(None::<Instant>);
        let began = Instant::now();
        let load = async {
            while edge.wait_for(|edge| *edge >= player.next).await.is_ok() {
                self.load_next(player, LIVE_SEGMENT).await;
                let is_busy = busy_at.get().is_some_and(|at| at.elapsed() < BUSY_MEMORY);
                if began.elapsed() > SETTLING {
                    player.correct(if is_busy { BUSY_RESERVE } else { LIVE_RESERVE }, self.cache_wait());
                }
            }
        };
        join!(self.follow_manifest(dash, listed, &busy_at), load);
    }

    async fn follow_manifest(&self, dash: &str, listed: watch::Sender<u32>, busy_at: &Cell<Option<Instant>>) {
        loop {
            let began = Instant::now();
            let path = format!("{dash}?broadcast&wait_for={}", *listed.borrow() + 1);
            let manifest = self.get("manifest", &path).await;
            if manifest.as_ref().is_some_and(|manifest| manifest.text().contains("urn:tritontube:busy")) {
                busy_at.set(Some(Instant::now()));
            }
            if let Some(edge) = manifest.and_then(|manifest| edge_of(manifest.text())) {
                listed.send_replace(edge);
            }
            sleep_until(began + MANIFEST_PAUSE).await;
        }
    }

    /// A stall delays all further segments, until the player would jump.
    async fn load_next(&self, player: &mut Player, length: Duration) {
        while self.load(&player.tracks, &triton_media::segment_file(player.next)).await.is_none() {
            sleep(RETRY_PAUSE).await;
        }
        let stall = self.count_stall(player);
        player.due += length + stall.min(LIVE_MARGIN_MAX.saturating_sub(player.stalled));
        player.stalled += stall;
        player.next += 1;
    }

    fn count_stall(&self, player: &Player) -> Duration {
        let stall = player.due.elapsed();
        if !stall.is_zero() {
            self.tally.borrow_mut().late += 2;
        }
        stall
    }

    async fn load(&self, [video, audio]: &[String; 2], file: &str) -> Option<Answer> {
        let load = async |folder: &str| {
            let answer = self.cache.as_ref().unwrap_or(&self.site).get(&format!("{folder}/{file}")).await;
            self.tally.borrow_mut().segments += 1;
            self.tally.borrow_mut().hits += u32::from(self.cache.is_some() && answer.header("x-cache") == Some("HIT"));
            self.count("segment", answer)
        };
        let (video, audio) = join!(load(video), load(audio));
        video.and(audio)
    }

    async fn follow_events(&self, api: &str) {
        if let Some(mut stream) = self.get("events", &format!("{api}/events")).await.and_then(|answer| answer.stream) {
            tokio::io::copy(&mut stream, &mut tokio::io::sink()).await.ok();
        }
        loop {
            self.get("video", api).await;
            sleep(Duration::from_secs(3)).await;
        }
    }

    async fn follow_comments(&self, api: &str, video: &Value) {
        let is_live = video["live"].is_object();
        let path = format!("{api}/comments?collection={}&limit=20", video["collection"].as_str().unwrap_or_default());
        let mut tag = None;
        loop {
            self.count("comments", self.site.revalidate(&path, &mut tag).await);
            sleep(Duration::from_secs(if is_live { 1 } else { 30 })).await;
        }
    }

    /// The parts of the page beside the player.
    async fn load_side(&self, video: &Value) {
        let course = format!("/api/v1/collections/{}", video["collection"].as_str().unwrap_or_default());
        let pictures = ["poster", "storyboard"].into_iter().filter_map(|name| video["playback"][name].as_str());
        for path in pictures.chain([
            course.as_str(),
            &format!("{course}/videos?unreleased=false&limit=20"),
            "/api/v1/collections?pinned=true",
        ]) {
            self.get("side", path).await;
        }
        loop {
            self.get("notices", "/api/v1/notifications?unread=true").await;
            sleep(Duration::from_secs(60)).await;
        }
    }

    /// The last reports follow `end` within ten seconds, as when a bell rings.
    async fn report(&self, api: &str, video: &Value, end: &CancellationToken) {
        let began = Instant::now();
        let mut start_ms = 0;
        for round in 0_u32.. {
            let is_last =
                end.run_until_cancelled(sleep(Duration::from_secs(if round == 0 { 3 } else { 20 }))).await.is_none();
            if is_last {
                sleep(Duration::from_millis(rand::random_range(10..10_000))).await;
            }
            let end_ms = began.elapsed().as_millis();
            let report = json!({"begins_view": round == 0, "played": [{"start_ms": start_ms, "end_ms": end_ms}]});
            for (kind, path) in
                [("played", &video["playback"]["played"]), ("attendance", &video["attendance"]["report"])]
            {
                if let Some(path) = path.as_str() {
                    self.count(kind, self.site.send("POST", path, &report).await);
                }
            }
            if video["live"].is_null() && (is_last || (round > 0 && round % 3 == 0)) {
                let position = json!({"position_ms": end_ms});
                self.count("position", self.site.send("PUT", &format!("{api}/position"), &position).await);
            }
            if is_last {
                return;
            }
            start_ms = end_ms;
        }
    }

    async fn while_busy(&self, kind: &'static str, request: impl AsyncFn() -> Answer) -> Option<Answer> {
        loop {
            let began = Instant::now();
            let answer = request().await;
            if !answer.is_busy() {
                return self.count(kind, answer);
            }
            self.count(kind, answer);
            self.tally.borrow_mut().refusal_times.push(began.elapsed());
            sleep(BUSY_PAUSE.mul_f64(rand::random_range(1.0..2.0))).await;
        }
    }

    async fn get(&self, kind: &'static str, path: &str) -> Option<Answer> {
        self.count(kind, self.site.get(path).await)
    }

    /// Returns the answer if it is a success. Being told to wait is no error.
    fn count(&self, kind: &'static str, answer: Answer) -> Option<Answer> {
        let mut tally = self.tally.borrow_mut();
        *tally.answers.entry((kind, answer.status)).or_default() += 1;
        let is_success = (200..400).contains(&answer.status);
        tally.errors += u32::from(!is_success && (kind == "segment" || !answer.is_busy()));
        is_success.then_some(answer)
    }
}

/// The number of the newest segment in a live manifest.
fn edge_of(manifest: &str) -> Option<u32> {
    let repeats: u32 = manifest.split_once(r#" r=""#)?.1.split('"').next()?.parse().ok()?;
    Some(repeats + 1)
}
