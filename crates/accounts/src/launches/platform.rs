//! The record of a learning platform, and the checks of its settings.

use jiff::Timestamp;
use reqwest::Url;
use serde::{Deserialize, Serialize};
use triton_api::{
    PlatformId, ProblemType, UnknownFields,
    rest::lti::{
        NewPlatform, PLATFORM_ID_BYTES_MAX, PLATFORM_LIST_MAX, PLATFORM_URL_BYTES_MAX, Platform, PlatformPatch,
    },
};
use triton_http::ApiError;
use triton_metadata::store::{StoreError, Stored};
use triton_records::RecordKey;

use super::quoted;
use crate::{Accounts, identity::open_mode::is_loopback, people::names::checked_name};

/// A learning platform. Schools that share an issuer differ in their client id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlatformRecord {
    /// The version of this shape.
    pub v: u32,
    pub id: PlatformId,
    pub name: String,
    pub issuer: String,
    pub client_id: String,
    pub deployment_ids: Vec<String>,
    pub auth_url: String,
    pub token_url: String,
    pub jwks_url: String,
    pub frame_origins: Vec<String>,
    /// True if its people count as "Everyone with an account".
    pub counts_as_accounts: bool,
    pub created_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The id under which a platform knows a person. It is a part of the person's record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlatformIdentity {
    pub platform: PlatformId,
    /// The claim `sub`.
    pub subject: String,
}

impl PlatformIdentity {
    /// The record that finds the person.
    pub(crate) fn key(&self) -> RecordKey {
        RecordKey::platform_person(self.platform, &self.subject)
    }
}

impl PlatformRecord {
    pub fn new(new: NewPlatform, now: Timestamp) -> Result<Self, ApiError> {
        let (issuer, client_id) = (new.issuer.trim().to_owned(), new.client_id.trim().to_owned());
        let record = Self {
            v: 1,
            id: Self::id_of(&issuer, &client_id),
            name: new.name,
            issuer,
            client_id,
            deployment_ids: new.deployment_ids,
            auth_url: new.auth_url,
            token_url: new.token_url,
            jwks_url: new.jwks_url,
            frame_origins: new.frame_origins,
            counts_as_accounts: new.counts_as_accounts,
            created_at: now,
            rest: UnknownFields::new(),
        };
        record.checked()
    }

    pub fn patched(self, patch: PlatformPatch) -> Result<Self, ApiError> {
        let record = Self {
            name: patch.name.unwrap_or(self.name),
            deployment_ids: patch.deployment_ids.unwrap_or(self.deployment_ids),
            auth_url: patch.auth_url.unwrap_or(self.auth_url),
            token_url: patch.token_url.unwrap_or(self.token_url),
            jwks_url: patch.jwks_url.unwrap_or(self.jwks_url),
            frame_origins: patch.frame_origins.unwrap_or(self.frame_origins),
            counts_as_accounts: patch.counts_as_accounts.unwrap_or(self.counts_as_accounts),
            ..self
        };
        record.checked()
    }

    /// The same platform gets the same id again, and so finds its people and courses after a removal by mistake.
    pub fn id_of(issuer: &str, client_id: &str) -> PlatformId {
        let mut bytes = [0; 16];
        let both = serde_json::json!([issuer, client_id]).to_string();
        blake3::Hasher::new().update(both.as_bytes()).finalize_xof().fill(&mut bytes);
        PlatformId::from_bytes(bytes)
    }

    /// Parses an address of this platform. Only a platform on this machine may name addresses without TLS, and only there.
    pub fn address(&self, text: &str) -> Option<Url> {
        let may_be_plain = Self::web_address(&self.issuer).is_some_and(|issuer| Self::is_local(&issuer));
        Self::web_address(text).filter(|url| url.scheme() == "https" || may_be_plain)
    }

    /// Parses an address that has TLS, or is on this machine.
    pub fn web_address(text: &str) -> Option<Url> {
        let url = Url::parse(text).ok().filter(|_| text.len() <= PLATFORM_URL_BYTES_MAX)?;
        let is_safe = url.scheme() == "https" || (url.scheme() == "http" && Self::is_local(&url));
        (is_safe && url.username().is_empty() && url.password().is_none()).then_some(url)
    }

    pub fn is_local(url: &Url) -> bool {
        url.host_str().is_some_and(is_loopback)
    }

    /// The sites that may frame its pages, for a content security policy.
    pub fn frame_sources(&self) -> impl Iterator<Item = String> {
        self.frame_origins.iter().filter_map(|origin| frame_origin(origin))
    }

    pub fn view(self) -> Platform {
        Platform {
            id: self.id,
            name: self.name,
            issuer: self.issuer,
            client_id: self.client_id,
            deployment_ids: self.deployment_ids,
            auth_url: self.auth_url,
            token_url: self.token_url,
            jwks_url: self.jwks_url,
            frame_origins: self.frame_origins,
            counts_as_accounts: self.counts_as_accounts,
            created_at: self.created_at,
        }
    }

