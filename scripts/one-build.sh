#!/usr/bin/env bash
# Fails if `make test` would compile a library again that `make run` has compiled.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/programs.sh

features() { cargo tree --locked --prefix none --format '{p} {f}' "$@" | sed 's/ (\*)$//' | sort -u; }

server=$(features --edges no-dev "${QUICK_SERVER[@]}")
tests=$(features "${QUICK_TESTS[@]}")
changed=$(comm -23 <(echo "$server") <(echo "$tests"))
[ -z "$changed" ] || fail "tests add features to these packages. Add them to crates/shared-features, too:"$'\n'"$changed"
