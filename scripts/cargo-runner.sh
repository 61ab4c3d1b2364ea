#!/usr/bin/env bash
# Cargo starts every program through this script. It hands test programs to isolated_tests.py, unless nextest runs them.

# Only the names of test programs end with a hash.
[[ "$1" =~ -[0-9a-f]{16}$ && -z "${NEXTEST:-}" && ! " ${*:2} " =~ \ (--list|--help|-h)\  ]] || exec "$@"

source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/test-environment.sh

prepare_rust_tests
with_quick_ffmpeg with_one_priority python3 scripts/isolated_tests.py --program "$@"
# Cargo tests this package last.
[ "${CARGO_PKG_NAME:-}" = xtask ] || exit 0
cat <<'END'

Not run by cargo:
  make test         adds the page's unit tests, the manual's commands and one journey in the browser
  make test-system  runs the targets with `test = false` and the feature `system-tests`: real processes, crashes, ffmpeg, etcd, S3
                    and speech. It also tries the page, other people's clients and earlier releases
END
