//! The members of the etcd cluster: selects one of them and changes to another after a failure.
//!
//! The client library can balance over several members, but then a member that hangs receives its share of all
//! requests. Here one member gets all requests as long as it answers. Every attempt has a deadline, and after a failure
//! the next member is used.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    time::Duration,
};

use etcd_client::{Client, Error as ClientError};
use tokio::{sync::Mutex, time::timeout};

use super::{EtcdAddress, EtcdError, EtcdSettings, connector::Connector, error::During};

/// The longest wait for one member: shorter than an etcd election with a repeated vote.
pub(super) const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(1500);
/// The longest wait for the metrics of a member, and their largest size. They usually have about 150 kB.
const METRICS_TIMEOUT: Duration = Duration::from_secs(3);
const METRICS_BYTES_MAX: usize = 4 * 1024 * 1024;

/// The members of one etcd cluster.
pub(super) struct Members {
    members: Vec<Member>,
    preferred: AtomicUsize,
}

/// One member.
pub(super) struct Member {
    number: usize,
    pub(super) url: String,
    client: Client,
    connector: Arc<Connector>,
    /// True if the next request has to sign in with the password first.
    needs_token: AtomicBool,
    /// Checking a password is slow on purpose, so concurrent requests share one sign-in.
    signing_in: Mutex<()>,
}

impl Member {
    /// Sends one request, with a deadline.
    pub(super) async fn ask<T, F>(
        &self,
        operation: &'static str,
        deadline: Duration,
        request: impl FnOnce(Client) -> F,
    ) -> Result<T, EtcdError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        let answer = async {
            self.sign_in().await?;
            request(self.client.clone()).await.during(operation)
        };
        let outcome =
            timeout(deadline, answer).await.unwrap_or(Err(EtcdError::Timeout { operation, waited: deadline }));
        if outcome.as_ref().is_err_and(EtcdError::needs_new_token) {
            self.needs_token.store(true, Ordering::Relaxed);
        }
        outcome
    }

    /// Gets a token if one is needed. The client library only replaces tokens that have expired.
    async fn sign_in(&self) -> Result<(), EtcdError> {
        let Some(credentials) = &self.connector.credentials else { return Ok(()) };
        let _guard = self.signing_in.lock().await;
        if self.needs_token.load(Ordering::Relaxed) {
            let (mut client, operation) = (self.client.clone(), "signing in");
            match Box::pin(client.update_user(Some(credentials.clone()))).await.during(operation) {
                // So the services can get their password before etcd demands it.
                Err(error) if error.has_no_authentication() => {
                    Box::pin(client.update_user(None)).await.during(operation)?;
                }
                outcome => outcome?,
            }
            self.needs_token.store(false, Ordering::Relaxed);
        }
        Ok(())
    }

    /// The text of `/metrics`; `None` if the member does not serve it.
    pub(super) async fn metrics(&self) -> Option<String> {
        let request = self.connector.http.get(format!("{}/metrics", self.url)).timeout(METRICS_TIMEOUT);
        let mut answer = request.send().await.ok()?.error_for_status().ok()?;
        let mut text = Vec::new();
        while let Some(chunk) = answer.chunk().await.ok()? {
            text.extend_from_slice(&chunk);
            if text.len() > METRICS_BYTES_MAX {
                return None;
            }
        }
        String::from_utf8(text).ok()
    }
}

impl Members {
    /// Creates clients for all members. It does not connect yet, because a member may be down.
    pub(super) async fn new(address: &EtcdAddress, settings: &EtcdSettings) -> Result<Self, EtcdError> {
        let connector = Arc::new(Connector::new(settings)?);
        let mut members = Vec::with_capacity(address.endpoints().len());
        for (number, endpoint) in address.endpoints().iter().enumerate() {
            members.push(Member {
                number,
                url: connector.url(endpoint),
                client: connector.client(endpoint).await?,
                connector: Arc::clone(&connector),
                needs_token: AtomicBool::new(true),
                signing_in: Mutex::new(()),
            });
        }
        // Each process starts with a random member, which spreads the watches.
        let first = usize::from(uuid::Uuid::new_v4().as_bytes()[0]) % members.len();
        Ok(Self { members, preferred: AtomicUsize::new(first) })
    }

    pub(super) fn all(&self) -> &[Member] {
        &self.members
    }

    /// The member that gets the requests now.
    pub(super) fn preferred(&self) -> &Member {
        self.members.get(self.preferred.load(Ordering::Relaxed)).expect("the number is below the length")
    }

    /// Changes to the next member, unless another task has done so already.
    pub(super) fn switch_from(&self, member: &Member) {
        let next = (member.number + 1) % self.members.len();
        self.preferred.compare_exchange(member.number, next, Ordering::Relaxed, Ordering::Relaxed).ok();
    }

    /// Sends one request to the preferred member, with a deadline. Changes to the next member if it fails.
    pub(super) async fn ask<T, F>(
        &self,
        operation: &'static str,
        deadline: Duration,
        request: impl FnOnce(Client) -> F,
    ) -> Result<T, EtcdError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        let member = self.preferred();
        let outcome = member.ask(operation, deadline, request).await;
        if outcome.as_ref().is_err_and(EtcdError::is_transient) {
            self.switch_from(member);
        }
        outcome
    }

    /// Asks each member once, until one answers.
    pub(super) async fn ask_any<T, F>(
        &self,
        operation: &'static str,
        request: impl Fn(Client) -> F,
    ) -> Result<T, EtcdError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        let mut tries = self.members.len();
        loop {
            match self.ask(operation, ATTEMPT_TIMEOUT, &request).await {
                Err(error) if error.is_transient() && tries > 1 => tries -= 1,
                outcome => return outcome,
            }
        }
    }
}