    fn checked(mut self) -> Result<Self, ApiError> {
        let invalid = |detail: String| ApiError::new(ProblemType::Unprocessable, detail);
        self.name = checked_name(&self.name, "name of the platform")?;
        let pasted = [&mut self.auth_url, &mut self.token_url, &mut self.jwks_url].into_iter();
        for text in pasted.chain(&mut self.deployment_ids) {
            *text = text.trim().to_owned();
        }
        let addresses = [
            ("issuer", &self.issuer),
            ("auth_url", &self.auth_url),
            ("token_url", &self.token_url),
            ("jwks_url", &self.jwks_url),
        ];
        if let Some((field, _)) = addresses.iter().find(|(_, text)| self.address(text).is_none()) {
            return Err(invalid(format!(
                "`{field}` must be an address that begins with https://, of at most {PLATFORM_URL_BYTES_MAX} bytes. Only a \
                 platform on this machine may use http://."
            )));
        }
        if !self.deployment_ids.iter().chain([&self.client_id]).all(|id| is_foreign_id(id)) {
            return Err(invalid(format!(
                "A client id or a deployment id must have 1 to {PLATFORM_ID_BYTES_MAX} bytes."
            )));
        }
        if self.deployment_ids.len().max(self.frame_origins.len()) > PLATFORM_LIST_MAX {
            return Err(invalid(format!(
                "A platform can have {PLATFORM_LIST_MAX} deployments, and as many frame origins."
            )));
        }
        if self.frame_origins.is_empty() {
            self.frame_origins.extend(Self::web_address(&self.issuer).map(|url| url.origin().ascii_serialization()));
        }
        for origin in &mut self.frame_origins {
            let advice = || format!("{} is not an origin. Write it as https://moodle.example.org.", quoted(origin));
            let checked = frame_origin(origin).ok_or_else(|| invalid(advice()))?;
            *origin = checked;
        }
        Ok(self)
    }
}

/// Returns true for a text that can be a platform's id of something.
pub(super) fn is_foreign_id(id: &str) -> bool {
    (1..=PLATFORM_ID_BYTES_MAX).contains(&id.len()) && !id.chars().any(char::is_control)
}

/// The origin of a website, or of an app such as `moodleappfs://localhost`. Host names may contain characters that would end
/// a source in a policy.
pub fn frame_origin(text: &str) -> Option<String> {
    let text = text.trim();
    let is_app = text
        .strip_suffix("://localhost")
        .is_some_and(|scheme| !scheme.is_empty() && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric()));
    let origin = if is_app { text.to_owned() } else { text.parse::<triton_http::PublicUrl>().ok()?.to_string() };
    let is_plain = origin.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._:/[]".contains(&byte));
    (is_plain && origin.len() <= PLATFORM_ID_BYTES_MAX).then_some(origin)
}

impl Accounts {
    pub async fn platform(&self, id: PlatformId) -> Result<Option<Stored<PlatformRecord>>, StoreError> {
        self.store().get(&RecordKey::platform(id)).await
    }

    /// All platforms, the oldest first.
    pub async fn platforms(&self) -> Result<Vec<PlatformRecord>, StoreError> {
        let all = self.store().list::<PlatformRecord>(RecordKey::PLATFORMS_PREFIX, u32::MAX).await?;
        let mut all: Vec<_> = all.into_iter().map(|(_, platform)| platform.value).collect();
        all.sort_by_key(|platform| platform.created_at);
        Ok(all)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn platform(issuer: &str, token_url: &str, frame_origins: &[&str]) -> Result<PlatformRecord, ApiError> {
        let new = serde_json::json!({"name": "Moodle", "issuer": issuer, "client_id": "c", "deployment_ids": [" 1 "],
            "auth_url": issuer, "token_url": token_url, "jwks_url": issuer, "frame_origins": frame_origins});
        PlatformRecord::new(serde_json::from_value(new).unwrap(), Timestamp::now())
    }

    #[test]
    fn only_a_platform_on_this_machine_may_use_plain_http() {
        for (issuer, token_url, is_accepted) in [
            ("https://moodle.example/lms", "https://sso.example/token", true),
            ("http://localhost:8000", "http://127.0.0.1:8000/token", true),
            ("http://[::1]:8000", "https://sso.example/token", true),
            ("http://moodle.example", "https://moodle.example/token", false),
            ("http://localhost.example", "https://moodle.example/token", false),
            ("https://moodle.example", "http://127.0.0.1/token", false),
            ("http://localhost", "http://moodle.example/token", false),
            ("https://moodle.example", "https://me:secret@moodle.example/token", false),
            ("https://moodle.example", "javascript:alert(1)", false),
        ] {
            assert_eq!(platform(issuer, token_url, &[]).is_ok(), is_accepted, "{issuer} {token_url}");
        }
    }

    #[test]
    fn frame_origins_default_to_the_issuer_and_cannot_extend_a_policy() {
        let with = |origins| platform("https://Moodle.example:8443/lms", "https://moodle.example/token", origins);
        assert_eq!(with(&[]).unwrap().frame_origins, ["https://moodle.example:8443"]);
        let given = with(&["https://a.example/", "moodleappfs://localhost"]).unwrap();
        assert_eq!(given.frame_origins, ["https://a.example", "moodleappfs://localhost"]);
        for bad in [&["*"], &["https://*.example"], &["https://a.example;script-src"], &["https://a.example/path"]] {
            assert!(with(bad).is_err(), "{bad:?}");
        }
    }
}
