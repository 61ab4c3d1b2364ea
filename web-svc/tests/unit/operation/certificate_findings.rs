//! Unit tests of `operation::machines::verdicts::certificate_findings`.

use jiff::{SignedDuration, Timestamp};
use triton_api::rest::{
    certificate::CertificateStatus,
    health::Severity::{Advice, Critical, Warning},
};
use web_svc::operation::machines::verdicts::certificate_findings::{remaining_min, worst};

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
