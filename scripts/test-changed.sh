#!/usr/bin/env bash
# Runs the stages of test.sh and the Rust tests that the changed paths affect. `--print` only lists them.
# Changes count from the commit BASE. The default is the upstream branch, or the last commit if there is no upstream.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

changed_paths() {
  git diff --name-only --no-renames -z "$1" --
  git ls-files --others --exclude-standard -z
}

base=${BASE:-$(git rev-parse --quiet --verify '@{upstream}' 2>/dev/null || echo HEAD)}
base=$(git merge-base "$base" HEAD) || fail "BASE must be a commit or a branch, such as main or HEAD~3"
if [ "$(changed_paths "$base" | wc --bytes)" -eq 0 ]; then
  echo "Nothing has changed since ${base:0:8}. BASE=COMMIT compares with another commit."
  exit
fi
command -v python3 >/dev/null || scripts/install.sh test
affected=$(changed_paths "$base" | python3 -B scripts/stage_inputs.py affected)
{
  read -ra stages
  read -r RUST_TESTS
} <<<"$affected"
export RUST_TESTS
[[ " ${stages[*]} " != *" integration "* ]] || stages+=(long-tests)
printf 'Changes since %s affect\n  the stages: %s\n  the Rust tests: %s\n' "${base:0:8}" "${stages[*]}" "$RUST_TESTS"
[ "${1:-}" = --print ] || exec scripts/test.sh "${stages[@]}"
