# Sourced by the other scripts. Turns on strict mode, changes to the repository and defines common paths.
# shellcheck shell=bash
set -euo pipefail
# The scripts for containers only need Docker.
if [ "$(uname -s)" != Linux ] && [[ ! "${0##*/} ${1:-}" =~ ^((all-in-one|compose|images).sh|install.sh\ compose) ]]; then
  echo "error: TritonTube needs Linux: on this system, run its container, as docs/run/install.md explains." >&2
  exit 1
fi
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The same as `engines` in the files package.json. Debian 12 has Node.js 18.
readonly NODE_OLDEST=26
# scripts/install.sh installs Node.js here if the version of the system is too old.
readonly NODE_PREFIX="$PWD/.run/node"
# scripts/install.sh installs the Python packages of checkers/ here.
# shellcheck disable=SC2034 # the scripts that source this use it
readonly CHECKERS_PYTHON="$PWD/.run/checkers"
# scripts/install.sh installs ruff and mypy here.
# shellcheck disable=SC2034 # the scripts that source this use it
readonly LINTERS_PYTHON="$PWD/.run/linters"
# scripts/install.sh downloads the speech model of the tests into this folder.
# shellcheck disable=SC2034 # the scripts that source this use it
readonly TEST_SPEECH_MODEL="$PWD/.run/whisper-tiny"
# scripts/install.sh puts single programs here: promtool, weed and mediamtx.
readonly TOOLS="$PWD/.run/bin"
# The directories may not exist yet: a script can call scripts/install.sh first, and these programs afterwards.
PATH="$NODE_PREFIX/node_modules/.bin:$PATH:$TOOLS"
[ ! -d "${HOME:-}/.cargo/bin" ] || PATH="$PATH:$HOME/.cargo/bin"
export PATH

# shellcheck disable=SC2034 # the scripts that source this use it
readonly TARGET="${CARGO_TARGET_DIR:-$PWD/target}"
if [ ! -t 2 ]; then
  export CARGO_TERM_PROGRESS_WHEN=never
fi
# With huge pages, the allocator of the compiler causes fewer page faults. The allocator of our programs ignores this variable.
export MALLOC_CONF=thp:always,metadata_thp:always
# The scripts call scripts/ui.sh, so web-svc/build.rs need not.
export TRITON_PAGE_IS_BUILT=1
export npm_config_audit=false npm_config_fund=false npm_config_progress=false npm_config_update_notifier=false

say() { printf '\n== %s\n' "$*"; }

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

node_is_new_enough() {
  local version
  version=$(node --version 2>/dev/null) || return 1
  version=${version#v}
  [ "${version%%.*}" -ge "$NODE_OLDEST" ]
}

rust_oldest() { sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml; }

rust_is_new_enough() {
  local version
  version=$(rustc --version | cut -d ' ' -f 2) || return 1
  printf '%s\n' "$(rust_oldest)" "$version" | sort --version-sort --check=quiet
}

# Succeeds if Compose works, as a part of `docker` or as the older program.
has_compose() { docker compose version >/dev/null 2>&1 || docker-compose version >/dev/null 2>&1; }

# exec_when_idle PROGRAM...: replaces this shell with a program that gets only idle processors.
exec_when_idle() {
  # With `nice` alone, it would compete with transcoding, and the kernel would count its processor as busy.
  if chrt --idle 0 true 2>/dev/null; then set -- chrt --idle 0 "$@"; fi
  exec nice -n 19 "$@"
}

# wait_until SECONDS COMMAND...: repeats a command until it succeeds. Fails after this time.
wait_until() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.1
  done
}
