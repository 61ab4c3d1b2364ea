# Sourced by the scripts that run tests. Makes the tests cheaper, and less dependent on the load of the machine.
# shellcheck shell=bash

# Tests count the frames of broadcasts, so a busy machine must not drop any.
export TRITON_TEST_KEEP_FRAMES=1

# Call this after the build.
prepare_rust_tests() {
  use_memory_for_files
  # OpenSSL reads all certificates of the system for every new HTTP client, which takes longer than most requests. Cargo needs them
  # to download crates, but no test does.
  export SSL_CERT_FILE=/dev/null
  # Dates in the names of files are local times.
  export TZ=UTC
  # Many tests only wait, so two run for each processor.
  export RUST_TEST_THREADS="${RUST_TEST_THREADS:-$((2 * $(nproc)))}"
}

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
