//! Compares the admissions before and after a change. A loss raises an access epoch, which ends earlier grants.

use jiff::Timestamp;

use super::{Admission, Principal, Via, of_collection, of_video};
use crate::{Availability, CollectionRecord, VideoRecord, Within};

impl VideoRecord {
    /// Ends earlier grants if somebody has lost a right since `before`. `Change::put_video` calls this.
    ///
    /// A loss within one loan leaves the other players alone. The grants of a loan that is gone end by themselves.
    pub fn end_lost_grants(&mut self, before: &Self, now: Timestamp) {
        let lost = losses(of_video(before, Within::default()), of_video(self, Within::default()), now);
        if lost.iter().any(|via| !matches!(via, Via::Loan(_))) {
            self.access.epoch += 1;
        }
        for loan in self.loans.iter_mut().filter(|loan| lost.contains(&Via::Loan(loan.collection))) {
            loan.epoch = loan.epoch.wrapping_add(1);
        }
    }
}

impl CollectionRecord {
    /// Like [`VideoRecord::end_lost_grants`], for all grants that have come through this collection.
    pub fn end_lost_grants(&mut self, before: &Self, now: Timestamp) {
        if !losses(of_collection(before), of_collection(self), now).is_empty() {
            self.access.epoch += 1;
        }
    }
}

/// The ways on which an admission has gone or shrunk. The grants of a link name it, and so need no epoch.
fn losses<'a>(
    before: impl Iterator<Item = Admission<'a>>,
    after: impl Iterator<Item = Admission<'a>>,
    now: Timestamp,
) -> Vec<Via> {
    let after: Vec<Admission<'_>> = after.collect();
    let with_epoch = before.filter(|former| !matches!(former.who, Principal::Guests(_)));
    with_epoch.filter(|former| !after.iter().any(|one| covers(one, former, now))).map(|former| former.via).collect()
}

/// A grant names the way by which it came, so an admission on another way does not keep it valid.
fn covers(admission: &Admission<'_>, former: &Admission<'_>, now: Timestamp) -> bool {
    let has_same_people = admission.who == former.who
        || matches!(
            (admission.who, former.who),
            (Principal::Everyone, Principal::AnyoneWithAddress)
                | (Principal::Everyone | Principal::AnyoneWithAddress, Principal::Accounts)
        );
    if !has_same_people || admission.via != former.via {
        return false;
    }
    let keeps = |times: Availability, former: Availability| {
        let begins_later = times.from > former.from.max(Some(now));
        !begins_later && !times.ends_before(former)
    };
    // The start of a loan must not hide a later start of the video, which also binds the editors of the borrower.
    keeps(admission.share_times, former.share_times) && keeps(admission.own_times, former.own_times)
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;
    use triton_api::{CollectionId, LinkId, UserId, VideoId, rest::video::Visibility};

    use super::*;
    use crate::{HandIn, LoanRecord};

    type Edit<T> = (&'static str, fn(&mut T));

    fn in_hours(hours: i64) -> Option<Timestamp> {
        Timestamp::now().checked_add(SignedDuration::from_hours(hours)).ok()
    }

    fn lesson() -> VideoRecord {
        let mut video =
            VideoRecord::uploading(VideoId::generate(), Some(UserId::generate()), "a.mp4", Timestamp::now());
        video.visibility = Visibility::Internal;
        video.access.groups = vec!["7b".to_owned()];
        video.collection = Some(CollectionId::generate());
        video.available_until = in_hours(10);
        video.loans = vec![LoanRecord::new(CollectionId::generate(), None, Timestamp::now())];
        let (link, sender) = (LinkId::generate(), Some(UserId::generate()));
        video.hand_in = Some(HandIn {
            link,
            len_bytes: 1,
            from: None,
            sender,
            assignment: None,
            is_released: true,
            title: None,
            file_name: None,
        });
        video
    }

    /// Tells if an edit raises the epoch of the video, and that of its loan.
    fn raised_by(edit: fn(&mut VideoRecord)) -> (bool, bool) {
        let before = lesson();
        let mut after = before.clone();
        edit(&mut after);
        after.end_lost_grants(&before, Timestamp::now());
        let of_loan = after.loans.first().is_some_and(|loan| loan.epoch != before.loans[0].epoch);
        (after.access.epoch != before.access.epoch, of_loan)
    }

    #[test]
    fn every_loss_ends_the_grants_of_a_video() {
        let edits: [Edit<VideoRecord>; 7] = [
            ("private", |video| video.visibility = Visibility::Private),
            ("without its group", |video| video.access.groups.clear()),
            ("another owner", |video| video.access.owner = Some(UserId::generate())),
            ("another home", |video| video.collection = Some(CollectionId::generate())),
            ("scheduled", |video| video.available_from = in_hours(1)),
            ("an earlier end", |video| video.available_until = in_hours(5)),
            ("without its sender", |video| video.hand_in = None),
        ];
        for (name, edit) in edits {
            assert!(raised_by(edit).0, "{name}");
        }
    }

    #[test]
    fn gains_leave_open_players_alone() {
        let edits: [Edit<VideoRecord>; 5] = [
            ("public", |video| video.visibility = Visibility::Public),
            ("another group", |video| video.access.groups.push("7c".to_owned())),
            ("a start that has passed", |video| video.available_from = in_hours(-1)),
            ("a later end", |video| video.available_until = in_hours(20)),
            ("another loan", |video| {
                video.loans.push(LoanRecord::new(CollectionId::generate(), None, Timestamp::now()));
            }),
        ];
        for (name, edit) in edits {
            assert_eq!(raised_by(edit), (false, false), "{name}");
        }
    }

    #[test]
    fn loss_within_a_loan_concerns_only_that_loan() {
        assert_eq!(raised_by(|video| video.loans[0].available_from = in_hours(1)), (false, true));
        assert_eq!(raised_by(|video| video.loans.clear()), (false, false));
    }

    #[test]
    fn later_start_of_a_video_ends_the_grants_of_a_loan_that_begins_after_it() {
        let mut before = lesson();
        before.loans[0].available_from = in_hours(5);
        let mut after = before.clone();
        after.available_from = in_hours(1);
        after.end_lost_grants(&before, Timestamp::now());
        assert_ne!(after.loans[0].epoch, before.loans[0].epoch);
    }

    #[test]
    fn every_loss_ends_the_grants_of_a_collection() {
        let mut before = CollectionRecord::new(CollectionId::generate(), Some(UserId::generate()), Timestamp::now());
        before.access.groups = vec!["7b".to_owned()];
        before.editors.groups = vec!["staff".to_owned()];
        let edits: [Edit<CollectionRecord>; 4] = [
            ("without its group", |one| one.access.groups.clear()),
            ("without its editors", |one| one.editors.groups.clear()),
            ("another owner", |one| one.access.owner = Some(UserId::generate())),
            ("an end", |one| one.available_until = in_hours(1)),
        ];
        for (name, edit) in edits {
            let mut after = before.clone();
            edit(&mut after);
            after.end_lost_grants(&before, Timestamp::now());
            assert_eq!(after.access.epoch, before.access.epoch + 1, "{name}");
        }
    }
}
