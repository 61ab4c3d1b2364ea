//! Reports tests that this machine cannot run.

use std::{fs::File, io::Write as _, path::Path};

/// Prints why the test ends without a result. The caller then returns.
///
/// # Panics
///
/// In CI, where a test must not pass without testing anything.
#[track_caller]
#[expect(clippy::print_stderr, reason = "the person who runs the tests should know what was skipped")]
pub fn cannot_test(reason: &str) {
    assert!(std::env::var_os("CI").is_none_or(|value| value.is_empty()), "CI must run this test, but {reason}");
    let line = format!("NOT TESTED: {}: {reason}\n", std::panic::Location::caller());
    eprint!("{line}");
    // The runner hides the output of a test that passes, so scripts/test.sh prints this file at its end.
    if let Some(folder) = std::env::var_os("TEST_REPORTS") {
        let file = File::options().create(true).append(true).open(Path::new(&folder).join("not-tested.txt"));
        file.unwrap().write_all(line.as_bytes()).unwrap();
    }
}
