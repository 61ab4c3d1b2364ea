#!/usr/bin/env bash
# Runs the browser tests with Chromium and separate servers. TRITON_SCREENSHOTS=FOLDER also takes screenshots of every page.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/server.sh
shopt -s extglob

[ -z "${TRITON_SCREENSHOTS:-}" ] || TRITON_SCREENSHOTS=$(realpath --canonicalize-missing "$TRITON_SCREENSHOTS")
readonly TESTS=web-svc/ui/tests/browser
export TRITON_PROGRAMS="$TARGET/debug"

run_tests() { TRITON_URL="http://$ADDRESS" TRITON_CLIP="$SCRATCH/clip.mp4" node --test --test-concurrency=1 "$@"; }

# Each server stops at the end of its subshell.
(
  TRITON_X264_PRESET=ultrafast start_server
  run_tests "$TESTS"/!(accounts|sharing|growing).test.mjs
  # These protect the server with a first administrator, which cannot be undone, so they come last.
  TRITON_ACCOUNTS_URL="http://$ADDRESS" run_tests "$TESTS"/{accounts,sharing}.test.mjs
)
(
  # This test plays a video while it is being encoded, so it needs a large clip and the default preset, which is slower.
  start_server
  clip 1280x720 "$SCRATCH/large.mp4"
  TRITON_LARGE_CLIP="$SCRATCH/large.mp4" run_tests "$TESTS/growing.test.mjs"
)
