//! Unit tests of `import::files`.

use std::{
    io,
    path::{Component, Path},
};

use admin_cli::import::files::{ExactLength, resolve_inside};
use proptest::{prelude::*, test_runner::RngSeed};

#[test]
fn paths_that_leave_the_root_are_refused() {
    let root = Path::new("/in/a.zip");
    assert_eq!(resolve_inside(root, "peertube/../files\\a.mp4").unwrap(), root.join("files/a.mp4"));
    for bad in ["../a.mp4", "x/../../a.zip/a.mp4", "/a.mp4", "..\\a.mp4", "C:\\a.mp4", "a\0.mp4"] {
        assert_eq!(resolve_inside(root, bad), None, "{bad}");
    }
}

#[test]
fn content_must_have_its_declared_size() {
    let read = |left_bytes| io::read_to_string(ExactLength { content: &mut &b"abc"[..], left_bytes });
    assert_eq!(read(3).unwrap(), "abc");
    assert!(read(2).is_err() && read(4).is_err());
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn resolved_path_stays_below_the_root(relative in r"(\.\.|\.|/|\\|a|C:){0,12}") {
        if let Some(path) = resolve_inside(Path::new("/in/a.zip"), &relative) {
            prop_assert!(path.starts_with("/in/a.zip"));
            prop_assert!(path.components().all(|part| part != Component::ParentDir));
        }
    }
}
