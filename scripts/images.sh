#!/usr/bin/env bash
# Prepares a Debian machine for `docker compose build`: installs Compose, starts a container engine and gets the base
# image. If no registry delivers the image, debootstrap makes one with the same name. The builds also get the
# certificates of this machine. `images.sh rust` also gets the image with the compiler, or makes it from this machine's Rust.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

BASE_IMAGE="${BASE_IMAGE:-debian:trixie-slim}"
RUST_IMAGE="${RUST_IMAGE:-rust:1.100-slim}"
# The time limit for a download from a registry, in seconds.
readonly PULL_SECONDS=120
readonly CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt

answers() { docker info >/dev/null 2>&1; }

# AppArmor refuses `no-new-privileges` in containers of Docker from snap (https://bugs.launchpad.net/snapd/+bug/1908448).
is_from_snap() { [[ "$(docker info --format '{{.DockerRootDir}}' 2>/dev/null)" == /var/snap/* ]]; }

engine() {
  if is_from_snap; then
    fail "the containers cannot start with Docker from snap: use the package docker.io, or Docker's own packages"
  fi
  if answers && has_compose; then return 0; fi
  scripts/install.sh compose
  # If there is an init system, the package has started the engine.
  if wait_until 10 answers; then return 0; fi
  [ "$(id -u)" -eq 0 ] || fail "no Docker engine answers: start one, or run this as root"
  say "Starting dockerd; its log is .run/dockerd.log"
  mkdir -p .run
  # The engine outlives this run, so it must not inherit the lock that .ci/run holds as descriptor 9.
  setsid dockerd >.run/dockerd.log 2>&1 </dev/null 9>&- &
  wait_until 60 answers || fail "dockerd does not answer: $(tail -n 20 .run/dockerd.log)"
}

base_image() {
  if docker image inspect "$BASE_IMAGE" >/dev/null 2>&1; then return 0; fi
  if timeout "$PULL_SECONDS" docker pull "$BASE_IMAGE"; then return 0; fi
  case "$BASE_IMAGE" in
    debian:*) ;;
    *) fail "no registry has $BASE_IMAGE, and only debian:SUITE can be made here" ;;
  esac
  [ "$(id -u)" -eq 0 ] || fail "no registry has $BASE_IMAGE, and making it needs root"
  make_base_image
}

make_base_image() {
  local suite root
  suite="${BASE_IMAGE#debian:}"
  suite="${suite%-slim}"
  say "Making $BASE_IMAGE with debootstrap: no registry has it"
  scripts/install.sh compose
  root=$(mktemp -d)
  # shellcheck disable=SC2064 # this directory, now
  trap "rm -rf '$root'" EXIT
  bootstrap() { debootstrap --variant=minbase "$suite" "$root/rootfs" >"$root/log"; }
  # A mirror can fail for a moment. The second run continues where the first one ended.
  bootstrap || bootstrap || fail "debootstrap failed: $(tail -n 20 "$root/log")"
  # Add the sources of updates and security fixes.
  sed -i -E "s|^(deb .*)/debian $suite (.*)|&\n\1/debian $suite-updates \2\n\1/debian-security $suite-security \2|" \
    "$root/rootfs/etc/apt/sources.list"
  # Like the public image, install no documentation, and do not sync every file of a package.
  echo force-unsafe-io >"$root/rootfs/etc/dpkg/dpkg.cfg.d/image"
  printf 'path-exclude /usr/share/%s/*\n' doc man info locale >>"$root/rootfs/etc/dpkg/dpkg.cfg.d/image"
  rm -rf "$root"/rootfs/usr/share/{doc,man,info,locale}/*
  rm -rf "$root"/rootfs/var/lib/apt/lists/* "$root"/rootfs/var/cache/apt/*.bin "$root"/rootfs/var/cache/apt/archives/*.deb
  tar -C "$root/rootfs" -c . | docker import --change 'CMD ["bash"]' - "$BASE_IMAGE"
}

# The image is large, so its download may exceed the time limit. If this machine's Rust cannot replace it, the build
# downloads it without a limit.
rust_image() {
  if docker image inspect "$RUST_IMAGE" >/dev/null 2>&1; then return 0; fi
  [[ "$RUST_IMAGE" == rust:* && "$(uname -s)" == Linux ]] && command -v rustup >/dev/null && rust_is_new_enough || return 0
  if timeout "$PULL_SECONDS" docker pull "$RUST_IMAGE"; then return 0; fi
  say "Making $RUST_IMAGE from the Rust of this machine: no registry has delivered it"
  docker build --quiet --tag "$RUST_IMAGE" --file - "$(rustc --print sysroot)" <<DOCKERFILE
FROM $BASE_IMAGE
COPY bin /usr/local/rust/bin
COPY lib /usr/local/rust/lib
ENV PATH=/usr/local/rust/bin:\$PATH
DOCKERFILE
}

# Copies the certificates of this machine if it has more than Debian's package. Behind a proxy that ends TLS, the builds need them to
# reach package registries.
certificates() {
  [ -s "$CA_BUNDLE" ] || return 0
  if [ "$(grep -c 'BEGIN CERTIFICATE' "$CA_BUNDLE")" -gt "$(find /usr/share/ca-certificates -name '*.crt' 2>/dev/null | wc -l)" ]; then
    cmp -s "$CA_BUNDLE" deploy/ca/host.crt || cp "$CA_BUNDLE" deploy/ca/host.crt
  fi
}

engine
base_image
[ "${1:-}" != rust ] || rust_image
certificates
