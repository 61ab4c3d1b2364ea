//! Unit tests of `messages::mail::trouble`.

use jiff::Timestamp;
use web_svc::messages::mail::{
    failure::{Failure, FailureKind, Step},
    trouble::{PATIENCE, Trouble},
};

/// The pauses in seconds, if each attempt fails as soon as it may begin.
fn pauses(kind: FailureKind, step: Step, is_repeated: bool) -> Vec<i64> {
    let failure = Failure { kind, step, cause: None };
    let mut trouble: Option<Trouble> = None;
    let next = |_| {
        let now = trouble.as_ref().map_or(Timestamp::UNIX_EPOCH, |trouble| trouble.next_attempt_at);
        let after = Trouble::after(trouble.as_ref(), &failure, is_repeated, now);
        trouble.insert(after).next_attempt_at.duration_since(now).as_secs()
    };
    (0..6).map(next).collect()
}

#[test]
fn failed_sign_ins_stay_below_five_in_ten_minutes() {
    let pauses = pauses(FailureKind::SignIn, Step::Connection, false);
    assert!(pauses[..4].iter().sum::<i64>() > 600 && pauses.is_sorted(), "{pauses:?}");
}

#[test]
fn one_rejected_mail_pauses_the_others_only_once() {
    assert_eq!(pauses(FailureKind::Rejected, Step::Content, false), [5; 6]);
    assert_eq!(pauses(FailureKind::Rejected, Step::Content, true), [0; 6]);
    assert_eq!(pauses(FailureKind::Limit, Step::Content, true)[0], 60);
}

#[test]
fn short_outage_is_not_shown_and_no_address_is_kept() {
    let now = Timestamp::UNIX_EPOCH;
    let failure = Failure::early(FailureKind::Busy, Some("451 <ida@school.example>: later".to_owned()));
    let first = Trouble::after(None, &failure, false, now);
    let second = Trouble::after(Some(&first), &failure, false, first.next_attempt_at);
    assert_eq!(second.shown_from, now + PATIENCE);
    assert!(second.advice.ends_with("\"451 … later\"."), "{}", second.advice);
}
