#!/usr/bin/env bash
# `no-hooks.sh PROGRAM...` fails if a program has the hooks of the feature `system-tests`, which can empty the trash or abort a node.
set -euo pipefail

readonly HOOKS='TRITON_(FAIL_FILE|TEST_(CLOCK|KEEP_FRAMES|LOCK_SECONDS))'

for program; do
  [ -r "$program" ] || {
    echo "error: cannot read $program" >&2
    exit 1
  }
  if LC_ALL=C grep --quiet --extended-regexp "$HOOKS" "$program"; then
    echo "error: $program has hooks for tests. Build it without the feature system-tests, as 'make package' and 'scripts/test.sh package' do" >&2
    exit 1
  fi
done
