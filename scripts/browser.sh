#!/usr/bin/env bash
# Runs the browser tests, except the one of journey.sh. TRITON_SCREENSHOTS=FOLDER also takes screenshots of every page.
#   browser.sh NAME...  runs only these files, such as `watch`
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/test-lanes.sh

[ -z "${TRITON_SCREENSHOTS:-}" ] || TRITON_SCREENSHOTS=$(realpath --canonicalize-missing "$TRITON_SCREENSHOTS")
export TESTS=web-svc/ui/tests/browser TEST_SPEECH_MODEL
# The longest files begin first.
readonly FIRST=(three-browsers recording machines transcription watch sharing accounts collections uploads)

run_file() { node_test browser "$TESTS/$1.test.mjs"; }

names=("$@")
if [ $# -eq 0 ]; then
  # This file counts frames in real time, so it runs alone.
  run_file hidden-recording
  names=("${FIRST[@]}")
  for file in "$TESTS"/*.test.mjs; do
    name=$(basename "$file" .test.mjs)
    [[ " journey hidden-recording ${FIRST[*]} " == *" $name "* ]] || names+=("$name")
  done
fi

TRITON_PREPARED=$(mktemp -d)
export TRITON_PREPARED
trap 'rm -rf "$TRITON_PREPARED"' EXIT
node "$TESTS/prepare.mjs"
in_lanes "${TEST_LANES:-3}" run_file "${names[@]}"
