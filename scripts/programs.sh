# Sourced by the scripts that build the server. `make run`, `make cluster` and `make test` share the profile `quick`.
# shellcheck shell=bash disable=SC2034 # the scripts that source this use the constants

readonly SERVER_PACKAGES=(--package web-svc --package storage-svc --package admin-cli)
# These two must give the server's dependencies the same features. The only default feature is jemalloc, which takes minutes to build.
readonly QUICK_SERVER=(--no-default-features "${SERVER_PACKAGES[@]}" --package triton-shared-features)
readonly QUICK_TESTS=(--no-default-features --workspace --exclude triton-speech)

# choose_profile: reads PROFILE, and sets BUILD_PROFILE and BIN, the folder of its programs. Other tools use that variable, too.
choose_profile() {
  case "${PROFILE:-}" in
    release | dev) BUILD_PROFILE=$PROFILE ;;
    *) BUILD_PROFILE=quick ;;
  esac
  BIN=$TARGET/${BUILD_PROFILE/dev/debug}
}

build_server() {
  local packages=("${SERVER_PACKAGES[@]}")
  [ "$BUILD_PROFILE" != quick ] || packages=("${QUICK_SERVER[@]}")
  local build=(cargo build --locked --profile "$BUILD_PROFILE" "${packages[@]}")
  scripts/install.sh run
  say "Building the server into ${BIN#"$PWD"/} (the first time takes some minutes)"
  # Unlike background jobs, both parts of a pipeline get Ctrl-C, and the failure of either counts.
  build_page_beside >&2 | "${build[@]}" --lib ||
    fail "the build failed. If cargo shows no error, run scripts/ui.sh to see the error of the page"
  "${build[@]}"
}

# Only the binary needs the page. The largest library leaves processors idle, and the page gets those, unless other programs do.
build_page_beside() {
  if [ "$(cut -d . -f 1 /proc/loadavg)" -ge "$(nproc)" ]; then exec scripts/ui.sh; fi
  exec_when_idle scripts/ui.sh
}
