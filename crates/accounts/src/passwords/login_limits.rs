//! Limits wrong passwords, so that nobody can try out many of them.

use std::{
    fmt,
    future::ready,
    sync::Arc,
    time::{Duration, Instant},
};

use moka::future::Cache;
use tokio::sync::RwLock;
use triton_api::{ProblemCode, ProblemType, rest::account::folded_name};
use triton_http::{ApiError, ClientAddress};

use super::HASHES_MAX;

/// The number of wrong passwords in a row, per user name and guesser.
pub(crate) const WRONG_MAX: u32 = 10;
/// The number of wrong passwords per guesser, for any user names.
const WRONG_PER_GUESSER_MAX: u32 = 100;
/// The time after which wrong passwords are forgotten.
pub(crate) const MEMORY: Duration = Duration::from_secs(5 * 60);
/// The maximum number of remembered names and guessers.
const REMEMBERED_MAX: u64 = 100_000;

/// The source of password attempts. Each source has its own limits.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Guesser {
    /// Everybody at this address.
    Network(ClientAddress),
    /// A browser in which the person has signed in before.
    KnownBrowser(String),
}

impl From<ClientAddress> for Guesser {
    fn from(client: ClientAddress) -> Self {
        Self::Network(client.network())
    }
}

impl fmt::Display for Guesser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Network(network) => network.fmt(f),
            Self::KnownBrowser(name) => name.fmt(f),
        }
    }
}

/// Counts wrong passwords in the memory of this process. Cloning is cheap.
#[derive(Debug, Clone)]
pub(crate) struct LoginLimits {
    wrong: Cache<(Option<String>, Guesser), u32>,
    /// The last attempts before a limit run alone, so that parallel guesses cannot exceed it.
    running: Arc<RwLock<()>>,
}

/// Forgets wrong passwords five minutes after the first one. Later attempts do not extend the wait.
struct SinceFirst;

impl<K, V> moka::Expiry<K, V> for SinceFirst {
    fn expire_after_create(&self, _: &K, _: &V, _: Instant) -> Option<Duration> {
        Some(MEMORY)
    }
}

impl Default for LoginLimits {
    fn default() -> Self {
        let wrong = Cache::builder().max_capacity(REMEMBERED_MAX).expire_after(SinceFirst).build();
        Self { wrong, running: Arc::default() }
    }
}

impl LoginLimits {
    /// Returns an error if there were too many wrong passwords for a subject. This does not count as an attempt.
    pub(crate) async fn check(&self, subject: &str, guesser: &Guesser) -> Result<(), ApiError> {
        let wrong = self.wrong.get(&(Some(folded_name(subject)), guesser.clone())).await;
        if wrong.is_some_and(|count| count >= WRONG_MAX) { Err(too_many()) } else { Ok(()) }
    }

    /// The number of wrong passwords that are still allowed. Returns an error instead of 0.
    pub(super) async fn attempts_left(&self, subject: &str, guesser: &Guesser) -> Result<u32, ApiError> {
        let for_subject = self.wrong.get(&(Some(folded_name(subject)), guesser.clone())).await.unwrap_or(0);
        let in_all = self.wrong.get(&(None, guesser.clone())).await.unwrap_or(0);
        let left = WRONG_MAX.saturating_sub(for_subject).min(WRONG_PER_GUESSER_MAX.saturating_sub(in_all));
        if left == 0 { Err(too_many()) } else { Ok(left) }
    }

    /// Runs `verify` if the limits allow it, and counts a wrong password. At most [`HASHES_MAX`] calls may run at once.
    pub(super) async fn attempt(
        &self,
        subject: &str,
        guesser: &Guesser,
        verify: impl Future<Output = Result<bool, ApiError>>,
    ) -> Result<bool, ApiError> {
        let beside_others = self.running.read().await;
        if self.attempts_left(subject, guesser).await? as usize >= HASHES_MAX {
            return Ok(self.count(subject, guesser, verify.await?).await);
        }
        drop(beside_others);
        let _alone = self.running.write().await;
        self.attempts_left(subject, guesser).await?;
        Ok(self.count(subject, guesser, verify.await?).await)
    }

