//! Checks passwords of people and share links: Argon2id hashes, and limits on wrong guesses.

mod known_browsers;
mod link_passwords;
pub(crate) mod login_limits;
mod wrong_passwords;

use std::{sync::LazyLock, time::Duration};

use argon2::{
    Argon2, PasswordHasher as _, PasswordVerifier as _,
    password_hash::{self, phc::PasswordHash},
};
use http::HeaderMap;
use tokio::{
    sync::{Semaphore, SemaphorePermit},
    task::spawn_blocking,
    time::timeout,
};
use triton_api::{
    ProblemCode, ProblemType,
    rest::account::{PASSWORD_BYTES_MAX, PASSWORD_CHARS_MIN},
};
use triton_http::{ApiError, ClientAddress};
use unicode_normalization::UnicodeNormalization as _;

use self::{login_limits::Guesser, wrong_passwords::WrongPasswords};
use crate::{Accounts, records::UserRecord};

/// The number of passwords that are hashed at once. Each takes 19 MiB of memory and some hundredths of a second.
const HASHES_MAX: usize = 2;
/// The longest wait for a permit.
const WAIT_MAX: Duration = Duration::from_secs(10);
/// The longest wait of a new password for its place in the queue.
const NEW_WAIT_MAX: Duration = Duration::from_secs(60);

static PERMITS: Semaphore = Semaphore::const_new(HASHES_MAX);
/// New passwords wait here first. So a class that joins at once on a small server can wait longer than others, and does
/// not fill the queue of people who sign in.
static NEW_PERMITS: Semaphore = Semaphore::const_new(HASHES_MAX);
/// For new share links. One person can create many of them, and must not delay everybody who signs in.
static LINK_PERMITS: Semaphore = Semaphore::const_new(1);

/// The hash of an unknown password. Verifying it makes a wrong name take as long as a wrong password.
static UNKNOWN: LazyLock<Option<String>> = LazyLock::new(|| hash_now(&crate::secrets::generate()).ok());

impl Accounts {
    /// Checks a password, and limits the number of wrong ones. `subject` is what the password protects, such as a user
    /// name. Without a hash, the password is always wrong.
    pub async fn check_password(
        &self,
        subject: &str,
        guesser: impl Into<Guesser>,
        password: &str,
        stored: Option<String>,
    ) -> Result<bool, ApiError> {
        let guesser = guesser.into();
        self.check_guesses(subject, &guesser).await?;
        self.login_limits().attempts_left(subject, &guesser).await?;
        let permit = wait_for(&PERMITS).await?;
        let accounts = self.clone();
        let subject = subject.to_owned();
        let verification = verify(password.to_owned(), stored);
        // The attempt counts, and keeps its permit, even if the client disconnects.
        let attempt = tokio::spawn(async move {
            let is_right = accounts.login_limits().attempt(&subject, &guesser, verification).await?;
            drop(permit);
            match WrongPasswords::of(&accounts, &subject, &guesser) {
                Some(shared) if is_right => shared.clear().await?,
                Some(shared) => shared.add().await,
                None => {}
            }
            Ok(is_right)
        });
        attempt.await.map_err(ApiError::internal)?
    }

    /// Checks the password of a person who is signed in, before a change that an open browser alone must not make.
    pub(crate) async fn confirm_password(
        &self,
        user: &UserRecord,
        password: &str,
        client: ClientAddress,
        request: &HeaderMap,
    ) -> Result<(), ApiError> {
        let guesser = self.guesser(Some(user), client, request).await?;
        if self.check_password(&user.name, guesser, password, user.password_hash.clone()).await? {
            return Ok(());
        }
        Err(ApiError::new(ProblemType::Forbidden, "The current password is wrong.")
            .with_code(ProblemCode::WrongPassword))
    }

    /// Returns an error if there were too many wrong passwords.
    async fn check_guesses(&self, subject: &str, guesser: &Guesser) -> Result<(), ApiError> {
        self.login_limits().check(subject, guesser).await?;
        match WrongPasswords::of(self, subject, guesser) {
            Some(shared) => shared.check().await,
            None => Ok(()),
        }
    }
}

