//! The cluster secret authenticates services to each other.
//!
//! A request contains the signature `seconds.nonce.mac`. The MAC is a keyed BLAKE3 hash of the method, the path with
//! query, the time and the nonce. The secret itself is never sent.
//!
//! Since version 2, the nonce also names the receiver and the hash of the content: `v2-receiver-content-random`. For
//! services of version 1, it is a nonce like any other, so both versions can talk to each other. Nobody can turn a
//! signature into one of version 1, because the MAC covers the nonce.
//!
//! While the secret is changed, services also accept a second one. Only signatures and the certificates of nodes derive
//! from the secret. Never derive a key for stored data from it, because a change would lose that data.

use std::{fmt, iter, str::FromStr};

use jiff::Timestamp;
use thiserror::Error;
use uuid::Uuid;

use crate::{BlobHash, ProblemCode};

/// The header with the signature.
pub const SIGNATURE_HEADER: &str = "triton-signature";

/// The response header in which a storage node names itself when it refuses a request. Signatures have to name this
/// receiver.
pub const RECEIVER_HEADER: &str = "triton-receiver";

/// The response header in which a node names the file with its own secret. Sent when it refuses an unsigned request.
pub const NODE_SECRET_HEADER: &str = "triton-node-secret-file";

/// The name of that file.
pub const NODE_SECRET_FILE: &str = "node.secret";

/// Maximum difference between the clocks of two services, in seconds.
pub const CLOCK_SKEW_SECONDS_MAX: i64 = 300;

/// Minimum number of characters in a secret.
pub const SECRET_CHARS_MIN: usize = 16;

/// The key that all services of a cluster share.
#[derive(Clone, PartialEq, Eq)]
pub struct ClusterSecret {
    key: [u8; 32],
    /// Accepted from others, but never used for signing.
    second_key: Option<[u8; 32]>,
}

/// The secret is too short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("a cluster secret needs at least {SECRET_CHARS_MIN} characters; `openssl rand -hex 32` creates a good one")]
pub struct WeakSecretError;

impl FromStr for ClusterSecret {
    type Err = WeakSecretError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim();
        if text.chars().count() < SECRET_CHARS_MIN {
            return Err(WeakSecretError);
        }
        let key = blake3::derive_key("tritontube 2026-11 cluster request signature", text.as_bytes());
        Ok(Self { key, second_key: None })
    }
}

impl fmt::Debug for ClusterSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ClusterSecret(..)")
    }
}

/// The parts of a request that only signatures of version 2 cover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SignedScope {
    /// The storage node that may accept the request, from its start to its end. `None` for any service that asks for no
    /// receiver.
    pub receiver: Option<Uuid>,
    /// The hash of the content. `None` if the sender did not know the whole content when the request began.
    pub content: Option<BlobHash>,
}

impl SignedScope {
    /// The scope of a request without a receiver and with this content, which may be empty.
    pub fn of_content(content: &[u8]) -> Self {
        Self { receiver: None, content: Some(BlobHash::of(content)) }
    }

    fn parse(nonce: &str) -> Option<Self> {
        let (receiver, rest) = nonce.strip_prefix(VERSION_2)?.split_once('-')?;
        let (content, _) = rest.split_once('-')?;
        let receiver = if receiver == NONE { None } else { Some(receiver.parse().ok()?) };
        Some(Self { receiver, content: if content == NONE { None } else { Some(content.parse().ok()?) } })
    }
}

impl fmt::Display for SignedScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.receiver {
            Some(receiver) => write!(f, "{VERSION_2}{}-", receiver.simple())?,
            None => write!(f, "{VERSION_2}{NONE}-")?,
        }
        match self.content {
            Some(content) => content.fmt(f),
            None => f.write_str(NONE),
        }
    }
}

/// The beginning of the nonce since version 2.
const VERSION_2: &str = "v2-";
/// Stands for a missing receiver or hash in a nonce.
const NONE: &str = "none";

/// A verified signature.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Signature {
    /// The id of the request. Two requests have the same id only if somebody has sent one of them again.
    pub id: u64,
    /// `None` in version 1.
    pub scope: Option<SignedScope>,
}

