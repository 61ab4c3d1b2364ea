//! `oathtool` as the authenticator app of a person.

use std::process::Command;

use reqwest::Method;
use serde_json::{Value, json};
use triton_http::Clock;

use super::callers::{Caller, PASSWORD};

pub(crate) struct Authenticator {
    name: &'static str,
    /// The path of the person's second factor.
    pub(crate) path: String,
    pub(crate) secret: String,
    pub(crate) recovery_codes: Vec<String>,
    clock: Clock,
}

impl Authenticator {
    /// Gets a secret, which still needs its first code.
    pub(crate) async fn begin(person: &Caller) -> Self {
        let path = format!("{}/second-factor", own_path(person).await);
        let begun = person.send(Method::POST, &path, json!({"password": PASSWORD}), 200).await;
        let secret = begun["secret"].as_str().unwrap().to_owned();
        let uri = begun["uri"].as_str().unwrap();
        assert!(uri.starts_with("otpauth://totp/") && uri.contains(&format!("secret={secret}")), "{uri}");
        Self { name: person.name, path, secret, recovery_codes: Vec::new(), clock: Clock::default() }
    }

    /// Turns a second factor on. This uses up the present code.
    pub(crate) async fn set_up(person: &Caller) -> Self {
        let app = Self::begin(person).await;
        let answer = person.send(Method::PUT, &app.path, json!({"code": app.code(0)}), 200).await;
        Self { recovery_codes: serde_json::from_value(answer["recovery_codes"].clone()).unwrap(), ..app }
    }

    /// The same app for a test that moves the clock of a service.
    pub(crate) fn following(self, clock: &Clock) -> Self {
        Self { clock: clock.clone(), ..self }
    }

    /// The code that the app shows so many steps of 30 seconds from now. Services accept the next one, too.
    pub(crate) fn code(&self, steps: i64) -> String {
        let time = format!("@{}", self.clock.now().as_second() + 30 * steps);
        let output = Command::new("oathtool").args(["--totp", "-b", "--now", &time, &self.secret]).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }

    pub(crate) fn credentials(&self, code: &str) -> Value {
        json!({"name": self.name, "password": PASSWORD, "code": code})
    }

    /// Tries to sign in at the service of `visitor`, and expects this status.
    pub(crate) async fn sign_in(&self, visitor: &Caller, code: &str, expected: u16) -> Value {
        visitor.send(Method::POST, "/api/v1/session", self.credentials(code), expected).await
    }
}

/// The path of the account of somebody who is signed in.
pub(crate) async fn own_path(person: &Caller) -> String {
    format!("/api/v1/users/{}", person.json("/api/v1/session").await["user"]["id"].as_str().unwrap())
}

/// A program with an API token that may do everything that `person` may.
pub(crate) async fn program_of(person: &Caller) -> (Caller, String) {
    let new = json!({"name": "script", "scopes": ["read", "upload", "manage", "admin"]});
    let token = person.send(Method::POST, "/api/v1/tokens", new, 201).await["secret"].as_str().unwrap().to_owned();
    (person.with(person.name, "authorization", format!("Bearer {token}")), token)
}
