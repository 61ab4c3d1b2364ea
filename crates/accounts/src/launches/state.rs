//! Binds a launch to the browser that began it. Otherwise, a page could sign its visitors in as somebody else.
//!
//! The `state` is signed, so any web service can finish a launch, and its beginning needs no commit. It contains the hash of a
//! secret that only the browser has. The nonce follows from it.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use http::HeaderMap;
use jiff::{SignedDuration, Timestamp};
use triton_api::PlatformId;
use triton_http::ApiError;

use super::Refusal;
use crate::{Accounts, identity::credentials::HOST_PREFIX, links::is_same_secret, secrets};

const VALID_FOR: SignedDuration = SignedDuration::from_mins(10);
/// The number of characters of a hash that are used: 128 bits.
const HASH_CHARS: usize = 32;

/// A launch that has begun at this installation.
#[derive(Debug, Clone)]
pub struct LaunchState {
    pub platform: PlatformId,
    pub nonce: String,
    pub(super) expires_at: Timestamp,
    secret_hash: String,
}

/// The things that the platform and the browser bring back.
#[derive(Debug)]
pub struct BegunLaunch {
    pub state: String,
    pub secret: String,
    pub launch: LaunchState,
}

impl LaunchState {
    /// Returns true if this is the secret of the browser that began the launch.
    pub fn belongs_to(&self, secret: &str) -> bool {
        short(&secrets::hash(secret)) == self.secret_hash
    }

    /// A page can have several frames, so each launch has a cookie of its own.
    fn cookie_name(&self) -> String {
        format!("tritontube_launch_{}", self.nonce.get(..12).unwrap_or_default())
    }
}

impl Accounts {
    pub async fn begin_launch(&self, platform: PlatformId) -> Result<BegunLaunch, ApiError> {
        let (secret, expires_at) = (secrets::generate(), self.now() + VALID_FOR);
        let secret_hash = short(&secrets::hash(&secret));
        let content = format!("{platform}.{}.{secret_hash}", expires_at.as_second());
        let (mac, nonce) = self.mac_and_nonce(&content).await?;
        let state = URL_SAFE_NO_PAD.encode(format!("{content}.{mac}"));
        Ok(BegunLaunch { state, secret, launch: LaunchState { platform, nonce, expires_at, secret_hash } })
    }

    /// Reads a state that this installation has signed.
    pub async fn launch_state(&self, state: &str) -> Result<LaunchState, Refusal> {
        let wrong = || Refusal::new("state", "The launch did not begin here. Open the link in the course again.");
        let text =
            URL_SAFE_NO_PAD.decode(state).ok().and_then(|bytes| String::from_utf8(bytes).ok()).ok_or_else(wrong)?;
        let (content, given) = text.rsplit_once('.').ok_or_else(wrong)?;
        let (mac, nonce) = self.mac_and_nonce(content).await?;
        let parsed = || {
            let mut parts = content.split('.');
            let platform = parts.next()?.parse().ok()?;
            let expires_at = Timestamp::from_second(parts.next()?.parse().ok()?).ok()?;
            Some(LaunchState { platform, nonce, expires_at, secret_hash: parts.next()?.to_owned() })
        };
        let launch = is_same_secret(given, &mac).then(parsed).flatten().ok_or_else(wrong)?;
        if launch.expires_at <= self.now() {
            return Err(Refusal::new("state", "The launch began too long ago. Open the link in the course again."));
        }
        Ok(launch)
    }

    /// Returns true if the request has the cookie of this launch.
    pub fn has_launch_cookie(&self, launch: &LaunchState, request: &HeaderMap) -> bool {
        self.cookie(&launch.cookie_name(), request).is_some_and(|secret| launch.belongs_to(secret))
    }

    /// The values of `Set-Cookie` that store the secret of a launch, or without one remove it.
    pub fn launch_cookies(&self, launch: &LaunchState, secret: Option<&str>, request: &HeaderMap) -> Vec<String> {
        let seconds = secret.map_or(0, |_| VALID_FOR.as_secs());
        let plain =
            format!("{}={}; Path=/; Max-Age={seconds}; HttpOnly", launch.cookie_name(), secret.unwrap_or_default());
        let partitioned = format!("{plain}; Secure; SameSite=None; Partitioned");
        // Browsers send secure cookies to this machine without TLS, but other programs do not.
        if self.has_tls(request) { vec![format!("{HOST_PREFIX}{partitioned}")] } else { vec![partitioned, plain] }
    }

    async fn mac_and_nonce(&self, content: &str) -> Result<(String, String), ApiError> {
        let both = blake3::keyed_hash(self.launch_key().await?, content.as_bytes()).to_hex();
        let (mac, nonce) = both.split_at(HASH_CHARS);
        Ok((mac.to_owned(), nonce.to_owned()))
    }
}

fn short(hash: &str) -> String {
    hash.chars().take(HASH_CHARS).collect()
}
