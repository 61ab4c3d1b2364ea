# Sourced by the scripts that build or run Rust tests. Says how they are compiled, and to which stage each one belongs.
# shellcheck shell=bash disable=SC2034 # the scripts that source this use the constants
source scripts/programs.sh
source scripts/test-environment.sh

# `make test` alone reuses the build of `make run`. Everything else shares one with debug assertions and with the hooks for tests.
case "${TEST_PROFILE:=dev}" in
  quick) WORKSPACE=(--locked --profile quick "${QUICK_TESTS[@]}") ;;
  dev)
    # With a list of packages, cargo would choose other features of the dependencies, and compile them again.
    WORKSPACE=(--workspace --locked --no-default-features --features system-tests)
    # Clippy compiles our crates, so `make check` needs no pass of its own. Its warnings fail only there.
    export RUSTC_WORKSPACE_WRAPPER=clippy-driver
    ;;
  *) fail "TEST_PROFILE must be quick or dev" ;;
esac
readonly WORKSPACE
TRITON_PROGRAMS=$(realpath --canonicalize-missing "$TARGET/${TEST_PROFILE/dev/debug}")
export TRITON_PROGRAMS

# `make test` has the targets of `cargo test`. The manifests mark all others with `test = false`.
# `--lib` would ignore that mark, and compile web-svc and admin-cli a second time.
readonly FAST_TARGETS=(--tests)
# These need a separate command, because cargo ignores `--test` beside `--tests`.
readonly SYSTEM_TARGETS=(--test '*' --bin triton-speech --bin triton-bench)
# With a test target, the dependencies get the same features as for the tests.
readonly ALL_PROGRAMS=(--bins --test '*')
# The feature `system-tests` adds these modules to the targets of `make test`.
readonly SYSTEM_MODULES='^(system|store::tests::crash)::'

# Filters of nextest. The last one takes the rest, so no test can be without a stage.
readonly FAST_TESTS="((kind(lib) | binary(/^(xtask|cli|http|web)$/)) - test(/$SYSTEM_MODULES/))"
readonly SHORT_FAULT_TESTS='package(triton-faults) & kind(test)'
readonly PARAKEET_TESTS='test(/^system::transcription::parakeet::/)'
LONG_TESTS="test(/$(grep '^[a-z]' scripts/long-tests.txt | paste -s -d '|')/)"
readonly LONG_TESTS
readonly INTEGRATION_TESTS="not ($FAST_TESTS | ($SHORT_FAULT_TESTS) | $LONG_TESTS | $PARAKEET_TESTS)"
