#!/usr/bin/env bash
# Installs what is missing, builds everything and runs the all-in-one server in the foreground.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

scripts/install.sh run
say "Building the server (the first time takes some minutes)"
build() {
  cargo build --profile quick --no-default-features --locked --package web-svc --package storage-svc --package admin-cli "$@"
}
# Only the binary needs the page. The largest library leaves processors idle, and the page gets those, unless other programs do.
build_page() {
  if [ "$(cut -d . -f 1 /proc/loadavg)" -ge "$(nproc)" ]; then exec scripts/ui.sh; fi
  exec_when_idle scripts/ui.sh
}
# Unlike background jobs, both parts of a pipeline get Ctrl-C, and the failure of either counts.
build_page >&2 | build --lib || fail "the build failed. If cargo shows no error, run scripts/ui.sh to see the error of the page"
build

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
  printf 'Upload from a shell:  %s video upload FILE\n' "${TARGET#"$PWD"/}/quick/tritonctl"
fi
# The subshell ends at once, so that the server does not inherit a child.
[ "${TRITON_SPEECH_MODEL:-}" = off ] || (scripts/speech.sh quick "$listen" $$ &)
export TRITON_RTMP_LISTEN="${TRITON_RTMP_LISTEN-${listen%:*}:1935}"
exec "$TARGET/quick/web-svc" --listen "$listen" --data-dir "${TRITON_DATA_DIR:-data}"