/// The reason for refusing a request's signature.
///
/// Clients up to 0.5.0 recognise `Missing`, `Wrong` and `Stale` by their texts, so these never change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum SignatureError {
    /// The header is missing, or it does not have the form `seconds.nonce.mac`.
    #[error("the request is not signed with the cluster secret")]
    Missing,
    /// The request was signed with another secret, or the signature belongs to another request.
    #[error("the request's signature is wrong: is TRITON_CLUSTER_SECRET the same on both sides?")]
    Wrong,
    /// The signature is too old, or one of the clocks is wrong.
    #[error("the request's signature is too old or from the future: do the clocks agree?")]
    Stale,
    /// The request was signed for another storage node, or the node has restarted since.
    #[error("the request is signed for another receiver: sign it again with the one in the header {RECEIVER_HEADER}")]
    Receiver,
    /// The request was already accepted once.
    #[error("this request was sent before: sign it again to repeat it")]
    Repeated,
    /// The content was changed on its way.
    #[error("the content of the request is not the one that was signed")]
    Content,
    /// The signature has version 1, which does not cover the content of the request.
    #[error("the request is signed by an older version: use the tritonctl of the server's version")]
    Outdated,
}

impl SignatureError {
    /// The code of its problem document.
    pub fn code(self) -> Option<ProblemCode> {
        match self {
            Self::Missing => Some(ProblemCode::SignatureMissing),
            Self::Wrong => Some(ProblemCode::SignatureWrong),
            Self::Stale => Some(ProblemCode::SignatureExpired),
            Self::Receiver | Self::Repeated | Self::Content | Self::Outdated => None,
        }
    }
}

impl ClusterSecret {
    /// The same secret, which also accepts the signatures and certificates of `second`.
    #[must_use]
    pub fn also_accepting(self, second: &Self) -> Self {
        Self { second_key: Some(second.key), ..self }
    }

    /// Each accepted secret on its own, beginning with the one that signs.
    pub fn accepted(&self) -> impl Iterator<Item = Self> {
        iter::once(self.key).chain(self.second_key).map(|key| Self { key, second_key: None })
    }

    /// The value of [`SIGNATURE_HEADER`] for a request. `target` is the path with its query.
    pub fn sign(&self, method: &str, target: &str, scope: &SignedScope, now: Timestamp) -> String {
        let (seconds, nonce) = (now.as_second(), format!("{scope}-{}", Uuid::new_v4().simple()));
        let mac = self.mac(method, target, seconds, &nonce);
        format!("{seconds}.{nonce}.{}", mac.to_hex())
    }

    /// Verifies a signature. The MACs are compared in constant time.
    ///
    /// The caller still has to check the [`SignedScope`], and that the request was not accepted before.
    pub fn verify(
        &self,
        method: &str,
        target: &str,
        header: Option<&str>,
        now: Timestamp,
    ) -> Result<Signature, SignatureError> {
        let mut parts = header.ok_or(SignatureError::Missing)?.splitn(3, '.');
        let (Some(seconds), Some(nonce), Some(mac)) = (parts.next(), parts.next(), parts.next()) else {
            return Err(SignatureError::Missing);
        };
        let seconds: i64 = seconds.parse().map_err(|_| SignatureError::Missing)?;
        let mac = blake3::Hash::from_hex(mac).map_err(|_| SignatureError::Missing)?;
        if !self.accepted().any(|secret| secret.mac(method, target, seconds, nonce) == mac) {
            return Err(SignatureError::Wrong);
        }
        if (now.as_second() - seconds).abs() > CLOCK_SKEW_SECONDS_MAX {
            return Err(SignatureError::Stale);
        }
        let id = mac.as_bytes().first_chunk().map_or(0, |first| u64::from_le_bytes(*first));
        Ok(Signature { id, scope: SignedScope::parse(nonce) })
    }

    /// The private key of the certificate authority of the storage nodes.
    pub fn authority_seed(&self) -> [u8; 32] {
        blake3::derive_key("tritontube 2026-12 storage node certificate authority", &self.key)
    }

