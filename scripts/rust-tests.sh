#!/usr/bin/env bash
# `rust-tests.sh FILTER [OPTION...]` builds and runs the Rust tests that a filter of nextest selects. Options go to nextest.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
TEST_PROFILE=dev
source scripts/tiers.sh

list_programs() { cargo nextest list "${WORKSPACE[@]}" --list-type binaries-only --message-format json "$@"; }

[ $# -gt 0 ] || fail "usage: rust-tests.sh 'test(NAME)' [OPTION...]"
scripts/install.sh nextest
scripts/ui.sh
if [[ " ${*:2} " =~ \ --(lib|bins?|tests?)[\ =] ]]; then
  cargo nextest run "${WORKSPACE[@]}" --no-run "${@:2}"
  programs=("${WORKSPACE[@]}")
else
  # Without a choice of targets, the tests may need any of our programs.
  scripts/install.sh speech
  cargo build "${WORKSPACE[@]}" "${ALL_PROGRAMS[@]}"
  list=$TRITON_PROGRAMS/test-programs.json
  { list_programs "${FAST_TARGETS[@]}" && list_programs "${SYSTEM_TARGETS[@]}"; } | jq --slurp '.[0] * .[1]' >"$list"
  programs=(--binaries-metadata "$list")
fi
prepare_rust_tests
export NEXTEST_TEST_THREADS="${NEXTEST_TEST_THREADS:-$RUST_TEST_THREADS}"
with_quick_ffmpeg cargo nextest run "${programs[@]}" --no-fail-fast -E "$@"
