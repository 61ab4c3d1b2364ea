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
        // The others renew themselves, and may have a short life.
        Some(end) if status.source == "files" && end.duration_since(now) < REMAINING_MIN => {
            finding(Warning, "certificate-ending", "The certificate ends within two weeks", advice)
        }
        Some(_) => return None,
    };
    found.values.at = status.expires_at;
    Some(found)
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
                expires_at: days_left.map(|days: i64| now + SignedDuration::from_hours(24 * days)),
                problem: problem.map(str::to_owned),
                authority_fingerprint: None,
            };
            let found = worst(&status, now);
            assert_eq!(found.as_ref().map(|found| (found.severity, found.code.as_str())), expected, "{status:?}");
        }
    }
}
