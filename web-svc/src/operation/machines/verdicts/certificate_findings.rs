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

pub(super) fn worst(status: &CertificateStatus, now: Timestamp) -> Option<Finding> {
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
fn remaining_min(begin: Option<Timestamp>, end: Timestamp) -> SignedDuration {
    begin.map_or(REMAINING_MIN, |begin| REMAINING_MIN.min(end.duration_since(begin) / 6))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn certificate_needs_attention_if_nothing_will_renew_it() {
        let now = Timestamp::now();
        for (source, days_left, problem, expected) in [
            ("acme", None, None, Some((Advice, "certificate-ordered"))),
            ("acme", None, Some("No DNS."), Some((Critical, "certificate-missing"))),
            ("acme", Some(20), Some("No DNS."), Some((Warning, "certificate-problem"))),
            ("acme", Some(3), None, None),
            ("files", Some(15), None, None),
            ("files", Some(13), None, Some((Warning, "certificate-ending"))),
            ("files", Some(-1), None, Some((Critical, "certificate-ended"))),
        ] {
            let status = CertificateStatus {
                name: "videos.test".to_owned(),
                source: source.to_owned(),
                begins_at: Some(now - SignedDuration::from_hours(24 * 80)),
                expires_at: days_left.map(|days: i64| now + SignedDuration::from_hours(24 * days)),
                problem: problem.map(str::to_owned),
                authority_fingerprint: None,
            };
            let found = worst(&status, now);
            assert_eq!(found.as_ref().map(|found| (found.severity, found.code.as_str())), expected, "{status:?}");
        }
    }

    #[test]
    fn certificate_of_six_days_is_not_always_ending() {
        let end = Timestamp::now();
        assert_eq!(remaining_min(Some(end - SignedDuration::from_hours(6 * 24)), end).as_hours(), 24);
    }
}
