#!/usr/bin/env bash
# Runs tiers or single stages, and ends with their times and the slowest tests. Time never fails a run.
#   test.sh [check|test|test-system|test-release|STAGE]...  the default is `test`
# RUST_TESTS is a filter of nextest. If TEST_REPORTS names a folder, the summary includes the earlier runs in it.
# .ci/run names the stages that have passed before in SKIPPED_STAGES. `test.sh --stages` prints the table below.
# Alone, the tier `test` reuses the build of `make run`. With TEST_PROFILE=dev, it shares that of the other tiers.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

readonly SERVER='web-svc storage-svc admin-cli' PAGE=web-svc/ui
readonly IN_BROWSER="$SERVER $PAGE $PAGE/tests"
# The tier, the stage, and its budget in seconds on two cores with an empty build cache.
# stage_inputs.py derives the inputs of a stage from the folders after the colon. CI never skips a stage without them.
# `rust` stands for all packages with their tests, and `code` for everything but the manual.
readonly STAGES=(
  'check install-check 60'
  'check lint 480 beside : code'
  'check openapi 90 beside : openapi'
  'check clippy 1080 : rust'
  'check examples 30 : rust'
  'test install 60'
  "test page 120 beside : $PAGE $PAGE/tests"
  'test build 870'
  'test repository 30'
  'test unit 150 beside : rust'
  'test hooks 5 beside'
  "test commands 90 beside : $SERVER docs"
  "test journey 45 beside : $IN_BROWSER"
  "test api 510 : rust $PAGE"
  'test-system install-system 180 beside'
  'test-system build-system 210'
  "test-system promises 360 : $SERVER checkers"
  'test-system ci-cache 45 beside : .ci/run'
  "test-system cluster-commands 45 beside : $SERVER README.md"
  "test-system integration 1200 : rust $PAGE/index.html"
  'test-system ffmpeg7-cuts 60 : rust'
  'test-system short-faults 120 : rust'
  "test-system browser 900 : $IN_BROWSER"
  "test-system help 45 beside : $IN_BROWSER docs"
  "test-system checkers 180 : $SERVER $PAGE checkers"
  'test-release build-release 0'
  'test-release translations 0'
  'test-release first-commands 0'
  'test-release containers 0 : compose.yaml .dockerignore deploy/services.Dockerfile scripts/compose.sh'
  'test-release package 0 : deploy/package scripts/package.sh scripts/package-test.sh docs/run/install.md'
  'test-release helm 0 : deploy/helm scripts/helm-test.sh'
  'test-release schemathesis 0'
  'test-release faults 0'
  'test-release ffmpeg7 0'
  'test-release long-tests 0'
  'test-release long-browser 0'
  'test-release monitoring 0'
  'test-release parakeet 0 : crates/parakeet'
)
readonly JUNIT=target/nextest/default/junit.xml

stage_install_check() { scripts/install.sh check; }

stage_lint() { scripts/check.sh; }

stage_openapi() { scripts/lint-openapi.sh; }

# Cargo repeats the warnings of crates that are already compiled.
stage_clippy() {
  build_everything 2>&1 | tee "$TEST_REPORTS/cargo.log"
  ! grep -E '^warning: .* generated [0-9]+ warning' "$TEST_REPORTS/cargo.log" || fail "clippy has found something: see above"
}

# Some examples in comments show that wrong code does not compile. nextest cannot run them.
stage_examples() { compile test --doc; }

stage_install() { scripts/install.sh test; }

stage_page() {
  scripts/ui.sh
  npm --prefix web-svc/ui run test:unit
}

stage_build() {
  if is_skipped api; then
    build_programs
    return
  fi
  build_page
  compile test --no-run "${FAST_TARGETS[@]}"
}

# These tests read the whole repository, for example to check its links.
stage_repository() {
  python3 -B -m unittest discover --start-directory scripts
  fast_tests repository bin --bin xtask
}

stage_unit() { fast_tests unit lib "${FAST_TARGETS[@]}"; }

stage_api() { fast_tests api test "${FAST_TARGETS[@]}"; }

# The programs of the system tests show that the check can find hooks.
stage_hooks() {
  local program
  for program in "$TRITON_PROGRAMS"/{web-svc,storage-svc,tritonctl}; do
    if [ "$TEST_PROFILE" = quick ]; then
      scripts/no-hooks.sh "$program"
    else
      [[ "$(scripts/no-hooks.sh "$program" 2>&1)" == *'has hooks'* ]] || fail "scripts/no-hooks.sh misses the hooks of $program"
    fi
  done
}

stage_commands() { with_quick_ffmpeg with_one_priority scripts/readme.sh; }

stage_journey() { playwright_test journey --project journey; }

stage_install_system() { scripts/install.sh system; }

stage_ci_cache() { python3 -B -m unittest discover --start-directory scripts/tests; }

stage_build_system() { if is_skipped integration; then build_programs; else build_everything; fi; }

stage_promises() { with_quick_ffmpeg scripts/promises.sh; }

stage_cluster_commands() { with_quick_ffmpeg scripts/readme-cluster.sh; }