    /// Like [`Self::attempt`], for a result that needed no hash. Any number of calls may run at once. Pages repeat the right
    /// password every few seconds, so it ends no row of wrong ones here.
    pub(super) async fn quick_attempt(&self, subject: &str, guesser: &Guesser, is_right: bool) -> Result<(), ApiError> {
        let _alone = self.running.write().await;
        self.attempts_left(subject, guesser).await?;
        if !is_right {
            self.count(subject, guesser, false).await;
        }
        Ok(())
    }

    /// Returns `is_right`. The right password ends a row of wrong ones.
    async fn count(&self, subject: &str, guesser: &Guesser, is_right: bool) -> bool {
        let for_subject = (Some(folded_name(subject)), guesser.clone());
        if is_right {
            self.wrong.invalidate(&for_subject).await;
            return true;
        }
        for key in [for_subject, (None, guesser.clone())] {
            self.wrong.entry(key).and_upsert_with(|count| ready(count.map_or(0, moka::Entry::into_value) + 1)).await;
        }
        false
    }
}

/// The error for more attempts than allowed.
pub(crate) fn too_many() -> ApiError {
    let detail = "There were too many wrong passwords. Wait five minutes, then try again.";
    let seconds = u32::try_from(MEMORY.as_secs()).unwrap_or(u32::MAX);
    ApiError::new(ProblemType::TooManyRequests, detail)
        .with_code(ProblemCode::TooManyPasswords)
        .with_retry_after_seconds(seconds)
}

#[cfg(test)]
mod tests {
    use tokio::task::yield_now;

    use super::*;

    fn network(address: &str) -> Guesser {
        ClientAddress::new(address.parse().unwrap()).into()
    }

    fn school() -> Guesser {
        network("203.0.113.5")
    }

    async fn is_checked(limits: &LoginLimits, name: &str, guesser: Guesser, is_right: bool) -> bool {
        let verify = async {
            yield_now().await;
            Ok(is_right)
        };
        limits.attempt(name, &guesser, verify).await.is_ok()
    }

    async fn after_nine_wrong() -> LoginLimits {
        let limits = LoginLimits::default();
        for _ in 0..9 {
            assert!(is_checked(&limits, "anna", school(), false).await);
        }
        limits
    }

    #[tokio::test]
    async fn eleventh_wrong_password_in_a_row_is_refused() {
        let limits = after_nine_wrong().await;
        assert!(is_checked(&limits, "anna", school(), true).await);
        for _ in 0..10 {
            assert!(is_checked(&limits, " Anna", school(), false).await);
        }
        assert!(!is_checked(&limits, "anna", school(), false).await);
        assert!(is_checked(&limits, "ben", school(), false).await);
        assert!(is_checked(&limits, "anna", network("203.0.113.6"), false).await);
    }

    #[tokio::test]
    async fn parallel_guesses_do_not_exceed_the_limit() {
        let limits = after_nine_wrong().await;
        let guess = || is_checked(&limits, "anna", school(), false);
        assert_eq!(tokio::join!(guess(), guess()), (true, false));
    }

    #[tokio::test]
    async fn parallel_right_passwords_do_not_count() {
        let limits = after_nine_wrong().await;
        let sign_in = || is_checked(&limits, "anna", school(), true);
        assert_eq!(tokio::join!(sign_in(), sign_in()), (true, true));
    }

    #[tokio::test]
    async fn known_browser_may_go_on_after_others_at_its_address_have_guessed() {
        let limits = LoginLimits::default();
        for number in 0..100 {
            assert!(is_checked(&limits, &format!("invented {number}"), school(), false).await);
        }
        assert!(!is_checked(&limits, "anna", school(), true).await);
        assert!(is_checked(&limits, "anna", Guesser::KnownBrowser("x".to_owned()), true).await);
    }
}
