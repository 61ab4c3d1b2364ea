#!/usr/bin/env bash
# Runs the parts of `make check` that compile no Rust: the format, the linters and the types.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

scripts/install.sh check
scripts/ui.sh
say "Format and linters"
cargo fmt --all -- --check
scripts/lint.sh
scripts/one-build.sh
say "Types of the page"
npm --prefix web-svc/ui run check
# The type check has generated the messages and the API's types, so every import can be resolved.
say "Layers of the page"
scripts/lint.sh layers
