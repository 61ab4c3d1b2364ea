#!/usr/bin/env bash
# Makes a Debian package and a tarball of the optimised programs. These variables change that:
#   PROGRAMS           a folder with web-svc, storage-svc, tritonctl, triton-speech, triton-parakeet and xtask to use, such as target/release
#   DIST               the folder for the two files; the default is dist
#   SOURCE_DATE_EPOCH  the time in the version, which makes later packages upgrades; the default is that of the commit
#   MAINTAINER         the name and the e-mail address in the package
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

readonly FILES=deploy/package
readonly DIST="${DIST:-dist}"
# Nobody can own an address under .invalid.
readonly MAINTAINER="${MAINTAINER:-TritonTube maintainers <maintainers@tritontube.invalid>}"

build_programs() {
  scripts/install.sh package
  scripts/ui.sh
  say "Building the optimised programs (the first time takes a while)"
  cargo build --release --locked --package web-svc --package storage-svc --package admin-cli --package triton-speech --package xtask \
    --package triton-parakeet --features triton-parakeet/engine
  PROGRAMS=$TARGET/release
}

# common_files PREFIX: writes the files that both the tarball and the package have.
common_files() {
  local program documents=$1/share/doc/tritontube
  mkdir -p "$1/bin" "$documents"
  for program in web-svc storage-svc tritonctl triton-speech triton-parakeet; do
    strip --remove-section .comment -o "$1/bin/$program" "$PROGRAMS/$program"
    chmod 0755 "$1/bin/$program"
  done
  scripts/no-hooks.sh "$1"/bin/*
  "$PROGRAMS/xtask" manuals "$1/share"
  install -m 0644 -t "$1/share/man/man1" "$FILES/triton-speech.1" "$FILES/triton-parakeet.1"
  # The manual links to the files in the last line.
  cp --recursive --parents --no-preserve=mode -t "$documents" README.md CHANGELOG.md docs \
    bench/RESULTS.md deploy/alerts.yml deploy/monitoring storage-svc/README.md
}

make_tarball() {
  local name file
  name=tritontube-$VERSION-linux-$(uname -m)
  file=$DIST/$name.tar.gz
  cp -a "$SCRATCH/common" "$SCRATCH/$name"
  install -m 0644 LICENSE-MIT LICENSE-APACHE "$SCRATCH/$name/share/doc/tritontube"
  tar -C "$SCRATCH" --sort name --owner root:0 --group root:0 --mtime "@$SOURCE_DATE_EPOCH" -czf "$file" "$name"
  echo "$file"
}

# service_files ROOT
service_files() {
  install -m 0644 -D -t "$1/usr/lib/systemd/system" "$FILES"/systemd/*
  install -m 0640 -D -t "$1/etc/tritontube" "$FILES"/settings/*
  # Only root may read the keys of the backups. postinst gives the other files to the group of the services.
  chmod 0600 "$1/etc/tritontube/backup.env"
  install -D -t "$1/usr/sbin" "$FILES/tritontube-web"
  install -m 0644 -D -t "$1/usr/share/man/man8" "$FILES/tritontube-web.8"
  install -D -t "$1/usr/share/tritontube" deploy/new-secret "$FILES/read-settings"
}

# debian_documents SHARE: follows Debian's policy for documents and completions.
debian_documents() {
  local documents=$1/doc/tritontube
  mv "$1/zsh/site-functions" "$1/zsh/vendor-completions"
  {
    printf 'TritonTube is under the MIT licence or the Apache License 2.0, at your choice.\n'
    printf 'The latter is in /usr/share/common-licenses/Apache-2.0.\n\n'
    cat LICENSE-MIT
  } >"$documents/copyright"
  printf 'tritontube (%s) unstable; urgency=medium\n\n  * CHANGELOG.md lists the changes.\n\n -- %s  %s\n' \
    "$VERSION" "$MAINTAINER" "$(date --utc --rfc-email --date "@$SOURCE_DATE_EPOCH")" >"$documents/changelog"
  gzip --best --no-name "$documents/changelog" "$1"/man/man*/*
}

# libraries ROOT: prints the packages with the libraries that the programs need.
libraries() (
  cd "$SCRATCH"
  # dpkg-shlibdeps works only in the source of a package.
  mkdir debian
  touch debian/control
  dpkg-shlibdeps -O "$1"/usr/bin/* | sed 's/^shlibs:Depends=//'
)

# control_files ROOT
control_files() {
  local control depends size_kib
  install -D -t "$1/DEBIAN" "$FILES"/debian/{postinst,prerm,postrm}
  depends=$(libraries "$1")
  size_kib=$(du -sk --apparent-size "$1" | cut -f 1)
  control=$(<"$FILES/debian/control")
  control=${control/@VERSION@/"$VERSION"}
  control=${control/@ARCHITECTURE@/"$(dpkg --print-architecture)"}
  control=${control/@MAINTAINER@/"$MAINTAINER"}
  control=${control/@SIZE@/"$size_kib"}
  printf '%s\n' "${control/@LIBRARIES@/"$depends"}" >"$1/DEBIAN/control"
  find "$1/etc" -type f -printf '/etc/%P\n' | sort >"$1/DEBIAN/conffiles"
  (cd "$1" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
}

make_package() {
  local root=$SCRATCH/root file
  file=$DIST/tritontube_${VERSION}_$(dpkg --print-architecture).deb
  mkdir "$root"
  mv "$SCRATCH/common" "$root/usr"
  service_files "$root"
  debian_documents "$root/usr/share"
  control_files "$root"
  dpkg-deb --root-owner-group --build "$root" "$file" >/dev/null
  echo "$file"
}

[ -n "${PROGRAMS:-}" ] || build_programs
SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(git --git-dir .git log -1 --format=%ct 2>/dev/null || date +%s)}"
export SOURCE_DATE_EPOCH
VERSION=$("$PROGRAMS/web-svc" --version | cut -d ' ' -f 2)+$(date --utc --date "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)
SCRATCH=$(mktemp -d)
trap 'rm -rf "$SCRATCH"' EXIT
umask 022
mkdir -p "$DIST"
say "Packing version $VERSION"
common_files "$SCRATCH/common"
make_tarball
make_package
