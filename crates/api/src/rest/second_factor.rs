//! The REST types of the second factor: codes from an authenticator app (TOTP, RFC 6238).

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Paths of the second factor.
pub mod route {
    /// Set up, confirm or remove the second factor of a person.
    pub const SECOND_FACTOR: &str = "/api/v1/users/{id}/second-factor";
}

/// A second factor that is turned on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SecondFactor {
    /// The time at which the person turned it on.
    pub enabled_at: Timestamp,
    /// The number of recovery codes that the person has not used.
    pub recovery_codes_left: usize,
}

/// A request to set up a second factor.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewSecondFactor {
    /// Your password.
    #[schema(format = Password)]
    pub password: String,
}

/// The secret for an authenticator app. It cannot be shown again.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SecondFactorSecret {
    /// The secret in Base32, for people who type it.
    #[schema(example = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")]
    pub secret: String,
    /// The secret with the names of the site and the person, for a QR code.
    #[schema(example = "otpauth://totp/TritonTube:anna?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=TritonTube")]
    pub uri: String,
}

/// The first code, which proves that the app has the secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FirstCode {
    /// The six digits that the app shows.
    #[schema(example = "287082")]
    pub code: String,
}

/// Codes for people who have lost their app. They cannot be shown again.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RecoveryCodes {
    /// Each works once in place of a code from the app.
    #[schema(example = json!(["3f9a1-07c2e-b45d8-6e0f2"]))]
    pub recovery_codes: Vec<String>,
}

/// The proof with which people turn their own second factor off.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct SecondFactorProof {
    /// Your password.
    #[schema(format = Password)]
    pub password: String,
    /// A code from your app, or a recovery code.
    pub code: String,
}