# Most of these tests wait for processes and time limits, so three run for each processor.
stage_integration() {
  export RUST_TEST_THREADS="${RUST_TEST_THREADS:-$((3 * $(nproc)))}"
  with_one_priority scripts/rust-tests.sh "($RUST_TESTS) & ($INTEGRATION_TESTS)"
}

stage_ffmpeg7_cuts() {
  if [ ! -x .run/ffmpeg7/bin/ffmpeg ]; then
    [ -z "${CI:-}" ] || fail "CI must cut with ffmpeg 7.1, but micromamba is missing"
    echo "NOT TESTED: cuts with ffmpeg 7.1, which micromamba installs" | tee -a "$TEST_REPORTS/not-tested.txt"
    return
  fi
  TEST_FFMPEG_DIR=$PWD/.run/ffmpeg7/bin \
    scripts/rust-tests.sh "($RUST_TESTS) & test(/exact_cuts::(every_rendition|cut_may_end|missing_segments)|programme_keeps_its_shape/)"
}

stage_short_faults() { scripts/rust-tests.sh "($RUST_TESTS) & $SHORT_FAULT_TESTS"; }

# The stage `browser` has this test, too, but a change of the manual needs no other.
stage_help() { playwright_test help help.spec.mjs --project pages; }

stage_browser() {
  use_memory_for_files
  with_quick_ffmpeg playwright_test browser --project pages --grep-invert @release
}

stage_long_browser() {
  build_everything
  use_memory_for_files
  with_quick_ffmpeg playwright_test long-browser --project pages --grep @release
}

stage_checkers() {
  scripts/alerts.sh
  with_quick_ffmpeg with_one_priority scripts/checkers.sh
}

stage_build_release() {
  stage_install_system
  build_everything
}

# Like those of users, these programs have jemalloc and no hooks. They replace the programs of the other stages.
build_for_users() {
  cargo build --workspace --locked --features triton-parakeet/engine --test media \
    --bin={web-svc,storage-svc,tritonctl,triton-speech,triton-parakeet,xtask}
}

# No other build includes this program, because its engine takes minutes to compile.
build_parakeet() { compile build --test media --bin triton-parakeet --features triton-parakeet/engine; }

stage_translations() {
  # In the other tiers, a new text may still lack its translations.
  export TRITON_ALL_TRANSLATED=1
  npm --prefix web-svc/ui run --silent messages
  (cd web-svc/ui && npx vitest run languages)
  scripts/rust-tests.sh "($RUST_TESTS) & test(/^api::languages::/)" --test web
}

# The other stages have the feature `system-tests`, which the commands of a new user lack.
stage_first_commands() {
  unset TEST_PROFILE RUSTC_WORKSPACE_WRAPPER
  TEST_REPORTS=$(mktemp -d -p "$PWD/test-output") make test
  cargo test --locked
}

stage_containers() {
  build_for_users
  scripts/compose.sh smoke
}

stage_package() {
  build_for_users
  scripts/package-test.sh
}

stage_helm() {
  if [ -z "${PROGRAMS:-}" ]; then
    scripts/install.sh check
    build_everything
  fi
  scripts/helm-test.sh
}

stage_ffmpeg7() { scripts/ffmpeg7.sh; }

stage_long_tests() { with_one_priority scripts/rust-tests.sh "($RUST_TESTS) & $LONG_TESTS"; }

stage_monitoring() {
  scripts/install.sh prometheus
  build_everything
  use_memory_for_files
  playwright_test monitoring --config tests/monitoring
}

stage_parakeet() {
  scripts/install.sh parakeet
  build_parakeet
  with_one_priority scripts/rust-tests.sh "($RUST_TESTS) & $PARAKEET_TESTS"
}

stage_schemathesis() { scripts/checkers.sh long; }

stage_faults() {
  build_everything
  use_memory_for_files
  local seeds
  # The range has every kind of fault. The single seeds add flipped bits and a disk from an old snapshot.
  for seeds in ${SEEDS:-5..=13 21..=21 59..=59}; do
    # Only the optimised build of `make fault` can hold the 99th percentile to 300 ms.
    "$TARGET/debug/fault" --seeds "$seeds" --read-p99-ms 1000 --dir "$TARGET/fault" --report "$TARGET/fault-report-${seeds%%.*}.md"
  done
  "$TARGET/debug/chaos" processes --minutes "${CHAOS_MINUTES:-3}" --seed "${CHAOS_SEED:-1}"
}

# playwright_test STAGE OPTION...
playwright_test() {
  PLAYWRIGHT_JUNIT_OUTPUT_FILE=$(realpath "$TEST_REPORTS")/$1.xml
  export PLAYWRIGHT_JUNIT_OUTPUT_FILE
  with_one_priority npm --prefix web-svc/ui run test:browser -- --output "$PWD/test-output/$1" "${@:2}"
}

