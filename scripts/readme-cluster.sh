#!/usr/bin/env bash
# Runs the README's commands for a cluster while a video plays. It uses free ports, a temporary directory and the debug programs.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/server.sh

free_ports() {
  python3 - <<'END'
import socket
servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(5)]
print(*(server.getsockname()[1] for server in servers))
END
}

# plays OPTION...: fails unless ffmpeg decodes every frame of the video.
plays() {
  local frames
  frames=$(ffmpeg -nostdin -v error "$@" -i "$TRITON_SERVER/media/$id/master.m3u8" -map 0:v:0 -f framecrc - | grep --count '^0,')
  [ "$frames" -eq $((CLIP_SECONDS * CLIP_FPS)) ] || fail "only $frames frames have played"
}

SCRATCH=$(mktemp -d)
PROGRAMS=$(realpath "$TARGET/debug")
read -r WEB_PORT NODE_PORTS < <(free_ports)
export PROGRAMS WEB_PORT NODE_PORTS CLUSTER_DIR="$SCRATCH/data" PIDS="$SCRATCH"
# Without a cache, everything that plays comes from the nodes.
export PATH="$PROGRAMS:$PATH" TRITON_SERVER="http://127.0.0.1:$WEB_PORT" TRITON_CACHE_BYTES=0
trap 'make stop; rm -rf "$SCRATCH"' EXIT

commands=$(sed -n '/^make cluster/,/^```/p' README.md | sed -E "\$d; s|\b8091\b|${NODE_PORTS%% *}|g; s|\b8094\b|${NODE_PORTS##* }|g; s|\.run/|$PIDS/|")
[[ "$commands" == *kill* ]] || fail "the README has no commands for a cluster"

bash -euxc "$(head -n 1 <<<"$commands")"
clip 512x288 "$SCRATCH/clip.mp4"
tritonctl video upload --visibility public "$SCRATCH/clip.mp4"
id=$(curl --fail --silent "$TRITON_SERVER/api/v1/videos" | jq -r '.items[0].id')
until [ -e "$SCRATCH/done" ]; do plays -readrate 4; done &
viewer=$!
while read -r command; do bash -euxc "$command" </dev/null; done < <(tail -n +2 <<<"$commands")
touch "$SCRATCH/done"
wait "$viewer"
plays
