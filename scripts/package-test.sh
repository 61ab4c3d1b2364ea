#!/usr/bin/env bash
# Tests the package, the tarball and the all-in-one image in containers, with the programs from PROGRAMS or target/debug.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/docker.sh

export PROGRAMS="${PROGRAMS:-$TARGET/debug}" TRITON_TAG=smoke
readonly NAME="${COMPOSE_PROJECT_NAME:-tritontube}-package"
readonly IMAGE="tritontube/package-test:$TRITON_TAG"
# systemd needs to mount file systems. A privileged container would also let it change the devices and the kernel of the host.
readonly FOR_SYSTEMD=(--cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt apparmor=unconfined
  --cgroupns private --tmpfs /run --env container=docker --sysctl net.ipv4.ip_unprivileged_port_start=1024)
# Docker mounts the container's control groups read-only, and often in the version that systemd no longer supports.
readonly BOOT='umount --recursive /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup && exec /usr/lib/systemd/systemd --unit basic.target'

make_packages() {
  local now
  now=$(date +%s)
  # Debian's usual compression would take a minute.
  export DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1
  DIST=$SCRATCH/files/older SOURCE_DATE_EPOCH=$((now - 60)) scripts/package.sh
  DIST=$SCRATCH/files/newer SOURCE_DATE_EPOCH=$now scripts/package.sh
  cp deploy/package/test/*.sh "$SCRATCH/files"
  install -m 0644 -D -t "$SCRATCH/files/model" "$TEST_SPEECH_MODEL"/*
}

# check_in_container CHECK OPTION... IMAGE COMMAND...: runs a part of checks.sh in a new container.
check_in_container() {
  say "The package: $1"
  docker run --detach --name "$NAME" "${@:2}" >/dev/null
  docker cp "$SCRATCH/files" "$NAME:/files"
  if ! docker exec --env "SANDBOX=${TRITON_SANDBOX:-auto}" "$NAME" bash /files/checks.sh "$1"; then
    docker logs "$NAME" >&2
    fail "the check '$1' failed"
  fi
  docker rm --force "$NAME" >/dev/null
}

one_machine() { compose --project-name "$NAME" --file "$SCRATCH/compose.yaml" "$@"; }

# in_image FUNCTION ARGUMENT...: runs a function of playing.sh in the all-in-one container.
in_image() { one_machine exec -T tritontube bash -c "$(<deploy/package/test/playing.sh)"$'\n"$@"' bash "$@" </dev/null; }

# Runs the compose file of the guide, on a free port and without a download of a speech model.
check_image() {
  local video
  say "The all-in-one image"
  scripts/all-in-one.sh
  awk '/^```/ { inside = /yaml/; next } inside' docs/run/install.md |
    sed "s/all-in-one:local/all-in-one:$TRITON_TAG/; s/8080:8080/127.0.0.1:0:8080/" |
    sed '/^ *image:/a\    environment: {TRITON_SPEECH_MODEL: "off"}' >"$SCRATCH/compose.yaml"
  one_machine up --detach
  in_image serves_page
  in_image triton-speech check
  in_image triton-parakeet check
  [[ "$(one_machine logs)" == *'/setup#token='* ]] || fail "the log has no address for the first administrator"
  curl -sf -o /dev/null "http://$(one_machine port tritontube 8080)/" || fail "the published port does not answer"
  video=$(in_image upload)
  one_machine up --detach --force-recreate
  in_image plays "$video"
}

clean_up() {
  docker rm --force "$NAME" >/dev/null 2>&1 || true
  [ ! -e "$SCRATCH/compose.yaml" ] || one_machine down --volumes --timeout 5 >/dev/null 2>&1 || true
  docker image rm "tritontube/all-in-one:$TRITON_TAG" >/dev/null 2>&1 || true
  rm -rf "$SCRATCH"
}

require_sandbox
scripts/images.sh
choose_builder
SCRATCH=$(mktemp -d)
trap clean_up EXIT
# An interrupted run may have left the container.
docker rm --force "$NAME" >/dev/null 2>&1 || true
make_packages
say "A server without Rust and Node.js"
docker build --quiet --build-arg "BASE_IMAGE=${BASE_IMAGE:-debian:trixie-slim}" --tag "$IMAGE" - <deploy/package/test/Dockerfile
check_in_container without_systemd --init "$IMAGE" sleep infinity
check_image
check_in_container with_systemd "${FOR_SYSTEMD[@]}" "$IMAGE" sh -c "$BOOT"
