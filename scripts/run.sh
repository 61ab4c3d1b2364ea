#!/usr/bin/env bash
# Installs what is missing, builds everything and runs the all-in-one server in the foreground. PROFILE=release optimises it.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/programs.sh

choose_profile
build_server

listen="${TRITON_LISTEN:-127.0.0.1:8080}"
# web-svc accepts only IP addresses.
listen="${listen/#localhost:/127.0.0.1:}"
is_loopback() { [[ "$listen" == 127.* || "$listen" == "[::1]"* ]]; }
# A service that other machines can reach needs a cluster secret.
if ! is_loopback && [[ -z "${TRITON_CLUSTER_SECRET:-}${TRITON_CLUSTER_SECRET_FILE:-}" ]]; then
  deploy/new-secret cluster.secret
  export TRITON_CLUSTER_SECRET_FILE=cluster.secret
fi
# Other machines cannot open 0.0.0.0, so show the first real address.
address=$(hostname --all-ip-addresses 2>/dev/null | cut -d ' ' -f 1) || true
say "Starting: open http://${listen/#0.0.0.0/${address:-127.0.0.1}} in a browser; Ctrl-C stops it"
if is_loopback; then
  printf 'Upload from a shell:  %s video upload FILE\n' "${BIN#"$PWD"/}/tritonctl"
fi
# The subshell ends at once, so that the server does not inherit a child.
[ "${TRITON_SPEECH_MODEL:-}" = off ] || (scripts/speech.sh "$BUILD_PROFILE" "$listen" $$ &)
export TRITON_RTMP_LISTEN="${TRITON_RTMP_LISTEN-${listen%:*}:1935}"
exec "$BIN/web-svc" --listen "$listen" --data-dir "${TRITON_DATA_DIR:-data}"
