# Checks a server on this machine. The functions need only bash, curl, ffmpeg and tritonctl, so they also run in the image.
# shellcheck shell=bash
set -euo pipefail
shopt -s inherit_errexit

readonly SERVER=http://127.0.0.1:8080
readonly FRAMES=60

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

await_server() {
  curl -sf -o /dev/null --retry 60 --retry-delay 1 --retry-all-errors "$SERVER/readyz" || fail "the server does not start"
}

serves_page() {
  local script
  await_server
  script=$(curl -sSf "$SERVER/" | grep -o '/assets/[^" ]*\.js' | sed -n 1p) || fail "the server has no page"
  curl -sSf -o /dev/null "$SERVER$script"
}

# Uploads a clip, waits until it is encoded, and prints its id.
upload() {
  ffmpeg -v error -f lavfi -i "testsrc2=size=320x180:rate=30:duration=$((FRAMES / 30))" -f lavfi -i "sine=duration=$((FRAMES / 30))" \
    -c:v libx264 -preset ultrafast -pix_fmt yuv420p -c:a aac -shortest -y /tmp/clip.mp4
  await_server
  timeout 120 tritonctl --json video upload --visibility public /tmp/clip.mp4 | grep -o '"id":"[^"]*"' | sed -n 1p | cut -d '"' -f 4
}

# plays ID: fails unless all frames of the video can be decoded.
plays() {
  local frames
  await_server
  frames=$(ffmpeg -v error -xerror -i "$SERVER/media/$1/master.m3u8" -map 0:v:0 -f framecrc - | grep -c '^0,')
  [ "$frames" -eq "$FRAMES" ] || fail "the video has $frames frames, not $FRAMES"
}
