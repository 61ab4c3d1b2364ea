# Sourced by the scripts that build images and run containers. They set TRITON_TAG, and SCRATCH to a temporary directory.
# shellcheck shell=bash

# Prefers Compose v2.
compose() {
  if docker compose version >/dev/null 2>&1; then docker compose "$@"; else docker-compose "$@"; fi
}

# Docker 20.10 to 22 contains BuildKit. Later versions need a plug-in; without it, the old builder builds one stage after the other.
choose_builder() {
  [ -z "${DOCKER_BUILDKIT:-}" ] || return 0
  local version
  version=$(docker version --format '{{.Client.Version}}')
  if [ "${version%%.*}" -lt 23 ] || docker buildx version >/dev/null 2>&1; then
    export DOCKER_BUILDKIT=1
  else
    export DOCKER_BUILDKIT=0
  fi
  export COMPOSE_DOCKER_CLI_BUILD=1
}

# build_stage STAGE: builds one stage of the services' Dockerfile as the image tritontube/STAGE.
build_stage() {
  docker build --quiet --file deploy/services.Dockerfile --build-arg "BASE_IMAGE=${BASE_IMAGE:-debian:trixie-slim}" \
    --target "$1" --tag "tritontube/$1:$TRITON_TAG" . >/dev/null
}

# prebuilt IMAGE PROGRAM...: builds an image like the Dockerfile does, but with the programs from PROGRAMS or target/debug.
prebuilt() {
  local name=$1 program
  shift
  build_stage "$name-runtime"
  rm -rf "${SCRATCH:?}/$name"
  mkdir "$SCRATCH/$name"
  for program; do strip --strip-debug -o "$SCRATCH/$name/$program" "${PROGRAMS:-$TARGET/debug}/$program"; done
  # The test of upgrades also builds earlier releases, which always have hooks.
  [ "$TRITON_TAG" = earlier ] || scripts/no-hooks.sh "$SCRATCH/$name"/*
  docker build --quiet --tag "tritontube/$name:$TRITON_TAG" --file - "$SCRATCH/$name" >/dev/null <<END
FROM tritontube/$name-runtime:$TRITON_TAG
COPY . /usr/local/bin/
END
}

# The tests fail if the containers prevent a complete sandbox. Linux before 6.7 does not support one.
require_sandbox() {
  printf '%s\n' 6.7 "$(uname -r)" | sort --version-sort --check=quiet || return 0
  export TRITON_SANDBOX="${TRITON_SANDBOX:-required}"
}
