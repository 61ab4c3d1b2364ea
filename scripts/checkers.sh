#!/usr/bin/env bash
# Tests our output with other projects' parsers, players, downloaders and API clients.
#   checkers.sh FILE...  runs only these files of checkers/, such as `test_vlc.py`, or `api` for Schemathesis
#   checkers.sh long     runs only Schemathesis, with more requests
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/server.sh
source scripts/test-lanes.sh

export PYTHON="$CHECKERS_PYTHON/bin/python"
if [ "${1:-}" = long ]; then
  exec "$PYTHON" checkers/api/check_documents.py --quick --cases 600 --programs "$TRITON_PROGRAMS"
fi

run_checker() {
  case "$1" in
    api) "$PYTHON" checkers/api/check_documents.py --quick --cases 150 --programs "$TRITON_PROGRAMS" ;;
    *.py) "$PYTHON" "checkers/$1" --verbose ;;
    *) node_test checkers "checkers/$1" ;;
  esac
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
in_lanes "${TEST_LANES:-3}" run_checker "$@"
