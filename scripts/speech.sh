#!/usr/bin/env bash
# `speech.sh PROFILE ADDRESS PID` builds the speech engines for the web-svc with this address and process id, which finds
# them by itself. The build begins when the server answers, so that it does not delay the first page, and ends with the server.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

readonly PROFILE=$1 ADDRESS=$2 SERVER_PID=$3
readonly LOG=.run/triton-speech.log
# The first page comes first, even if the server needs this long to start.
readonly START_SECONDS=120

# Cargo locks its folder, and `make test` must not wait for a build that gets only idle processors.
readonly BUILD=$TARGET/speech FOLDER=${PROFILE/dev/debug}

ENGINES=("$BUILD/$FOLDER/triton-speech")
PACKAGES=(--package triton-speech)
# The second engine takes another five minutes, so it is built only if it is needed.
if [ "${TRITON_SPEECH_MODEL:-}" = parakeet ] || grep -qs '"parakeet' "${TRITON_SPEECH_MODEL:-auto}/config.json"; then
  PACKAGES+=(--package triton-parakeet --features triton-parakeet/engine)
  ENGINES+=("$BUILD/$FOLDER/triton-parakeet")
fi
readonly PACKAGES ENGINES
# The engines convert every weight of a model. The profile `quick` leaves that unoptimised for `make test`.
readonly OPTIMISED=(--config=profile.quick.package.triton-{parakeet,speech-core}.opt-level=3)

server_runs() { grep -qs '^State:[[:space:]]*[^Z[:space:]]' "/proc/$SERVER_PID/status"; }

has_started_or_ended() { ! server_runs || curl -sfg -o /dev/null --noproxy '*' --max-time 2 "http://$ADDRESS/healthz"; }

build() {
  local builder
  # An interrupted installation would leave the package manager broken, so this short step may finish.
  nice -n 19 scripts/install.sh speech || return
  # `timeout` passes a signal on to all compilers.
  exec_when_idle timeout 1d cargo build --profile "$PROFILE" --locked --target-dir "$BUILD" "${PACKAGES[@]}" "${OPTIMISED[@]}" &
  builder=$!
  trap 'kill "$builder"; exit' HUP TERM
  while kill -0 "$builder" 2>/dev/null; do
    server_runs || kill "$builder"
    sleep 0.1
  done
  wait "$builder" && ln --force --target-directory "$TARGET/$FOLDER" "${ENGINES[@]}"
}

wait_until "$START_SECONDS" has_started_or_ended || true
server_runs || exit 0
mkdir -p .run
say "Building triton-speech for automatic captions in the background (the first time takes some minutes)"
if build >"$LOG" 2>&1 </dev/null; then
  say "triton-speech is ready"
elif server_runs; then
  say "The build of triton-speech has failed. Everything works except automatic captions. $LOG ends with:"
  tail -n 5 "$LOG"
fi
