//! Asks the authority when it wants a certificate renewed (ARI, RFC 9773).

use base64::{Engine as _, prelude::BASE64_URL_SAFE_NO_PAD};
use instant_acme::CertificateIdentifier;
use jiff::Timestamp;
use serde_json::Value;

use super::{
    Acme, Issued,
    order::{self, OrderError},
};

/// A moment in the authority's window, or `None` if it offers none.
pub(super) async fn wanted_time(acme: &Acme, account: Value, issued: &Issued) -> Result<Option<Timestamp>, OrderError> {
    let Some(id) = identifier(issued) else { return Ok(None) };
    let window = match order::account(acme, Some(account)).await?.renewal_info(&id).await {
        Ok((info, _)) => info.suggested_window,
        Err(instant_acme::Error::Unsupported(_)) => return Ok(None),
        Err(error) => return Err(error.into()),
    };
    let start = window.start.unix_timestamp();
    let seconds = window.end.unix_timestamp() - start;
    // Sites must not all renew at the same moment. Serial numbers are random, and give the same moment at each question.
    let share = i64::from(blake3::hash(id.serial.as_bytes()).as_bytes()[0]);
    Ok(Timestamp::from_second(start + seconds * share / 256).ok().filter(|_| seconds > 0))
}

/// The name under which the authority knows a certificate.
pub fn identifier(issued: &Issued) -> Option<CertificateIdentifier<'static>> {
    let certificate = issued.parse().ok()?;
    let leaf = certificate.leaf();
    let mut serial = leaf.serial_number().to_bn().ok()?.to_vec();
    // In DER, a first byte from 0x80 on would make the number negative.
    if serial.first().is_none_or(|byte| *byte >= 0x80) {
        serial.insert(0, 0);
    }
    Some(CertificateIdentifier {
        authority_key_identifier: BASE64_URL_SAFE_NO_PAD.encode(leaf.authority_key_id()?.as_slice()).into(),
        serial: BASE64_URL_SAFE_NO_PAD.encode(serial).into(),
    })
}
