//! The checks of id tokens that sign-ins and the launches of learning platforms share.

use std::time::Duration;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use jiff::Timestamp;
use openidconnect::{
    ClaimsVerificationError, ClientId, IssuerUrl, Nonce,
    core::{CoreIdToken, CoreIdTokenClaims, CoreIdTokenVerifier, CoreJsonWebKeySet},
};
use serde_json::{Map, Value};

/// The time for which an expired launch still counts. Moodle's tokens last only a minute, and clocks differ.
const LEEWAY: Duration = Duration::from_secs(30);

/// Checks the signature, the issuer, the audience, the time and the nonce.
pub(super) fn claims<'a>(
    token: &'a CoreIdToken,
    verifier: &CoreIdTokenVerifier<'_>,
    client_id: &ClientId,
    nonce: &Nonce,
) -> Result<&'a CoreIdTokenClaims, ClaimsVerificationError> {
    // Zitadel adds the id of its project to the audiences. `azp` names the application that requested the token.
    let claims = token.claims(&verifier.clone().set_other_audience_verifier_fn(|_| true), nonce)?;
    if claims.audiences().len() > 1 && claims.authorized_party() != Some(client_id) {
        return Err(ClaimsVerificationError::InvalidAudience(
            "the id token was made for another application".to_owned(),
        ));
    }
    Ok(claims)
}

/// All claims of a token that is signed with RS256, after the checks of [`claims`].
pub(crate) fn verified_payload(
    text: &str,
    (issuer, client_id): (&str, &str),
    keys: CoreJsonWebKeySet,
    nonce: &str,
    now: Timestamp,
) -> Result<Map<String, Value>, ClaimsVerificationError> {
    let malformed = |error: &dyn std::error::Error| ClaimsVerificationError::Other(error.to_string());
    let token: CoreIdToken = text.parse().map_err(|error| malformed(&error))?;
    let (issuer, client_id) =
        (IssuerUrl::new(issuer.to_owned()).map_err(|error| malformed(&error))?, ClientId::new(client_id.to_owned()));
    let now = std::time::SystemTime::try_from(now).map_err(|error| malformed(&error))?;
    let verifier =
        CoreIdTokenVerifier::new_public_client(client_id.clone(), issuer, keys).set_time_fn(|| (now - LEEWAY).into());
    let checked = claims(&token, &verifier, &client_id, &Nonce::new(nonce.to_owned()))?;
    if checked.authorized_party().is_some_and(|party| *party != client_id) {
        return Err(ClaimsVerificationError::InvalidAudience("`azp` names another application".to_owned()));
    }
    payload(text).ok_or_else(|| ClaimsVerificationError::Other("the token has no claims".to_owned()))
}

/// Reads the claims without any check.
pub(crate) fn payload(token: &str) -> Option<Map<String, Value>> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?).ok()
}
