#!/usr/bin/env bash
# Runs a cluster on this machine. `cluster.sh start` starts one web-svc and four storage-svc, `cluster.sh stop` stops them. Data is
# in data/cluster, process ids and logs are in .run. PROFILE=release optimises the programs, and PROGRAMS=FOLDER uses built ones.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/programs.sh

WEB_PORT="${WEB_PORT:-8080}"
read -ra NODE_PORTS <<<"${NODE_PORTS:-8091 8092 8093 8094}"
CLUSTER_DIR="${CLUSTER_DIR:-data/cluster}"
PIDS="${PIDS:-.run}"
# The time for a process to finish its requests, in seconds.
readonly GRACE=20

# alive FILE: succeeds if the process of a pid file runs. Another program may have got its id in the meantime.
alive() {
  local pid program
  pid=$(cat "$1" 2>/dev/null) || return 1
  program=$(basename "$1" .pid)
  [[ "$(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline")" == *"/${program%%-[0-9]*} "* ]] && ! zombie "$pid"
}

zombie() { grep -q '^State:[[:space:]]*Z' "/proc/$1/status" 2>/dev/null; }

gone() { ! alive "$1"; }

# launch NAME PROGRAM ARGUMENTS...: starts a program in the background. Ctrl-C in this terminal does not stop it.
launch() {
  local name=$1 program=$2
  shift 2
  if alive "$PIDS/$name.pid"; then fail "$name runs already: make stop"; fi
  setsid "$BIN/$program" "$@" >"$PIDS/$name.log" 2>&1 </dev/null &
  echo $! >"$PIDS/$name.pid"
}

ready() { curl -sf -o /dev/null --max-time 2 "http://127.0.0.1:$1/readyz"; }

await() {
  wait_until 60 ready "$2" && return 0
  tail -n 20 "$PIDS/$1.log" >&2
  stop
  fail "$1 is not ready on port $2; its log is $PIDS/$1.log"
}

start() {
  local urls=() port
  choose_profile
  BIN="${PROGRAMS:-$BIN}"
  [ -n "${PROGRAMS:-}" ] || build_server
  mkdir -p "$CLUSTER_DIR" "$PIDS"
  for port in "${NODE_PORTS[@]}"; do
    launch "storage-svc-$port" storage-svc --listen "127.0.0.1:$port" "$CLUSTER_DIR/node-$port"
    urls+=("http://127.0.0.1:$port")
  done
  for port in "${NODE_PORTS[@]}"; do await "storage-svc-$port" "$port"; done
  launch "web-svc-$WEB_PORT" web-svc --listen "127.0.0.1:$WEB_PORT" --data-dir "$CLUSTER_DIR/web" \
    --metadata "sqlite:$CLUSTER_DIR/web/catalog.db" --storage "$(IFS=,; echo "${urls[*]}")" --replicas 3
  await "web-svc-$WEB_PORT" "$WEB_PORT"
  say "The cluster runs; make stop ends it"
  printf 'web-svc      http://127.0.0.1:%s\n' "$WEB_PORT"
  printf 'storage-svc  %s\n' "${urls[@]}"
  printf 'tritonctl    %s/tritonctl\n' "${BIN#"$PWD"/}"
  printf 'logs         %s/*.log\n' "$PIDS"
  [ "${TRITON_SPEECH_MODEL:-}" = off ] || [ -n "${PROGRAMS:-}" ] || build_speech "$BUILD_PROFILE"
}

# build_speech PROFILE: the build continues after this script, and ends with web-svc.
build_speech() {
  # A program that reads the output of this script must not have to wait for the build.
  [ -t 1 ] || exec >"$PIDS/speech.log" 2>&1
  scripts/speech.sh "$1" "127.0.0.1:$WEB_PORT" "$(cat "$PIDS/web-svc-$WEB_PORT.pid")" 2>&1 </dev/null &
}

stop() {
  local file files=("$PIDS"/web-svc-*.pid "$PIDS"/storage-svc-*.pid)
  # Stop the web service first, because it needs the nodes to finish its writes.
  for file in "${files[@]}"; do
    alive "$file" || { rm -f "$file"; continue; }
    kill -TERM "$(cat "$file")"
    if ! wait_until "$GRACE" gone "$file"; then
      printf '%s did not end in %s s: killed\n' "$(basename "$file" .pid)" "$GRACE" >&2
      kill -KILL "$(cat "$file")"
    fi
    rm -f "$file"
  done
}

case "${1:-}" in
  start) start ;;
  stop) stop ;;
  *) fail "usage: cluster.sh start|stop" ;;
esac
