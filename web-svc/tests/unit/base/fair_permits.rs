//! Unit tests of `base::http::fair_permits`.

use std::iter::from_fn;

use triton_api::UserId;
use web_svc::base::http::fair_permits::FairPermits;

#[test]
fn one_person_leaves_permits_for_others() {
    static PERMITS: FairPermits = FairPermits::new(8);
    let [first, second] = [(); 2].map(|()| Some(UserId::generate()));
    let take_all = |person| from_fn(|| PERMITS.try_acquire(person)).collect::<Vec<_>>();
    let held = [first, second, None].map(take_all);
    assert_eq!(held.each_ref().map(Vec::len), [4, 2, 1]);
    drop(held);
    assert_eq!(take_all(second).len(), 4);
}
