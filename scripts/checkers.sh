#!/usr/bin/env bash
# Tests our output with other projects' parsers, players, downloaders and API clients.
#   checkers.sh FILE...  runs only these files of checkers/, such as `test_vlc.py`, or `api` for Schemathesis
#   checkers.sh long     runs only Schemathesis, with more requests
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/server.sh

TRITON_PROGRAMS=$(realpath --canonicalize-missing "$TARGET/debug")
export TRITON_PROGRAMS PYTHON="$CHECKERS_PYTHON/bin/python"
if [ "${1:-}" = long ]; then
  exec "$PYTHON" checkers/api/check_documents.py --quick --cases 600 --programs "$TRITON_PROGRAMS"
fi

run_checker() {
  case "$1" in
    api) "$PYTHON" checkers/api/check_documents.py --quick --cases 150 --programs "$TRITON_PROGRAMS" ;;
    *.py) "$PYTHON" "checkers/$1" --verbose ;;
    *) node_test "$1" ;;
  esac
}

# If TEST_REPORTS names a folder, it gets a JUnit report.
node_test() {
  local reporters=(--test-reporter=spec --test-reporter-destination=stdout)
  [ -z "${TEST_REPORTS:-}" ] || reporters+=(--test-reporter=junit "--test-reporter-destination=$TEST_REPORTS/checkers-$1.xml")
  node --test "${reporters[@]}" "checkers/$1"
}

# Prints the output at the end, so that it does not mix with that of other checkers.
report_checker() {
  local output result=passed
  output=$(run_checker "$1" 2>&1) || result=FAILED
  printf '\n== %s: %s after %d s\n%s\n' "$1" "$result" "$SECONDS" "$output"
  [ "$result" = passed ]
}

is_ready() { [ "$(curl -sf "$TRITON_URL/api/v1/videos/$id" | jq -r .state)" = ready ]; }

if [ checkers/package-lock.json -nt checkers/node_modules/.package-lock.json ]; then
  npm --prefix checkers ci
fi
# Unlike `ultrafast`, the default preset reorders frames, which parsers and players have to get right.
start_server
export TRITON_URL="http://$ADDRESS" TRITON_FRAMES=$((CLIP_SECONDS * CLIP_FPS)) TRITON_FPS=$CLIP_FPS
# For this private video, players get neither a cookie nor a token, only addresses with a grant.
video=$(curl -sf -F visibility=private -F "file=@$SCRATCH/clip.mp4" "$TRITON_URL/api/v1/videos")
id=$(jq -r .id <<<"$video")
TRITON_MEDIA=$TRITON_URL$(jq -r '.download | sub("/api/.*"; "")' <<<"$video")/media/$id
export TRITON_MEDIA TRITON_WEB_SVC="$TRITON_PROGRAMS/web-svc" TRITON_CLIP="$SCRATCH/clip.mp4"
wait_until 300 is_ready || fail "the video did not become ready"

files=(checkers/*.test.mjs checkers/test_*.py)
# Schemathesis takes longest, so it begins first.
[ $# -gt 0 ] || set -- api "${files[@]#checkers/}"
export -f node_test run_checker report_checker
printf '%s\0' "$@" | xargs --null --max-args 1 --max-procs "$(nproc)" bash -c 'report_checker "$1"' checker ||
  fail "some checkers have failed: search the output for FAILED"
