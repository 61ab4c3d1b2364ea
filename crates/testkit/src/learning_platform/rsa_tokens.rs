//! JSON Web Tokens with RS256.

use axum::http::StatusCode;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use openssl::{
    bn::BigNum,
    hash::MessageDigest,
    pkey::{PKey, Private},
    rsa::Rsa,
    sign::{Signer, Verifier},
};
use serde_json::{Value, json};

use super::{Complaint, require, text};

const KEY_BITS: u32 = 2048;

#[derive(Clone)]
pub(super) struct SigningKey {
    id: String,
    key: PKey<Private>,
}

impl SigningKey {
    pub(super) fn generate() -> Self {
        Self { id: uuid::Uuid::new_v4().to_string(), key: PKey::from_rsa(Rsa::generate(KEY_BITS).unwrap()).unwrap() }
    }

    pub(super) fn public(&self) -> Value {
        let rsa = self.key.rsa().unwrap();
        let [n, e] = [rsa.n(), rsa.e()].map(|number| URL_SAFE_NO_PAD.encode(number.to_vec()));
        json!({"kty": "RSA", "alg": "RS256", "use": "sig", "kid": self.id, "n": n, "e": e})
    }

    pub(super) fn sign(&self, claims: &Value) -> String {
        let header = json!({"typ": "JWT", "alg": "RS256", "kid": self.id});
        let content = [&header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let mut signer = Signer::new(MessageDigest::sha256(), &self.key).unwrap();
        let signature = signer.sign_oneshot_to_vec(content.as_bytes()).unwrap();
        format!("{content}.{}", URL_SAFE_NO_PAD.encode(signature))
    }
}

/// Returns the claims of a token whose signature matches a key of this set.
pub(super) fn verify(token: &str, key_set: &Value) -> Result<Value, Complaint> {
    let malformed = || Complaint(StatusCode::BAD_REQUEST, "a token has three parts in Base64url");
    let decode = |part: &str| URL_SAFE_NO_PAD.decode(part).map_err(|_| malformed());
    let parse = |part: &str| serde_json::from_slice::<Value>(&decode(part)?).map_err(|_| malformed());
    let (content, signature) = token.rsplit_once('.').ok_or_else(malformed)?;
    let (header, claims) = content.split_once('.').ok_or_else(malformed)?;
    let header = parse(header)?;
    require(header["alg"] == "RS256" && header["kid"].is_string(), "a token names RS256 and its key")?;

    let key = key_set["keys"].as_array().into_iter().flatten().find(|key| key["kid"] == header["kid"]);
    let key = key.ok_or(Complaint(StatusCode::BAD_REQUEST, "the tool publishes its key"))?;
    require(key["kty"] == "RSA" && key["alg"] == "RS256" && key["use"] == "sig", "a key has `kty`, `alg` and `use`")?;
    require(key["d"].is_null(), "a published key has no private part")?;
    let number = |name: &str| decode(text(&key[name])).map(|bytes| BigNum::from_slice(&bytes).unwrap());
    let key = PKey::from_rsa(Rsa::from_public_components(number("n")?, number("e")?).unwrap()).unwrap();
    require(key.bits() >= KEY_BITS, "a key has at least 2048 bits")?;
    let mut verifier = Verifier::new(MessageDigest::sha256(), &key).unwrap();
    require(
        verifier.verify_oneshot(&decode(signature)?, content.as_bytes()).unwrap_or(false),
        "the signature matches",
    )?;
    parse(claims)
}