/// Checks the length of a new password, and hashes it.
pub(crate) async fn hash(password: &str) -> Result<String, ApiError> {
    if password.chars().count() < PASSWORD_CHARS_MIN {
        let detail = format!("The password is too short. It needs at least {PASSWORD_CHARS_MIN} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    check_length(password)?;
    let Ok(Ok(_permit)) = timeout(NEW_WAIT_MAX, NEW_PERMITS.acquire()).await else { return Err(busy()) };
    hash_with(&PERMITS, password).await
}

/// Checks that a password can be hashed in a reasonable time.
fn check_length(password: &str) -> Result<(), ApiError> {
    if password.len() > PASSWORD_BYTES_MAX {
        let detail = format!("The password is too long. It may have at most {PASSWORD_BYTES_MAX} bytes.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(())
}

/// Hashes the password of a new share link, which may have any length.
async fn hash_unchecked(password: &str) -> Result<String, ApiError> {
    hash_with(&LINK_PERMITS, password).await
}

async fn hash_with(permits: &Semaphore, password: &str) -> Result<String, ApiError> {
    let password = password.to_owned();
    let _permit = wait_for(permits).await?;
    let hash = spawn_blocking(move || hash_now(&password)).await.map_err(ApiError::internal)?;
    hash.map_err(|error| ApiError::internal(error.to_string()))
}

/// Returns true if the password matches the stored hash. Without a hash, this takes just as long and returns false.
/// The caller has one of the [`PERMITS`].
async fn verify(password: String, stored: Option<String>) -> Result<bool, ApiError> {
    let forms = forms(&password);
    if forms.is_empty() {
        return Ok(false);
    }
    spawn_blocking(move || {
        let is_known = stored.is_some();
        let Some(hash) = stored.or_else(|| UNKNOWN.clone()) else { return false };
        let Ok(hash) = PasswordHash::new(&hash) else { return false };
        let is_right = forms.iter().any(|form| Argon2::default().verify_password(form.as_bytes(), &hash).is_ok());
        is_known && is_right
    })
    .await
    .map_err(ApiError::internal)
}

/// The forms in which a password may have been stored: as typed, composed and decomposed. Some devices send `ü` as one
/// character, and others as `u` with a separate accent.
///
/// New passwords are hashed as typed, because older web services of the same cluster try only this form.
fn forms(password: &str) -> Vec<String> {
    let mut forms = Vec::new();
    for form in [password.to_owned(), password.nfc().collect(), password.nfd().collect()] {
        if form.len() <= PASSWORD_BYTES_MAX && !forms.contains(&form) {
            forms.push(form);
        }
    }
    forms
}

fn hash_now(password: &str) -> password_hash::Result<String> {
    Ok(Argon2::default().hash_password(password.as_bytes())?.to_string())
}

async fn wait_for(permits: &Semaphore) -> Result<SemaphorePermit<'_>, ApiError> {
    timeout(WAIT_MAX, permits.acquire()).await.ok().and_then(Result::ok).ok_or_else(busy)
}

fn busy() -> ApiError {
    ApiError::busy("Too many passwords are being checked at once. Try again in a moment.")
}

#[cfg(test)]
mod tests {
    use tokio::task::{JoinSet, yield_now};

    use super::*;

    async fn verify(password: &str, stored: Option<String>) -> Result<bool, ApiError> {
        let _permit = wait_for(&PERMITS).await?;
        super::verify(password.to_owned(), stored).await
    }

    #[tokio::test]
    async fn only_the_right_password_is_accepted() {
        let stored = hash("correct horse").await.unwrap();
        assert!(stored.starts_with("$argon2id$") && stored != hash("correct horse").await.unwrap());
        assert!(verify("correct horse", Some(stored.clone())).await.unwrap());
        assert!(!verify("correct horse ", Some(stored)).await.unwrap());
        assert!(!verify("correct horse", None).await.unwrap());
    }

    #[tokio::test]
    async fn password_is_hashed_as_typed_and_accepted_in_the_form_of_another_device() {
        let (composed, decomposed, mixed) =
            ("crème brûlée", "cre\u{300}me bru\u{302}le\u{301}e", "crème bru\u{302}lée");
        for (stored, typed) in [(composed, decomposed), (decomposed, composed), (composed, mixed), (mixed, mixed)] {
            let hash = hash(stored).await.unwrap();
            Argon2::default().verify_password(stored.as_bytes(), &PasswordHash::new(&hash).unwrap()).unwrap();
            assert!(verify(typed, Some(hash)).await.unwrap(), "{stored:?} {typed:?}");
        }
        assert_eq!(forms("correct horse"), ["correct horse"], "most passwords take one hash");
    }

    #[tokio::test]
    async fn many_new_share_links_do_not_delay_a_sign_in() {
        const LINKS: usize = 40;
        let stored = hash("correct horse").await.unwrap();
        let mut links = JoinSet::new();
        for _ in 0..LINKS {
            links.spawn(hash_unchecked("x"));
        }
        // All of them are in the queue before the sign-in.
        yield_now().await;
        assert!(verify("correct horse", Some(stored)).await.unwrap());
        let earlier = std::iter::from_fn(|| links.try_join_next()).count();
        assert!(earlier < LINKS / 2, "{earlier} links were hashed first");
    }

    #[tokio::test]
    async fn class_that_joins_at_once_does_not_delay_a_sign_in() {
        const PUPILS: usize = 30;
        let stored = hash("correct horse").await.unwrap();
        let mut pupils = JoinSet::new();
        for _ in 0..PUPILS {
            pupils.spawn(hash("another horse"));
        }
        yield_now().await;
        assert!(verify("correct horse", Some(stored)).await.unwrap());
        let earlier = std::iter::from_fn(|| pupils.try_join_next()).count();
        assert!(earlier < PUPILS / 2, "{earlier} pupils were first");
    }

    #[tokio::test]
    async fn short_and_endless_passwords_are_refused() {
        assert!(hash("1234567").await.is_err() && hash(&"x".repeat(PASSWORD_BYTES_MAX + 1)).await.is_err());
        assert!(hash("äöüßäöüß").await.is_ok(), "characters count, not bytes");
    }
}
