# Sourced by the scripts that build or run Rust tests. Says how they are compiled, and to which stage each one belongs.
# shellcheck shell=bash disable=SC2034 # the scripts that source this use the constants

# Clippy compiles our crates, and so lints them in the same pass. `cargo clippy` would go through all dependencies again.
export RUSTC_WORKSPACE_WRAPPER=clippy-driver

# Tests count the frames of broadcasts, so a busy machine must not drop any.
export TRITON_TEST_KEEP_FRAMES=1

# With a list of packages, cargo would choose other features of the dependencies, and compile them again. The only default
# feature is jemalloc, which takes minutes to build.
readonly WORKSPACE=(--workspace --locked --no-default-features --features system-tests)
# The targets of `make test`.
readonly TARGETS_WITHOUT_PAGE=(--test cli --test http)
readonly FAST_TARGETS=("${TARGETS_WITHOUT_PAGE[@]}" --lib --bin xtask --test web)

# Filters of nextest. The last one takes the rest, so no test can be without a stage.
readonly UNIT_TESTS='(kind(lib) - test(crash::workloads)) | package(xtask)'
readonly API_TESTS='binary(/^(cli|http)$/) | (binary(web) & test(/^api::/))'
readonly SHORT_FAULT_TESTS='package(triton-faults) & kind(test)'
readonly PARAKEET_TESTS='test(/^system::transcription::parakeet::/)'
LONG_TESTS="test(/$(grep '^[a-z]' scripts/long-tests.txt | paste -s -d '|')/)"
readonly LONG_TESTS
readonly INTEGRATION_TESTS="not ($UNIT_TESTS | $API_TESTS | ($SHORT_FAULT_TESTS) | $LONG_TESTS | $PARAKEET_TESTS)"

# with_quick_ffmpeg COMMAND...
with_quick_ffmpeg() {
  scripts/quick-ffmpeg.sh "$PWD/.run/quick-ffmpeg"
  PATH="$PWD/.run/quick-ffmpeg:$PATH" "$@"
}

# with_one_priority PROGRAM...
# The services give ffmpeg a low priority. Other tests and other programs would then use up the time that a test waits for it.
with_one_priority() {
  # As root, Chromium would raise its own priority.
  local fixed=(setpriv --bounding-set -sys_nice --inh-caps -sys_nice)
  "${fixed[@]}" true 2>/dev/null || fixed=()
  TRITON_TEST_ONE_PRIORITY=1 "${fixed[@]}" "$@"
}

# Keeps temporary files in memory until this shell ends. Deleting thousands of them takes some disks longer than the tests.
use_memory_for_files() {
  [ "$(df --output=avail --block-size=1G /dev/shm | tail -n 1)" -gt 8 ] || return 0
  TMPDIR=$(mktemp -d /dev/shm/tmp.XXXXXX)
  export TMPDIR
  # Without a handler, the shell would end at once and delete files that the tests still use.
  trap 'exit 1' TERM
  trap 'rm -rf "$TMPDIR"' EXIT
}
