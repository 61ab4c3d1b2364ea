#!/usr/bin/env bash
# Runs the stages of test.sh and the Rust tests that the changed paths affect. `--print` only lists them.
# Changes count from the commit BASE. The default is the upstream branch, or the last commit if there is no upstream.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

# Their tests start storage-svc, which cargo does not know as a dependency.
readonly STORAGE_USERS='package(triton-ring) | package(triton-cluster)'

stages=()
filters=()

changed_paths() {
  git diff --name-only --no-renames -z "$1" --
  git ls-files --others --exclude-standard -z
}

# rust_tests FILTER
rust_tests() {
  stages+=(lint clippy build hooks unit api integration short-faults long-tests)
  filters+=("$1")
}

everything() {
  rust_tests 'all()'
  stages+=(openapi page promises commands journey browser checkers)
}

# crate_changed FOLDER PATH
crate_changed() {
  local name
  name=$(sed -n '/^name = /{s/.*"\(.*\)"/\1/p;q}' "$1/Cargo.toml" 2>/dev/null) || true
  if [ -z "$name" ]; then
    everything
  elif [[ "$2" == */tests/* || "$2" == */tests.rs ]]; then
    rust_tests "package($name)"
  else
    rust_tests "rdeps($name)"
    program_changed "$name"
  fi
}

# program_changed PACKAGE: adds the tests that use the package as a part of a program.
program_changed() {
  case "$1" in
    triton-bench | triton-faults | triton-testkit | xtask) return ;;
    admin-cli) ;;
    # web-svc starts these programs, but does not depend on their crates.
    triton-parakeet)
      filters+=('package(web-svc) & test(/^system::transcription::parakeet::/)')
      stages+=(parakeet)
      return
      ;;
    triton-speech | triton-speech-core)
      filters+=('package(triton-media) & test(speech)' 'package(web-svc) & test(/^system::(speech_models|transcription)::/)')
      stages+=(package)
      return
      ;;
    storage-svc) filters+=("$STORAGE_USERS" 'package(triton-faults)') ;;
    triton-cluster | triton-placement | triton-ring) filters+=('package(triton-faults)') ;;
    *)
      filters+=('package(triton-faults)')
      stages+=(journey browser checkers)
      ;;
  esac
  # xtask compares the metrics in the code with their reference.
  filters+=('package(xtask)')
  stages+=(promises commands)
}

path_changed() {
  # xtask checks the links and the generated reference.
  if [[ "$1" == *.md ]]; then
    stages+=(build unit)
    filters+=('package(xtask)')
  fi
  case "$1" in
    # A test runs the proxy configurations of this guide.
    docs/run/security.md) rust_tests 'test(documented_proxies::)' ;;
    deploy/helm/* | scripts/helm-test.sh) stages+=(lint helm) ;;
    deploy/nginx-cache.conf) rust_tests 'test(behind_cache::)' ;;
    docs/run/etcd.md) rust_tests 'test(etcd_operation::)' ;;
    # A test runs the compose file of this guide.
    docs/run/install.md) stages+=(build package) ;;
    README.md | scripts/cluster.sh | scripts/readme-cluster.sh) stages+=(lint build cluster-commands) ;;
    docs/*) stages+=(build commands) ;;
    *.md | bench/*.svg | LICENSE-*) ;;
    web-svc/ui/tests/unit/* | web-svc/ui/tests/pictures/* | web-svc/ui/tests/monitoring/* | scripts/pictures.sh) stages+=(lint page) ;;
    web-svc/ui/tests/browser/*) stages+=(lint build journey browser checkers) ;;
    web-svc/ui/*) stages+=(lint page build journey browser) ;;
    checkers/releases/* | scripts/promises.sh) stages+=(lint build promises) ;;
    checkers/* | scripts/checkers.sh | deploy/alerts* | deploy/monitoring/* | scripts/alerts.sh) stages+=(lint build checkers) ;;
    deploy/package/* | scripts/package*.sh | scripts/all-in-one.sh) stages+=(lint build package) ;;
    compose.yaml | scripts/compose.sh) stages+=(lint build containers) ;;
    deploy/* | .dockerignore | scripts/docker.sh | scripts/images.sh) stages+=(lint build containers package) ;;
    scripts/check.sh | scripts/lint.sh | scripts/linters/*) stages+=(lint) ;;
    scripts/bench.sh | scripts/fault.sh | scripts/ffmpeg7.sh | scripts/run.sh | scripts/speech.sh) stages+=(lint) ;;
    openapi/*)
      rust_tests 'package(xtask)'
      stages+=(openapi promises checkers)
      ;;
    admin-cli/src/connection.rs | crates/xtask/src/manuals.rs)
      crate_changed "${1%/src/*}" "$1"
      stages+=(package)
      ;;
    migrations/*) crate_changed crates/metadata "$1" ;;
    crates/*/*) crate_changed "$(cut -d / -f 1,2 <<<"$1")" "$1" ;;
    admin-cli/* | bench/* | storage-svc/* | web-svc/*) crate_changed "${1%%/*}" "$1" ;;
    *) everything ;;
  esac
}

base=${BASE:-$(git rev-parse --quiet --verify '@{upstream}' 2>/dev/null || echo HEAD)}
base=$(git merge-base "$base" HEAD) || fail "BASE must be a commit or a branch, such as main or HEAD~3"
while IFS= read -r -d '' path; do path_changed "$path"; done < <(changed_paths "$base")
if [ ${#stages[@]} -eq 0 ]; then
  echo "No change since ${base:0:8} affects a test. BASE=COMMIT compares with another commit."
  exit
fi
[[ ! "${stages[*]}" =~ promises|integration|browser|checkers|containers|package ]] || stages+=(install-system build-system)
mapfile -t stages < <(printf '%s\n' "${stages[@]}" | sort -u)
RUST_TESTS=$(printf '%s\n' "${filters[@]:-none()}" | sort -u | paste -s -d '|')
export RUST_TESTS
printf 'Changes since %s affect\n  the stages: %s\n  the Rust tests: %s\n' "${base:0:8}" "${stages[*]}" "$RUST_TESTS"
[ "${1:-}" = --print ] || exec scripts/test.sh install-check install "${stages[@]}"
