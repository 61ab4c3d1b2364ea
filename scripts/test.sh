#!/usr/bin/env bash
# Runs all checks and tests, as CI does, and prints the time of each stage.
#   test.sh STAGE...  runs only these stages; RUST_TESTS is a filter of nextest for `unit` and `integration`
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

# The stages that find the most mistakes in the least time come first.
readonly STAGES=(install check openapi build unit promises commands integration browser checkers containers package)
# A selection may have only unit tests, or none of them.
[ -z "${RUST_TESTS:-}" ] || export NEXTEST_NO_TESTS=warn
readonly RUST_TESTS="${RUST_TESTS:-all()}"

stage_install() { scripts/install.sh test; }

stage_check() { scripts/check.sh; }

stage_openapi() { scripts/lint-openapi.sh; }

stage_build() {
  scripts/ui.sh
  # With the tests, cargo chooses the same features of the dependencies as nextest. Otherwise, it would build most crates twice.
  cargo build --workspace --bins --tests --locked
}

stage_unit() {
  scripts/rust-tests.sh "($RUST_TESTS) - kind(test)"
  cargo test --workspace --doc --locked --quiet
}

stage_promises() { scripts/promises.sh; }

stage_commands() { scripts/readme.sh; }

stage_integration() { scripts/rust-tests.sh "($RUST_TESTS) & kind(test)"; }

stage_browser() { scripts/browser.sh; }

stage_checkers() {
  scripts/alerts.sh
  scripts/checkers.sh
}

stage_containers() { with_engine scripts/compose.sh smoke; }

stage_package() { with_engine scripts/package-test.sh; }

# with_engine COMMAND...: runs a test that needs containers.
with_engine() {
  if scripts/images.sh; then
    "$@"
  else
    [ -z "${CI:-}" ] || fail "no container engine runs here, and the stage '$stage' needs one"
    remark="NOT TESTED: no container engine runs here"
  fi
}

# time_row NAME SECONDS [REMARK]
time_row() { printf '%-12s %3d:%02d  %s' "$1" $(($2 / 60)) $(($2 % 60)) "${3:-}"; }

print_times() {
  [ -z "$stage" ] || rows+=("$(time_row "$stage" $((SECONDS - began)) FAILED)")
  say "Minutes and seconds of each stage"
  printf '%s\n' "${rows[@]}" "$(time_row total "$SECONDS")"
}

for stage; do
  [[ " ${STAGES[*]} " == *" $stage "* ]] || fail "there is no stage '$stage'. These exist: ${STAGES[*]}"
done
rows=()
trap print_times EXIT
for stage in "${STAGES[@]}"; do
  [[ $# -eq 0 || " $* " == *" $stage "* ]] || continue
  say "Stage: $stage"
  began=$SECONDS remark=
  "stage_$stage"
  rows+=("$(time_row "$stage" $((SECONDS - began)) "$remark")")
done
stage=