    fn mac(&self, method: &str, target: &str, seconds: i64, nonce: &str) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.key);
        for part in [method, target, &seconds.to_string(), nonce] {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part.as_bytes());
        }
        hasher.finalize()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scope(receiver: Option<Uuid>, content: Option<BlobHash>) -> SignedScope {
        SignedScope { receiver, content }
    }

    /// The signature of a request as version 1 creates it. Version 1 accepts every signature that has this MAC.
    fn version_1(secret: &ClusterSecret, method: &str, target: &str, seconds: i64, nonce: &str) -> String {
        let mut hasher = blake3::Hasher::new_keyed(&secret.key);
        for part in [method, target, &seconds.to_string(), nonce] {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part.as_bytes());
        }
        format!("{seconds}.{nonce}.{}", hasher.finalize().to_hex())
    }

    #[test]
    fn signature_is_valid_for_one_request_and_a_limited_time() {
        let secret: ClusterSecret = "correct horse battery".parse().unwrap();
        let now = Timestamp::now();
        let header = secret.sign("PUT", "/v1/blobs/a", &SignedScope::of_content(b"x"), now);
        let check = |secret: &ClusterSecret, method, target, at| secret.verify(method, target, Some(&header), at);
        assert!(check(&secret, "PUT", "/v1/blobs/a", now).is_ok());
        assert_eq!(check(&secret, "GET", "/v1/blobs/a", now), Err(SignatureError::Wrong));
        assert_eq!(check(&secret, "PUT", "/v1/blobs/b", now), Err(SignatureError::Wrong));
        let later = Timestamp::from_second(now.as_second() + CLOCK_SKEW_SECONDS_MAX + 1).unwrap();
        assert_eq!(check(&secret, "PUT", "/v1/blobs/a", later), Err(SignatureError::Stale));
        let other: ClusterSecret = "another secret, as long".parse().unwrap();
        assert_eq!(check(&other, "PUT", "/v1/blobs/a", now), Err(SignatureError::Wrong));
        assert_eq!(secret.verify("PUT", "/", None, now), Err(SignatureError::Missing));
    }

    #[test]
    fn signature_contains_the_receiver_and_the_hash_of_the_content() {
        let (secret, now): (ClusterSecret, _) = ("correct horse battery".parse().unwrap(), Timestamp::now());
        let (receiver, hash) = (Some(Uuid::new_v4()), Some(BlobHash::of(b"content")));
        for scope in [scope(receiver, hash), scope(receiver, None), scope(None, hash), scope(None, None)] {
            let [first, second] = [(); 2].map(|()| secret.sign("PUT", "/a", &scope, now));
            let read = |header: &str| secret.verify("PUT", "/a", Some(header), now).unwrap();
            assert_eq!(read(&first).scope, Some(scope));
            assert_ne!(read(&first).id, read(&second).id);
            let changed = first.replace("none", &Uuid::nil().simple().to_string()).replace("v2-", "v1-");
            assert_eq!(secret.verify("PUT", "/a", Some(&changed), now), Err(SignatureError::Wrong));
        }
    }

    #[test]
    fn both_versions_understand_each_other() {
        let (secret, now): (ClusterSecret, _) = ("correct horse battery".parse().unwrap(), Timestamp::now());
        let old = version_1(&secret, "PUT", "/a", now.as_second(), &Uuid::new_v4().simple().to_string());
        assert_eq!(secret.verify("PUT", "/a", Some(&old), now).unwrap().scope, None);
        let new = secret.sign("PUT", "/a", &scope(Some(Uuid::new_v4()), Some(BlobHash::of(b"x"))), now);
        // Version 1 splits the header at the first two dots, and computes the MAC of the parts.
        let [seconds, nonce, _]: [&str; 3] = new.splitn(3, '.').collect::<Vec<_>>().try_into().unwrap();
        assert_eq!(version_1(&secret, "PUT", "/a", seconds.parse().unwrap(), nonce), new);
    }

    #[test]
    fn short_secret_is_refused() {
        assert_eq!("short".parse::<ClusterSecret>(), Err(WeakSecretError));
    }
}
