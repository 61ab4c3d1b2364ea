#!/usr/bin/env bash
# `rust-tests.sh FILTER [OPTION...]` builds and runs the Rust tests that a filter of nextest selects. Options go to nextest.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
TEST_PROFILE=dev
source scripts/tiers.sh

[ $# -gt 0 ] || fail "usage: rust-tests.sh 'test(NAME)' [OPTION...]"
scripts/install.sh nextest
scripts/ui.sh
if [[ ! " ${*:2} " =~ \ --(lib|bins?|tests?)[\ =] ]]; then
  # Without a choice of targets, the tests may need any of our programs.
  scripts/install.sh speech
  cargo build "${WORKSPACE[@]}" "${ALL_PROGRAMS[@]}"
  set -- "$@" "${ALL_TESTS[@]}"
fi
cargo nextest run "${WORKSPACE[@]}" --no-run "${@:2}"
prepare_rust_tests
export NEXTEST_TEST_THREADS="${NEXTEST_TEST_THREADS:-$RUST_TEST_THREADS}"
with_quick_ffmpeg cargo nextest run "${WORKSPACE[@]}" --no-fail-fast -E "$@"
