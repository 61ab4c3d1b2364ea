//! The passwords of share links.

use std::{sync::LazyLock, time::Duration};

use moka::future::Cache;
use triton_api::LinkId;
use triton_http::{ApiError, ClientAddress};
use unicode_normalization::UnicodeNormalization as _;

use super::{check_length, hash_unchecked, login_limits::Guesser, wrong_passwords::WrongPasswords};
use crate::Accounts;

/// The time for which a right password is not checked again. It is short, because only a check resets the number of
/// wrong passwords. A whole class may share one address, and ten typos between two checks would lock everybody out.
const MEMORY: Duration = Duration::from_secs(30);
/// The maximum number of remembered passwords.
const REMEMBERED_MAX: u64 = 10_000;

/// The right passwords that clients have just sent, as fast hashes. While a video is being processed, the pages of
/// guests send theirs every few seconds, and the slow hashes would delay everybody who signs in.
static REMEMBERED: LazyLock<Cache<blake3::Hash, blake3::Hash>> =
    LazyLock::new(|| Cache::builder().max_capacity(REMEMBERED_MAX).time_to_live(MEMORY).build());

impl Accounts {
    /// Hashes the password of a share link, which may be short.
    pub async fn hash_link_password(&self, password: &str) -> Result<String, ApiError> {
        check_length(password)?;
        hash_unchecked(password).await
    }

    /// Checks the password of a share link against its stored hash, and limits the number of wrong ones.
    pub async fn check_link_password(
        &self,
        link: LinkId,
        client: ClientAddress,
        password: &str,
        stored: &str,
    ) -> Result<bool, ApiError> {
        let (subject, guesser) = (link.to_string(), Guesser::from(client));
        // Check the limits first. Otherwise, a client that is locked out could still guess a remembered password.
        self.check_guesses(&subject, &guesser).await?;
        let key = blake3::hash(format!("{client}\n{stored}").as_bytes());
        let typed = blake3::keyed_hash(key.as_bytes(), password.nfc().collect::<String>().as_bytes());
        if let Some(right) = REMEMBERED.get(&key).await {
            // A wait for the slow hash would show that a guess is wrong before it counts.
            let is_right = typed == right;
            self.login_limits().quick_attempt(&subject, &guesser, is_right).await?;
            if !is_right && let Some(shared) = WrongPasswords::of(self, &subject, &guesser) {
                shared.add().await;
            }
            return Ok(is_right);
        }
        let is_right = self.check_password(&subject, guesser, password, Some(stored.to_owned())).await?;
        if is_right {
            REMEMBERED.insert(key, typed).await;
        }
        Ok(is_right)
    }
}

#[cfg(test)]
mod tests {
    use std::{path::Path, sync::Arc};

    use jiff::Timestamp;
    use triton_api::{ProblemType, rest::cluster::Worker};
    use triton_metadata::{
        journal::SqliteJournal,
        membership::Membership,
        store::{Durability, Store},
    };

    use super::*;
    use crate::{
        AccountsConfig,
        passwords::{HASHES_MAX, PERMITS, login_limits::WRONG_MAX},
    };

    async fn accounts(dir: &Path) -> Accounts {
        let store = Store::open(&dir.join("catalog.db"), Durability::Full).await.unwrap();
        let journal = Arc::new(SqliteJournal::new(store.clone()));
        let worker = Worker { started_at: Timestamp::now(), knows_accounts: true, ..Worker::default() };
        let config =
            AccountsConfig { secret: None, public_url: None, provider: None, local_address: None, sends_mail: false };
        Accounts::new(store, journal, Membership::alone(worker), config)
    }

    #[tokio::test]
    async fn repeated_password_of_a_guest_is_not_hashed_again() {
        let dir = tempfile::tempdir().unwrap();
        let accounts = accounts(dir.path()).await;
        let stored = accounts.hash_link_password("piano").await.unwrap();
        let (link, client) = (LinkId::generate(), ClientAddress::UNKNOWN);
        let check = async |password: &str| accounts.check_link_password(link, client, password, &stored).await;

        assert!(!check("violin").await.unwrap() && check("piano").await.unwrap());
        let _all_permits = PERMITS.acquire_many(u32::try_from(HASHES_MAX).unwrap()).await.unwrap();
        assert!(check("piano").await.unwrap());
    }

    #[tokio::test]
    async fn remembered_password_cannot_be_guessed_beyond_the_limit() {
        let dir = tempfile::tempdir().unwrap();
        let accounts = accounts(dir.path()).await;
        let stored = accounts.hash_link_password("piano").await.unwrap();
        let (link, client) = (LinkId::generate(), ClientAddress::UNKNOWN);
        let check = async |password: &str| accounts.check_link_password(link, client, password, &stored).await;

        assert!(check("piano").await.unwrap());
        let _all_permits = PERMITS.acquire_many(u32::try_from(HASHES_MAX).unwrap()).await.unwrap();
        for _ in 0..WRONG_MAX {
            assert!(!check("violin").await.unwrap());
        }
        assert_eq!(check("piano").await.unwrap_err().kind(), ProblemType::TooManyRequests);
    }
}
