#!/usr/bin/env bash
# Builds the image tritontube/all-in-one, a complete server in one container. TRITON_TAG is its tag.
# PROGRAMS names a folder with built programs, such as target/release. Without it, they are compiled in a container.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/docker.sh

readonly TRITON_TAG="${TRITON_TAG:-local}"

if [ -n "${PROGRAMS:-}" ]; then scripts/images.sh; else scripts/images.sh rust; fi
choose_builder
if [ -n "${PROGRAMS:-}" ]; then
  SCRATCH=$(mktemp -d)
  trap 'rm -rf "$SCRATCH"' EXIT
  prebuilt all-in-one web-svc tritonctl triton-speech triton-parakeet
else
  say "Building the image (the first time takes a while)"
  # Each week, the image gets the security updates of Debian.
  docker build --file deploy/services.Dockerfile --target all-in-one --tag "tritontube/all-in-one:$TRITON_TAG" \
    --build-arg "BASE_IMAGE=${BASE_IMAGE:-debian:trixie-slim}" --build-arg "PACKAGES_OF=${PACKAGES_OF:-$(date +%G-%V)}" \
    --build-arg "RUST_IMAGE=${RUST_IMAGE:-rust:1.100-slim}" \
    --build-arg "TRITON_BUILD_COMMIT=${TRITON_BUILD_COMMIT:-$(git --git-dir .git rev-parse --verify HEAD 2>/dev/null || true)}" .
fi
echo "The image is tritontube/all-in-one:$TRITON_TAG. docs/run/install.md explains how to run it."