# fast_tests STAGE KIND TARGET...
fast_tests() {
  if [ "$RUST_TESTS" != 'all()' ]; then
    with_one_priority scripts/rust-tests.sh "($RUST_TESTS) & $FAST_TESTS & kind($2)" "${@:3}"
    return
  fi
  compile test --no-run --quiet --message-format json-render-diagnostics "${@:3}" >"$TEST_REPORTS/$1.json"
  prepare_rust_tests
  with_quick_ffmpeg with_one_priority python3 scripts/isolated_tests.py \
    --artifacts "$TEST_REPORTS/$1.json" --kind "$2" --without "$SYSTEM_MODULES" --junit "$TEST_REPORTS/$1.xml"
}

# compile COMMAND OPTION...
compile() { cargo "$@" "${WORKSPACE[@]}" --color never; }

# A first page takes minutes, so the targets that do not need it are compiled meanwhile.
build_page() {
  scripts/ui.sh >&2 | { [ -e web-svc/ui/dist/index.html ] || compile test --no-run --test cli --test http; }
}

build_everything() {
  build_page
  compile test --no-run "${FAST_TARGETS[@]}"
  compile test --no-run "${SYSTEM_TARGETS[@]}"
  compile build "${ALL_PROGRAMS[@]}"
}

# With `--examples`, the dependencies get the same features as for the tests, so cargo does not compile them again.
build_programs() {
  scripts/ui.sh
  compile build --bins --examples
}

is_skipped() { [[ " ${SKIPPED_STAGES:-} " == *" $1 "* ]]; }

# run_stage TIER STAGE BUDGET [beside]
run_stage() {
  local began=$EPOCHSECONDS status
  if is_skipped "$2"; then
    echo "$1 $2 $3 $began $began skipped ${4:-alone}" >>"$TEST_REPORTS/stages.txt"
    return
  fi
  say "Stage: $2"
  # In a condition, the stage would continue after its first failed command.
  set +e
  (
    set -e
    "stage_${2//-/_}"
  )
  status=$?
  set -e
  echo "$1 $2 $3 $began $EPOCHSECONDS $status ${4:-alone}" >>"$TEST_REPORTS/stages.txt"
  [ ! -e "$JUNIT" ] || mv "$JUNIT" "$TEST_REPORTS/$2.xml"
  [ "$status" -eq 0 ] || echo "$2" >>"$TEST_REPORTS/failed.txt"
  # After a failed test, the other stages still run, so that one run shows every failure.
  [[ "$2" != install* && "$2" != build* ]] || return "$status"
}

# Short stages and downloads leave a processor idle, and so does the end of a build. So the stages in `beside` run during the next one.
run_beside() {
  local row
  # shellcheck disable=SC2086 # a row has several words
  for row in "${beside[@]}"; do run_stage $row; done
}

if [ "${1:-}" = --stages ]; then
  printf '%s\n' "${STAGES[@]}"
  exit
fi
[ $# -gt 0 ] || set -- test
names=$(printf '%s\n' "${STAGES[@]}" | awk '!seen[$1]++ { printf "%s ", $1 } { printf "%s ", $2 }')
for name; do
  [[ " $names" == *" $name "* ]] || fail "there is no tier or stage '$name'. These exist: $names"
done
for row in "${STAGES[@]}"; do
  read -r tier stage _ <<<"$row"
  if [[ "$tier" != test && (" $* " == *" $tier "* || " $* " == *" $stage "*) ]]; then TEST_PROFILE=dev; fi
done
if [ -n "${RUST_TESTS:-}" ]; then
  TEST_PROFILE=dev
  # A selection may have no test in some stages.
  export NEXTEST_NO_TESTS=warn
fi
readonly RUST_TESTS="${RUST_TESTS:-all()}"
export TEST_PROFILE="${TEST_PROFILE:-quick}"
source scripts/tiers.sh
if [ -z "${TEST_REPORTS:-}" ]; then
  export TEST_REPORTS="$PWD/test-output/reports"
  rm -rf "$TEST_REPORTS"
fi
mkdir -p "$TEST_REPORTS"
rm -f "$JUNIT" "$TEST_REPORTS/failed.txt"
trap 'exit 130' INT
trap 'python3 scripts/run_summary.py "$TEST_REPORTS" || true' EXIT

# The build needs its compilers, also if `make test` has not run before.
[[ " $* " != *" test-system "* || " $* " == *" test "* ]] || scripts/install.sh test
# whisper.cpp is compiled while the other packages are installed.
[[ ! " $* " =~ \ (test|build)-system\  ]] || scripts/install.sh speech
beside=()
for row in "${STAGES[@]%% :*}"; do
  read -r tier stage budget manner <<<"$row"
  [[ " $* " == *" $tier "* || " $* " == *" $stage "* ]] || continue
  if [ "$manner" = beside ]; then
    beside+=("$row")
    continue
  elif [[ "$stage" =~ ^(clippy|build|api|build-system|integration|checkers)$ ]]; then
    # Unlike background jobs, both parts of a pipeline get Ctrl-C, and the failure of either counts.
    run_beside >&2 | run_stage "$tier" "$stage" "$budget"
  else
    run_beside
    run_stage "$tier" "$stage" "$budget"
  fi
  beside=()
done
run_beside
[ ! -e "$TEST_REPORTS/failed.txt" ] || fail "these stages failed: $(xargs <"$TEST_REPORTS/failed.txt")"
