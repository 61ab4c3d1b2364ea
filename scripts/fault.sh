#!/usr/bin/env bash
# Runs the fault suite with many seeds. The faults are killed and suspended processes, broken and slow links, clock
# changes, full and failing disks, and a leader that dies at each step of a migration.
# Settings: SEEDS (1..=100), JOBS (half the processors), SECONDS_EACH and REPORT (target/fault-report.md).
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

scripts/install.sh system
scripts/ui.sh
[ "$(id -u)" -eq 0 ] || say "Not root: cannot mount separate disks, so the faults that need them are skipped"
say "Building"
# This build keeps its debug assertions. Without optimisation, two processors are so busy that reads take too long.
BUILD="$TARGET/optimized-debug"
CARGO_PROFILE_DEV_OPT_LEVEL=1 cargo build --target-dir "$BUILD" --no-default-features --locked --features system-tests \
  -p storage-svc -p web-svc -p triton-faults --bins
say "Seeds ${SEEDS:=1..=100}"
exec "$BUILD/debug/fault" --seeds "$SEEDS" --jobs "${JOBS:-$((($(nproc) + 1) / 2))}" ${SECONDS_EACH:+--seconds "$SECONDS_EACH"} \
  --dir "$TARGET/fault" --report "${REPORT:-$TARGET/fault-report.md}"
