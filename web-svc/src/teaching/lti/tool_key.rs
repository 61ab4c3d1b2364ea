//! The key with which this installation signs its messages to platforms.
//!
//! Platforms can store its public part, so backups and exports with people contain it. OpenSSL signs, because the `rsa` crate
//! does not work in constant time.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use jiff::Timestamp;
use openssl::{
    error::ErrorStack,
    hash::MessageDigest,
    pkey::{PKey, Private},
    rsa::Rsa,
    sign::Signer,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect, decide};
use triton_records::RecordKey;

use crate::teaching::Teaching;

const BITS: u32 = 2048;
const VALID_SECONDS: i64 = 300;
/// Platforms refuse tokens from the future, and their clocks may be behind.
const BACKDATED_SECONDS: i64 = 5;

pub(crate) struct ToolKey(Rsa<Private>);

#[derive(Serialize, Deserialize)]
struct ToolKeyRecord {
    /// The version of this shape.
    v: u32,
    pem: String,
}

impl ToolKey {
    pub(crate) async fn existing(app: &Teaching) -> Result<Option<Self>, ApiError> {
        let Some(stored) = app.store.get::<ToolKeyRecord>(&RecordKey::tool_key()).await? else { return Ok(None) };
        Rsa::private_key_from_pem(stored.value.pem.as_bytes()).map(|key| Some(Self(key))).map_err(ApiError::internal)
    }

    /// The first call of an installation creates the key.
    pub(crate) async fn of(app: &Teaching) -> Result<Self, ApiError> {
        decide(&*app.journal, || async {
            if let Some(key) = Self::existing(app).await? {
                return Ok((key, None));
            }
            let generated = tokio::task::spawn_blocking(|| Rsa::generate(BITS)).await.map_err(ApiError::internal)?;
            let key = generated.map_err(ApiError::internal)?;
            let pem = String::from_utf8_lossy(&key.private_key_to_pem().map_err(ApiError::internal)?).into_owned();
            Ok((
                Self(key),
                Some(Change::new().put(RecordKey::tool_key(), Expect::Absent, &ToolKeyRecord { v: 1, pem })?),
            ))
        })
        .await
    }

    /// The public key as a JSON Web Key. Canvas needs `alg` and `use`.
    pub(crate) fn jwk(&self) -> Value {
        let [n, e] = [self.0.n(), self.0.e()].map(|number| URL_SAFE_NO_PAD.encode(number.to_vec()));
        json!({"kty": "RSA", "alg": "RS256", "use": "sig", "kid": self.id(), "n": n, "e": e})
    }

    pub(crate) fn public_pem(&self) -> Result<String, ApiError> {
        Ok(String::from_utf8_lossy(&self.0.public_key_to_pem().map_err(ApiError::internal)?).into_owned())
    }

    /// Adds the times to these claims, and signs them as a JWT.
    pub(super) fn sign(&self, mut claims: Value, now: Timestamp) -> Result<String, ApiError> {
        let now = now.as_second();
        (claims["iat"], claims["exp"]) = (json!(now - BACKDATED_SECONDS), json!(now + VALID_SECONDS));
        let header = json!({"alg": "RS256", "typ": "JWT", "kid": self.id()});
        let content = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let sign = || -> Result<Vec<u8>, ErrorStack> {
            let key = PKey::from_rsa(self.0.clone())?;
            Signer::new(MessageDigest::sha256(), &key)?.sign_oneshot_to_vec(content.as_bytes())
        };
        Ok(format!("{content}.{}", URL_SAFE_NO_PAD.encode(sign().map_err(ApiError::internal)?)))
    }

    fn id(&self) -> String {
        blake3::hash(&self.0.n().to_vec()).to_hex().chars().take(16).collect()
    }
}
