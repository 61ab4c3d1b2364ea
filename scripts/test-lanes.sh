# Sourced by the scripts that run tests of Node.js. Runs several files at once, so that one uses the processors while another one waits.
# shellcheck shell=bash

TRITON_PROGRAMS=$(realpath --canonicalize-missing "$TARGET/debug")
export TRITON_PROGRAMS

# node_test STAGE FILE: runs one file of tests. If TEST_REPORTS names a folder, it also gets a JUnit report.
node_test() {
  local reporters=(--test-reporter=spec --test-reporter-destination=stdout)
  if [ -n "${TEST_REPORTS:-}" ]; then
    mkdir -p "$TEST_REPORTS"
    reporters+=(--test-reporter=junit "--test-reporter-destination=$TEST_REPORTS/$1-$(basename "$2" .test.mjs).xml")
  fi
  node --test "${reporters[@]}" "$2"
}

# in_lanes COUNT FUNCTION NAME...: calls the function with each name, in this order and COUNT at once. Fails if any call has failed.
# The function runs in another shell, so it sees only exported variables.
in_lanes() {
  local count=$1 function=$2
  shift 2
  # The server's ffmpeg has this low priority. It would starve if the tests that wait for it had a higher one.
  local priority=(nice -n 19)
  # As root, Chromium would raise its own priority again.
  local fixed=(setpriv --bounding-set -sys_nice --inh-caps -sys_nice)
  if "${fixed[@]}" true 2>/dev/null; then priority+=("${fixed[@]}"); fi
  export -f node_test report_call "${function?}"
  printf '%s\0' "$@" | "${priority[@]}" xargs --null --max-args 1 --max-procs "$count" bash -c 'report_call "$@"' lane "$function" ||
    fail "some tests have failed: search the output for FAILED"
}

# Prints the output at the end, so that it does not mix with that of other lanes.
report_call() {
  local output result=passed
  output=$("$@" 2>&1) || result=FAILED
  printf '\n== %s: %s after %d s\n%s\n' "$2" "$result" "$SECONDS" "$output"
  [ "$result" = passed ]
}
