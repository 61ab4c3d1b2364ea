//! Certificates from an ACME authority, such as Let's Encrypt.
//!
//! All web services share one record. Its `order_at` is the time of the renewal, or of the next attempt after a failure.
//! The service that first moves this time ahead makes the order. So neither a crash nor a restart causes a quick second one.
//! The leader has no special role, because it may run without HTTPS.

mod order;
pub mod renewal_window;

use std::{path::Path, sync::Arc, time::Duration};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::UnknownFields;
use triton_http::{
    ApiError,
    server::tls::{CertificateError, ServerCertificate},
};
use triton_metadata::{
    journal::{Change, Expect, Journal, decide},
    store::{Store, StoreError},
};
use triton_records::RecordKey;
use url::Url;

use self::order::OrderError;
use super::{Https, HttpsError, own_files};

/// The pauses after attempts in a row. Let's Encrypt allows five failures an hour. It pauses a name that keeps failing,
/// and forgives one failure a day.
const PAUSE_MINUTES: [i64; 9] = [2, 5, 15, 45, 60, 2 * 60, 4 * 60, 8 * 60, 24 * 60];
/// The time between two questions for the renewal window.
const WINDOW_INTERVAL: SignedDuration = SignedDuration::from_hours(6);
/// An order ends before the shortest pause, after which another service may begin one.
const ORDER_TIMEOUT: Duration = Duration::from_secs(100);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The state for one name at one authority.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct AcmeRecord {
    /// The credentials, in the form of `instant_acme`.
    account: Option<serde_json::Value>,
    issued: Option<Issued>,
    challenge: Option<Challenge>,
    order_at: Timestamp,
    /// The time by which the running order ends, also after a crash.
    running_until: Timestamp,
    /// The time of the next question for the renewal window.
    ask_at: Timestamp,
    /// The orders since the last certificate.
    attempts: usize,
    problem: Option<String>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issued {
    pub chain_pem: String,
    pub key_pem: String,
}

#[derive(Clone, Serialize, Deserialize)]
struct Challenge {
    token: String,
    answer: String,
}

impl Issued {
    fn parse(&self) -> Result<ServerCertificate, CertificateError> {
        ServerCertificate::parse(self.chain_pem.as_bytes(), self.key_pem.as_bytes())
    }
}

/// The answer to the challenge of a running order.
pub(crate) async fn answer(
    store: &Store,
    directory: &Url,
    name: &str,
    token: &str,
) -> Result<Option<String>, StoreError> {
    let challenge = store.get::<AcmeRecord>(&key(directory, name)).await?.and_then(|record| record.value.challenge);
    Ok(challenge.filter(|challenge| challenge.token == token).map(|challenge| challenge.answer))
}

/// Makes the next order due now, unless one is running.
pub(crate) async fn order_now(
    store: &Store,
    journal: &dyn Journal,
    directory: &Url,
    name: &str,
) -> Result<(), ApiError> {
    decide(journal, || async {
        let key = key(directory, name);
        let now = store.now();
        let Some(stored) = store.get::<AcmeRecord>(&key).await?.filter(|stored| stored.value.running_until <= now)
        else {
            return Ok(((), None));
        };
        let record = AcmeRecord { order_at: now, problem: None, ..stored.value };
        Ok(((), Some(Change::new().put(key, Expect::At(stored.revision), &record)?)))
    })
    .await
}

/// The time from one attempt to the next. A certificate that is about to end gets further attempts before it does.
pub fn pause(earlier_attempts: usize, remaining: Option<SignedDuration>) -> SignedDuration {
    let usual = SignedDuration::from_mins(PAUSE_MINUTES[earlier_attempts.min(PAUSE_MINUTES.len() - 1)]);
    match remaining.filter(SignedDuration::is_positive) {
        Some(remaining) => usual.min((remaining / 4).max(SignedDuration::from_hours(1))),
        None => usual,
    }
}

fn key(directory: &Url, name: &str) -> RecordKey {
    RecordKey::acme(name, &blake3::hash(directory.as_str().as_bytes()).to_hex())
}

pub(super) struct Acme {
    directory: Url,
    name: String,
    http: reqwest::Client,
    store: Store,
    journal: Arc<dyn Journal>,
    in_use: Option<Issued>,
}

impl Acme {
    pub(super) async fn new(
        directory: &Url,
        ca_file: Option<&Path>,
        name: &str,
        store: Store,
        journal: Arc<dyn Journal>,
    ) -> Result<Self, HttpsError> {
        let mut http = reqwest::Client::builder().https_only(true).timeout(REQUEST_TIMEOUT);
        if let Some(path) = ca_file {
            let roots = reqwest::Certificate::from_pem_bundle(&own_files::read(path).await?).ok();
            let missing = || HttpsError::File { path: path.to_owned(), source: CertificateError::NoCertificate };
            http = http.tls_certs_merge(roots.filter(|roots| !roots.is_empty()).ok_or_else(missing)?);
        }
        Ok(Self {
            directory: directory.clone(),
            name: name.to_owned(),
            http: http.build()?,
            store,
            journal,
            in_use: None,
        })
    }

    /// Installs the certificate that any service has obtained. Returns the failure of the last order.
    pub(super) async fn load(&mut self, https: &Https) -> Result<(), HttpsError> {
        let Some(record) = self.store.get::<AcmeRecord>(&key(&self.directory, &self.name)).await? else {
            return Ok(());
        };
        let AcmeRecord { issued, problem, order_at, .. } = record.value;
        if let Some(new) = issued.filter(|issued| self.in_use.as_ref() != Some(issued)) {
            https.install(new.parse()?);
            self.in_use = Some(new);
        }
        problem.map_or(Ok(()), |cause| Err(HttpsError::Order { cause, next_at: order_at }))
    }

    /// Moves the renewal ahead if the authority wants that, as it does when it revokes a certificate.
    pub(super) async fn ask_for_window_if_due(&self) -> Result<(), HttpsError> {
        let claimed = self.change(|record| {
            let now = self.store.now();
            // After a failed order, the pauses decide.
            if now < record.ask_at || record.attempts > 0 {
                return None;
            }
            record.ask_at = now + WINDOW_INTERVAL;
            record.account.clone().zip(record.issued.clone())
        });
        let Some((account, issued)) = claimed.await? else { return Ok(()) };
        let wanted = renewal_window::wanted_time(self, account, &issued).await;
        let wanted = wanted.inspect_err(|error| tracing::warn!(%error, "cannot ask the authority when to renew"));
        let Ok(Some(wanted)) = wanted else { return Ok(()) };
        let hasten = |record: &mut AcmeRecord| {
            let is_unchanged = record.attempts == 0 && record.issued.as_ref() == Some(&issued);
            (is_unchanged && wanted < record.order_at).then(|| record.order_at = wanted)
        };
        self.change(hasten).await.map(drop)
    }

    pub(super) async fn order_if_due(&self) -> Result<(), HttpsError> {
        let claimed = self.change(|record| {
            let now = self.store.now();
            (now >= record.order_at).then(|| {
                let end = record.issued.as_ref().and_then(|issued| issued.parse().ok()).map(|own| own.expires_at);
                record.order_at = now + pause(record.attempts, end.map(|end| end.duration_since(now)));
                record.attempts += 1;
                record.running_until = now + ORDER_TIMEOUT;
                (record.account.clone(), record.issued.clone())
            })
        });
        let Some((account, former)) = claimed.await? else { return Ok(()) };
        tracing::info!(name = self.name, directory = %self.directory, "ordering a certificate");
        let ordered = tokio::time::timeout(ORDER_TIMEOUT, order::run(self, account, former.as_ref())).await;
        let ordered = ordered.unwrap_or(Err(OrderError::Timeout));
        self.save(|record| {
            record.challenge = None;
            record.running_until = Timestamp::UNIX_EPOCH;
            match &ordered {
                Ok((issued, lifetime)) => {
                    (record.issued, record.problem, record.attempts) = (Some(issued.clone()), None, 0);
                    record.order_at = self.store.now() + *lifetime / 3 * 2;
                    record.ask_at = self.store.now() + WINDOW_INTERVAL;
                }
                Err(error) => {
                    record.problem = Some(error.explain(&self.name, &self.directory));
                    record.account.take_if(|_| error.has_lost_account());
                }
            }
        })
        .await
    }

    async fn save(&self, edit: impl Fn(&mut AcmeRecord)) -> Result<(), HttpsError> {
        let edit = |record: &mut AcmeRecord| {
            edit(record);
            Some(())
        };
        self.change(edit).await.map(drop)
    }

    /// Commits the edited record, unless `edit` returns `None`.
    async fn change<T>(&self, edit: impl Fn(&mut AcmeRecord) -> Option<T>) -> Result<Option<T>, HttpsError> {
        decide(&*self.journal, || async {
            let key = key(&self.directory, &self.name);
            let stored = self.store.get::<AcmeRecord>(&key).await?;
            let expect = Expect::unchanged(stored.as_ref());
            let mut record = stored.map_or_default(|stored| stored.value);
            let Some(result) = edit(&mut record) else { return Ok((None, None)) };
            Ok((Some(result), Some(Change::new().put(key, expect, &record)?)))
        })
        .await
    }
}
