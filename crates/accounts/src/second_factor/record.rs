//! The state of a person's second factor, and the rules for codes. This module performs no I/O.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use totp_rs::{Builder, Secret, TotpError};
use triton_api::{UnknownFields, rest::second_factor::SecondFactor};

use crate::secrets;

/// The length of a secret. Like SHA-1, six digits and 30 seconds, it is what every app supports.
const SECRET_BYTES: usize = 20;
/// The number of recovery codes that a person gets.
const RECOVERY_CODES: usize = 10;
/// The number of wrong codes in a row after which the account has to wait.
const WRONG_MAX: u32 = 10;
/// The first wait. It doubles with each further wrong code: at a fixed rate, a patient guesser would succeed in months.
const WAIT_MIN: SignedDuration = SignedDuration::from_mins(5);
/// The longest wait.
const WAIT_MAX: SignedDuration = SignedDuration::from_hours(24);

/// The second factor in the record of a person.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SecondFactorRecord {
    /// The secret that the app has, in Base32.
    pub(super) secret: String,
    /// `None` until the first code has confirmed the secret.
    enabled_at: Option<Timestamp>,
    /// The time step of the last accepted code. Only later ones are accepted.
    last_step: u64,
    /// The hashes of the unused recovery codes.
    recovery_hashes: Vec<String>,
    /// The number of wrong codes in a row.
    wrong_codes: u32,
    /// No code is checked before this time.
    waits_until: Option<Timestamp>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

/// The result of an attempt with a code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Attempt {
    /// The code is right, and is used up now.
    Accepted,
    /// The code is wrong or was used before. The attempt is counted.
    Wrong,
    /// The code was not checked, because there were too many wrong ones.
    Wait(SignedDuration),
}

impl SecondFactorRecord {
    /// A new secret, which still needs its first code.
    pub(super) fn new() -> Self {
        let random = blake3::hash(secrets::generate().as_bytes());
        Self { secret: Secret::from(&random.as_bytes()[..SECRET_BYTES]).to_base32(), ..Self::default() }
    }

    /// Converts it to the API type, if it is turned on.
    pub(crate) fn view(&self) -> Option<SecondFactor> {
        Some(SecondFactor { enabled_at: self.enabled_at?, recovery_codes_left: self.recovery_hashes.len() })
    }

    /// The address that apps read from a QR code.
    pub(super) fn uri(&self, site: &str, person: &str) -> Result<String, TotpError> {
        // In the address, a colon separates the two names.
        let [site, person] = [site, person].map(|name| name.replace(':', "-"));
        self.builder().with_issuer(Some(site)).with_account_name(person).build()?.to_url()
    }

    /// Turns the second factor on, and returns its recovery codes.
    pub(super) fn enable(&mut self, now: Timestamp) -> Vec<String> {
        let codes: Vec<String> = std::iter::repeat_with(recovery_code).take(RECOVERY_CODES).collect();
        self.recovery_hashes = codes.iter().map(|code| secrets::hash(&normalized(code))).collect();
        self.enabled_at = Some(now);
        codes
    }

    /// Tries a code from the app, or a recovery code.
    pub(super) fn attempt(&mut self, code: &str, now: Timestamp) -> Attempt {
        if let Some(end) = self.waits_until.filter(|end| *end > now) {
            return Attempt::Wait(end.duration_since(now));
        }
        if self.use_up(&normalized(code), now) {
            self.forget_wrong_codes();
            return Attempt::Accepted;
        }
        self.wrong_codes = self.wrong_codes.saturating_add(1);
        let wait = |doublings| WAIT_MIN.saturating_mul(2_i32.saturating_pow(doublings)).min(WAIT_MAX);
        self.waits_until = self.wrong_codes.checked_sub(WRONG_MAX).map(|doublings| now + wait(doublings));
        Attempt::Wrong
    }

    pub(crate) fn forget_wrong_codes(&mut self) {
        (self.wrong_codes, self.waits_until) = (0, None);
    }

    fn use_up(&mut self, code: &str, now: Timestamp) -> bool {
        let seconds = u64::try_from(now.as_second()).unwrap_or_default();
        let step = self.builder().build().ok().and_then(|totp| totp.check(code, seconds));
        if let Some(step) = step.filter(|step| *step > self.last_step) {
            self.last_step = step;
            return true;
        }
        let found = self.recovery_hashes.iter().position(|hash| secrets::matches(code, hash));
        found.map(|position| self.recovery_hashes.remove(position)).is_some()
    }

    /// The defaults allow one step of drift. A damaged secret from an import builds nothing, so it accepts no code.
    fn builder(&self) -> Builder {
        Secret::try_from_base32(&self.secret)
            .map_or_else(|_| Builder::new(), |secret| Builder::new().with_secret(secret))
    }
}

/// 80 random bits, so that a fast hash is enough.
fn recovery_code() -> String {
    let digits = secrets::hash(&secrets::generate());
    [0, 5, 10, 15].map(|start| &digits[start..start + 5]).join("-")
}

/// Apps and printouts show codes in groups, and people type them that way.
fn normalized(code: &str) -> String {
    code.replace(|character: char| character.is_whitespace() || character == '-', "").to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example of RFC 6238, whose code for the seconds 30 to 59 is 287082.
    fn example() -> SecondFactorRecord {
        SecondFactorRecord { secret: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ".to_owned(), ..SecondFactorRecord::default() }
    }

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    #[test]
    fn code_works_once_and_with_one_step_of_drift() {
        for (second, expected) in [(0, Attempt::Accepted), (89, Attempt::Accepted), (90, Attempt::Wrong)] {
            let mut factor = example();
            assert_eq!(factor.attempt(" 287 082", at(second)), expected, "{second}");
            assert_eq!(factor.attempt("287082", at(second)), Attempt::Wrong);
        }
    }

    #[test]
    fn patient_guesser_gets_about_one_code_a_day() {
        let (mut factor, mut now, mut guesses) = (example(), at(1000), 0);
        while now < at(365 * 24 * 3600) {
            match factor.attempt("wrong", now) {
                Attempt::Wait(time) => now += time,
                _ => guesses += 1,
            }
        }
        assert!((365..400).contains(&guesses), "{guesses}");
    }

    #[test]
    fn damaged_secret_accepts_only_recovery_codes() {
        let mut factor = SecondFactorRecord { secret: "?".to_owned(), ..example() };
        let codes = factor.enable(at(0));
        assert_eq!(factor.attempt("287082", at(59)), Attempt::Wrong);
        assert_eq!(factor.attempt(&codes[3].to_uppercase(), at(59)), Attempt::Accepted);
    }

    #[test]
    fn any_names_fit_into_the_address() {
        let uri = example().uri("Schule: Süd & Ost", "a:b").unwrap();
        assert!(uri.starts_with("otpauth://totp/Schule-%20S%C3%BCd%20%26%20Ost:a-b?secret=GEZD"), "{uri}");
    }
}
