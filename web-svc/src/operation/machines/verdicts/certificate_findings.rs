//! Judges the certificate for HTTPS.

use jiff::{SignedDuration, Timestamp};
use triton_api::rest::{
    certificate::CertificateStatus,
    health::{
        Finding,
        Severity::{Advice, Critical, Warning},
    },
};

use super::findings::finding;

/// The time that an administrator gets to replace the files.
const REMAINING_MIN: SignedDuration = SignedDuration::from_hours(14 * 24);

pub fn worst(status: &CertificateStatus, now: Timestamp) -> Option<Finding> {
    let problem = status.problem.as_deref();
    let advice = problem.unwrap_or("Renew it. The service notices the new one by itself.");
    let mut found = match status.expires_at {
        None if problem.is_none() => {
            finding(Advice, "certificate-ordered", "The certificate is being ordered", "This takes about a minute.")
        }
        None => finding(Critical, "certificate-missing", "There is no certificate, so browsers warn", advice),
        Some(end) if end <= now => finding(Critical, "certificate-ended", "The certificate has ended", advice),
        Some(_) if problem.is_some() => {
            finding(Warning, "certificate-problem", "The certificate needs attention", advice)
        }
        // The others renew themselves.
        Some(end) if status.source == "files" && end.duration_since(now) < remaining_min(status.begins_at, end) => {
            finding(Warning, "certificate-ending", "The certificate ends within two weeks", advice)
        }
        Some(_) => return None,
    };
    found.values.at = status.expires_at;
    Some(found)
}

/// Programs such as certbot renew a certificate with a third of its life left, which may be only two days.
pub fn remaining_min(begin: Option<Timestamp>, end: Timestamp) -> SignedDuration {
    begin.map_or(REMAINING_MIN, |begin| REMAINING_MIN.min(end.duration_since(begin) / 6))
}
