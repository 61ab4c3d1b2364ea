//! Unit tests of `import::transfer::collections`.

use admin_cli::import::transfer::collections::includes;
use triton_api::rest::video::Visibility;

#[test]
fn home_never_adds_viewers() {
    use Visibility::{Internal, Private, Public, Unlisted};
    let all = [Public, Unlisted, Internal, Private];
    let homes = |video, is_shared| all.into_iter().filter(|home| includes(video, *home, is_shared)).collect::<Vec<_>>();
    assert_eq!(homes(Public, true), all);
    assert_eq!(homes(Unlisted, false), [Unlisted, Private]);
    assert_eq!(homes(Internal, false), [Internal, Private]);
    assert_eq!(homes(Private, false), [Private]);
    assert!([Unlisted, Internal, Private].into_iter().all(|video| homes(video, true).is_empty()));
}
