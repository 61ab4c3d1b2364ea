//! A run: the fleet, its clients, and the records of faults and violated guarantees. All actors share it.

use std::{
    sync::{Arc, Mutex, MutexGuard},
    time::{Duration, Instant},
};

use anyhow::Context as _;
use jiff::Timestamp;
use rand::{SeedableRng, rngs::StdRng};
use reqwest::header::{self, HeaderMap, HeaderValue};
use tokio_util::sync::CancellationToken;
use triton_api::{
    ProblemType,
    rest::account::{Credentials, NewUser, Role},
};
use triton_client::{Caller, NodeClient, WebClient};

use crate::{
    counts::Counts,
    fault_history::FaultHistory,
    fleet::{FleetInfo, StorageAddress},
    guarantee::{Violation, Violations},
    lock, log,
};

/// Time limit for a response to a viewer. The guarantee is that no reader waits half a minute.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// A run. `R` are the records of its workload.
#[derive(Debug)]
pub(crate) struct Run<R> {
    pub(crate) fleet: FleetInfo,
    /// Sends the requests of viewers and uploaders.
    pub(crate) http: reqwest::Client,
    pub(crate) began_at: Timestamp,
    pub(crate) faults: FaultHistory,
    /// Tells the actors to stop.
    pub(crate) stop: CancellationToken,
    seed: u64,
    began: Instant,
    caller: Caller,
    violations: Mutex<Violations>,
    counts: Mutex<Counts>,
    records: Mutex<R>,
}

impl<R: Default> Run<R> {
    pub(crate) async fn new(fleet: FleetInfo, seed: u64) -> anyhow::Result<Arc<Self>> {
        let caller = Caller::untraced(fleet.secret.clone())?;
        let http = reqwest::Client::builder()
            .default_headers(authorization(&fleet, &caller).await?)
            .no_proxy()
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(ANSWER_TIMEOUT)
            .build()
            .context("cannot make an HTTP client")?;
        Ok(Arc::new(Self {
            fleet,
            http,
            began_at: Timestamp::now(),
            faults: FaultHistory::default(),
            stop: CancellationToken::new(),
            seed,
            began: Instant::now(),
            caller,
            violations: Mutex::default(),
            counts: Mutex::default(),
            records: Mutex::default(),
        }))
    }
}

impl<R> Run<R> {
    /// The time since the run began.
    pub(crate) fn at(&self) -> Duration {
        self.began.elapsed()
    }

    /// Writes a line with the time to the log.
    pub(crate) fn log(&self, text: &str) {
        log(&format!("{:>7.3} {text}", self.at().as_secs_f32()));
    }

    /// The source of everything random that one actor does.
    pub(crate) fn rng(&self, actor: u64) -> StdRng {
        StdRng::seed_from_u64(self.seed.wrapping_mul(1_000).wrapping_add(actor))
    }

    pub(crate) fn records(&self) -> MutexGuard<'_, R> {
        lock(&self.records)
    }

    /// Records a violated guarantee and the current faults.
    pub(crate) fn violation(&self, violation: Violation, text: &str) {
        let text = format!("during {}: {text}", self.faults.description());
        self.log(&format!("VIOLATED: {}, {text}", violation.description()));
        lock(&self.violations).add(violation, &format!("{:.1} s, {text}", self.at().as_secs_f32()));
    }

    pub(crate) fn violations(&self) -> Violations {
        lock(&self.violations).clone()
    }

    /// Counts an event in a section of the report.
    pub(crate) fn count(&self, section: &str, event: &str) {
        lock(&self.counts).add(section, event, 1);
    }

    pub(crate) fn counts(&self) -> Counts {
        lock(&self.counts).clone()
    }

    /// Waits. Returns false if the actor should stop.
    ///
    /// # Cancel safety
    ///
    /// Both branches may be dropped at any time.
    pub(crate) async fn sleep(&self, time: Duration) -> bool {
        tokio::select! {
            () = self.stop.cancelled() => false,
            () = tokio::time::sleep(time) => true,
        }
    }

    /// A typed client of one web service.
    pub(crate) fn web(&self, number: usize) -> WebClient {
        WebClient::new(self.caller.clone(), self.origin(number))
    }

    /// The address of a web service. Numbers beyond the last one start again at the first.
    pub(crate) fn origin(&self, number: usize) -> &str {
        self.fleet.webs.get(number % self.fleet.webs.len().max(1)).map_or("", String::as_str)
    }

    /// Typed clients of all storage nodes, over connections that are never cut.
    pub(crate) fn nodes(&self) -> Vec<NodeClient> {
        let client = |node: &StorageAddress| NodeClient::new(self.caller.clone(), node.direct_url.clone());
        self.fleet.storage.iter().map(client).collect()
    }
}

/// The header with which viewers and uploaders act as an administrator. Processes on this machine need none.
async fn authorization(fleet: &FleetInfo, caller: &Caller) -> anyhow::Result<HeaderMap> {
    let origin = fleet.webs.first().map_or("", String::as_str);
    let anybody = WebClient::new(Caller::untraced(None)?, origin);
    if anybody.session().await?.open {
        return Ok(HeaderMap::new());
    }
    let credentials = Credentials { name: "chaos".to_owned(), password: "chaos test password".to_owned(), code: None };
    let Credentials { name, password, .. } = credentials.clone();
    let (display_name, role, groups) = (None, Role::Admin, Vec::new());
    let new = NewUser { name, password: Some(password), display_name, role, groups, email: None };
    match WebClient::new(caller.clone(), origin).add_user(&new).await {
        Err(error) if error.problem_type() != Some(ProblemType::Conflict) => return Err(error.into()),
        // An earlier run has created the account.
        _ => {}
    }
    let token = anybody.sign_in(&credentials, "chaos").await?.secret;
    Ok(HeaderMap::from_iter([(header::AUTHORIZATION, HeaderValue::try_from(format!("Bearer {token}"))?)]))
}
