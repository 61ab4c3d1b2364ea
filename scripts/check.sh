#!/usr/bin/env bash
# Runs the fast checks, which need no server. `--without-clippy` leaves clippy to the build of the tests.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

scripts/install.sh check
scripts/ui.sh
say "Format and linters"
cargo fmt --all -- --check
scripts/lint.sh
say "Types and unit tests of the page"
npm --prefix web-svc/ui test
[ "${1:-}" != --without-clippy ] || exit 0
say "Clippy"
cargo clippy --workspace --all-targets --locked -- -D warnings
