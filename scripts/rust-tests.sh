#!/usr/bin/env bash
# `rust-tests.sh FILTER [OPTION...]` builds and runs the Rust tests that a filter of nextest selects. Options go to nextest.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/tiers.sh

[ $# -gt 0 ] || fail "usage: rust-tests.sh 'test(NAME)' [OPTION...]"
scripts/ui.sh
# Without a choice of targets, the tests may need any of our programs.
[ $# -gt 1 ] || cargo build "${WORKSPACE[@]}" --bins --tests
cargo nextest run "${WORKSPACE[@]}" --no-run "${@:2}"
use_memory_for_files
# OpenSSL reads all certificates of the system for every new HTTP client, which takes longer than most requests. Cargo needs them
# to download crates, but no test does.
export SSL_CERT_FILE=/dev/null
# Many tests only wait, so two run for each processor.
export NEXTEST_TEST_THREADS="${NEXTEST_TEST_THREADS:-$((2 * $(nproc)))}"
with_quick_ffmpeg cargo nextest run "${WORKSPACE[@]}" --no-fail-fast -E "$@"
