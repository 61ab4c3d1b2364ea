#!/usr/bin/env bash
# Makes the pictures in docs/images, from a running server with generated lessons.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

TEST_PROFILE=dev scripts/test.sh install build
TRITON_PROGRAMS=$(realpath "$TARGET/debug") npm --prefix web-svc/ui run test:browser -- --config tests/pictures
