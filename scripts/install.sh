#!/usr/bin/env bash
# Installs missing programs, only from Debian, npm, PyPI, crates.io and conda-forge, and the tests' model from Hugging Face:
#   install.sh run      for building and running the server
#   install.sh speech   only for building the speech engines
#   install.sh check    also for `make check`
#   install.sh test     also for `make test`
#   install.sh system   also for `make test-system`
#   install.sh nextest  only the runner of the system tests
#   install.sh bench    also for the benchmarks
#   install.sh parakeet only Parakeet and the model `base` (2.8 GB), for the tests of a release and the benchmarks
#   install.sh bench-speech  only faster-whisper and the model `base`, for the benchmark of captions
#   install.sh bench-live    only the browser, the player and the other servers, for the benchmark of live streams
#   install.sh bench-player  only the browser and the other players, for the benchmark of the player
#   install.sh bench-s3      only SeaweedFS, for the benchmark of S3
#   install.sh bench-engines only Garage and SeaweedFS, for the comparison with our storage
#   install.sh prometheus    only Prometheus, for the tests of a release
#   install.sh package  also for making the Debian package
#   install.sh kubernetes  only Helm and the parts of Kubernetes, for the test of the chart
#   install.sh compose  a Docker engine with Compose, and debootstrap for its base image
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

readonly NODE_FALLBACK=26.15.1
# web-svc/src/ingest/speech/published.rs pins the same commits.
readonly TINY_MODEL=openai/whisper-tiny/resolve/169d4a4341b33bc18d8881c4b69c2e104e1cc0af
readonly TINY_WEIGHTS_SHA256=7ebd0e69e78190ffe1438491fa05cc1f5c1aa3a4c4db3bc1723adbb551ea2395
readonly BASE_MODEL=openai/whisper-base/resolve/e37978b90ca9030d5170a5c07aadb050351a65bb
readonly BASE_WEIGHTS_SHA256=07cadb9f25677c8d50df603e66a98fbd842cce45047139baeb16e6219a1e807b
readonly PARAKEET_MODEL=nvidia/parakeet-tdt-0.6b-v3/resolve/541d1f99c6b0c3cd0b11a95167540bb8edefd82b
readonly PARAKEET_WEIGHTS_SHA256=3a2026366188c8c68598edbbff92f8d11590a08e0ae2e6775544e7b07d6a5e11
readonly WHISPER_FILES=(preprocessor_config.json vocab.json)

missing=()
need() { command -v "$1" >/dev/null || missing+=("$2"); }
need_file() { [ -e "$1" ] || missing+=("$2"); }

# whisper.cpp is written in C++.
speech_packages() {
  need c++ g++
  need make make
  need cmake cmake
}

slide_packages() {
  need tesseract tesseract-ocr
  [[ "$(tesseract --list-langs 2>/dev/null)" == *deu* ]] || missing+=(tesseract-ocr-deu)
}

other_browser_packages() {
  # Ubuntu has Firefox only as a snap. Firefox decodes with the libraries of ffmpeg.
  if grep -qx ID=debian /etc/os-release; then need firefox-esr firefox-esr; fi
  need WebKitWebDriver webkit2gtk-driver
  need Xvfb xvfb
  # WebKit also plays with the other plugins of GStreamer, which the tests of live streams need.
  compgen -G '/usr/lib/*/gstreamer-1.0/libgstlibav.so' >/dev/null || missing+=(gstreamer1.0-libav)
}

needs_password() { [ "$(id -u)" -ne 0 ] && ! sudo -n -k true 2>/dev/null; }

packages() {
  need cc build-essential
  need curl curl
  need ffmpeg ffmpeg
  node_is_new_enough || need node nodejs
  need npm npm
  # etcd-client generates its types from etcd's protocol files when it is built.
  need protoc protobuf-compiler
  need_file /usr/include/google/protobuf/empty.proto libprotobuf-dev
  # TLS for tritonctl and for identity providers.
  need pkg-config pkg-config
  need_file /usr/include/openssl/ssl.h libssl-dev
  # `make run` installs these later, in the background. Nobody can enter a password there.
  if [[ ! "$1" =~ ^(run|test)$ ]] || { [ "$1" = run ] && needs_password; }; then speech_packages; fi
  if [ "$1" = bench ] || [ "$1" = system ]; then slide_packages; fi
  if [ "$1" = bench ]; then
    need nginx nginx-light
    need etcd etcd-server
    need wrk wrk
    need openssl openssl
  fi
  if [ "$1" = package ] || [ "$1" = system ]; then
    need git git
    need dpkg-shlibdeps dpkg-dev
  fi
  [[ "$1" =~ ^(check|test|system)$ ]] || return 0
  # scripts/lint.sh gets its list of files from git.
  need git git
  need python3 python3
  if [ "$1" != test ]; then
    need shellcheck shellcheck
    # Debian's Python needs a separate package for virtual environments.
    python3 -c 'import ensurepip, venv' 2>/dev/null || missing+=(python3-venv)
  fi
  [ "$1" != check ] || return 0
  need chromium chromium
  need jq jq
  # The usual programs for one-time codes and for age files.
  need oathtool oathtool
  need age age
  need openssl openssl
  need_file /usr/share/fonts/truetype/dejavu fonts-dejavu-core
  [ "$1" = system ] || return 0
  # Only Debian has this package. Without it, the browser tests take longer.
  if grep -qx ID=debian /etc/os-release; then need chromium-headless-shell chromium-headless-shell; fi
  other_browser_packages
  need cvlc vlc-bin
  # VLC's support for DASH and HLS is a separate package.
  compgen -G '/usr/lib/*/vlc/plugins/demux/libadaptive_plugin.so' >/dev/null || missing+=(vlc-plugin-base)
  need strace strace
  need etcd etcd-server
  need etcdctl etcd-client
  # The tests put these proxies in front of the service.
  need caddy caddy
  need nginx nginx-light
  # A real ACME authority, and the store of Chromium's authorities.
  need pebble pebble
  need certutil libnss3-tools
  # GStreamer sends a live stream.
  need gst-launch-1.0 gstreamer1.0-tools
  compgen -G '/usr/lib/*/gstreamer-1.0/libgstflv.so' >/dev/null || missing+=(gstreamer1.0-plugins-good)
  compgen -G '/usr/lib/*/gstreamer-1.0/libgstrtmp2.so' >/dev/null || missing+=(gstreamer1.0-plugins-bad)
  # The fault suite changes clocks with this program.
  need faketime faketime
}

compose_packages() {
  docker info >/dev/null 2>&1 || need dockerd docker.io
  local compose=docker-compose
  # On Ubuntu, the package of this name has an old version that does not start.
  if grep -q ubuntu /etc/os-release; then compose=docker-compose-v2; fi
  has_compose || missing+=("$compose")
  need debootstrap debootstrap
  need curl curl
}

# Without a terminal, nobody could answer if sudo asked for a password.
can_be_root() { [ "$(id -u)" -eq 0 ] || { command -v sudo >/dev/null && { [ -t 0 ] || sudo -n true 2>/dev/null; }; }; }

as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else can_be_root && sudo "$@"; fi; }

install_packages() {
  [ ${#missing[@]} -gt 0 ] || return 0
  if ! command -v apt-get >/dev/null || ! can_be_root; then
    fail "please install these packages (Debian's names) and run this again: ${missing[*]}"
  fi
  say "Installing ${missing[*]}"
  # A mirror can fail for a moment.
  for _ in 1 2 3; do
    as_root apt-get update -q || true
    if as_root env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "${missing[@]}"; then return 0; fi
    sleep 5
  done
  fail "these packages cannot be installed: ${missing[*]}"
}

# The npm packages `node-linux-*` contain the official binary. It needs a newer npm than the one of Debian 12.
install_node() {
  if node_is_new_enough; then return 0; fi
  local machine
  case "$(uname -m)" in
    x86_64) machine=x64 ;;
    aarch64) machine=arm64 ;;
    *) fail "please install Node.js $NODE_OLDEST or newer: npm has no binary for $(uname -m)" ;;
  esac
  say "Installing Node.js $NODE_FALLBACK into .run/node (this system's is $(node --version 2>/dev/null || echo absent))"
  mkdir -p "$NODE_PREFIX"
  npm install --prefix "$NODE_PREFIX" --no-save --ignore-scripts "node-linux-$machine@$NODE_FALLBACK" npm@11
  "$NODE_PREFIX/node_modules/.bin/node" --version
}

# Cargo would refuse an older compiler only after everything else has been installed.
update_rust() {
  if rust_is_new_enough; then return 0; fi
  if command -v rustup >/dev/null; then
    say "Updating Rust to $(rust_oldest) or newer"
    rustup update stable
  fi
  rust_is_new_enough || fail "Rust $(rust_oldest) or newer is needed: install it from https://rustup.rs"
}

install_nextest() {
  if cargo nextest --version >/dev/null 2>&1; then return 0; fi
  say "Installing cargo-nextest"
  cargo install cargo-nextest --locked
}

# unpack_prometheus promtool|prometheus
# Unpacks only this program, because the installation of Debian's package would start a Prometheus server.
unpack_prometheus() {
  local program=$1 folder=$PWD/.run/$1
  if command -v "$program" >/dev/null; then return 0; fi
  say "Installing $program into ${TOOLS#"$PWD/"}"
  rm -rf "$folder"
  mkdir -p "$folder" "$TOOLS"
  # Since Debian 13, promtool is a separate package.
  download() { (cd "$folder" && { apt-get download -qq "$program" 2>/dev/null || apt-get download -qq prometheus; }); }
  download || { as_root apt-get update -q && download; } || fail "please install $program, a part of Prometheus, and run this again"
  dpkg-deb --fsys-tarfile "$folder"/*.deb | tar -x -C "$folder" "./usr/bin/$program"
  mv "$folder/usr/bin/$program" "$TOOLS/"
  rm -r "$folder"
}

# The tests of backups use SeaweedFS as a real S3 server. Debian has no package of it.
# An argument such as seaweedfs=4.18 chooses the version.
install_seaweedfs() {
  if command -v weed >/dev/null || ! command -v micromamba >/dev/null; then return 0; fi
  say "Installing SeaweedFS into .run/seaweedfs"
  rm -rf .run/seaweedfs
  micromamba create --yes --quiet --prefix "$PWD/.run/seaweedfs" --override-channels --channel conda-forge "${1:-seaweedfs}"
  mkdir -p "$TOOLS"
  ln -sf ../seaweedfs/bin/weed "$TOOLS/weed"
}

install_garage() {
  if command -v garage >/dev/null; then return 0; fi
  command -v micromamba >/dev/null || fail "please install Garage 2.2 or micromamba, and run this again"
  say "Installing Garage into .run/garage"
  rm -rf .run/garage
  micromamba create --yes --quiet --prefix "$PWD/.run/garage" --override-channels --channel conda-forge garage=2.2
  mkdir -p "$TOOLS"
  ln -sf ../garage/bin/garage "$TOOLS/garage"
}

# Another version may have further protocols, whose ports the benchmark would not close.
install_mediamtx() {
  if command -v mediamtx >/dev/null; then return 0; fi
  command -v micromamba >/dev/null || fail "please install MediaMTX or micromamba, and run this again"
  say "Installing MediaMTX into .run/mediamtx"
  rm -rf .run/mediamtx
  micromamba create --yes --quiet --prefix "$PWD/.run/mediamtx" --override-channels --channel conda-forge mediamtx=1.17.1
  mkdir -p "$TOOLS"
  ln -sf ../mediamtx/bin/mediamtx "$TOOLS/mediamtx"
}

# The containers have this version, and Debian 12 has 5.1.
install_ffmpeg7() {
  if [ -x .run/ffmpeg7/bin/ffmpeg ] || ! command -v micromamba >/dev/null; then return 0; fi
  say "Installing ffmpeg 7.1 into .run/ffmpeg7"
  rm -rf .run/ffmpeg7
  micromamba create --yes --quiet --prefix "$PWD/.run/ffmpeg7" --override-channels --channel conda-forge 'ffmpeg=7.1.*=gpl*'
}

# Only unpacks containerd, because its package would start a server, or replace that of Docker.
install_kubernetes() {
  local package folder=$PWD/.run/kubernetes
  if [ -e "$folder/installed" ]; then return 0; fi
  command -v micromamba >/dev/null || fail "please install micromamba, and run this again"
  say "Installing Helm and Kubernetes into .run/kubernetes"
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge \
    kubernetes-{server,node,client}=1.34 kubernetes-helm=4.2 coredns=1.8 cni-plugins=1.3 runc=1.4
  download() { (cd "$folder" && apt-get download -qq containerd tini); }
  download || { as_root apt-get update -q && download; } || fail "cannot download Debian's packages containerd and tini"
  for package in "$folder"/*.deb; do dpkg-deb --extract "$package" "$folder/debian"; done
  touch "$folder/installed"
}

# install_model FOLDER MODEL SHA256 FILE...: downloads the configuration, the weights and these further files.
install_model() {
  local target=$1 model=$2 sha256=$3
  if [ -d "$target" ]; then return 0; fi
  say "Downloading a speech model of the tests into ${target#"$PWD/"}"
  local file folder=$target.download hub=${HF_ENDPOINT:-https://huggingface.co}
  mkdir -p "$folder"
  for file in config.json "${@:4}" model.safetensors; do
    curl -sSfL --retry 5 --retry-all-errors --speed-time 60 -o "$folder/$file" "${hub%/}/$model/$file" ||
      fail "cannot download $file: set HF_ENDPOINT to a mirror, or put the files of $model into $target"
  done
  sha256sum --check --quiet <<<"$sha256  $folder/model.safetensors" || fail "the download is damaged: run this again"
  mv "$folder" "$target"
}

# install_python LIST DIRECTORY: installs packages in a virtual environment, again after each change of the list.
install_python() {
  local list=$1 environment=$2
  if [ "$environment/installed" -nt "$list" ]; then return 0; fi
  say "Installing the packages of $list into ${environment#"$PWD/"}"
  python3 -m venv --clear "$environment"
  "$environment/bin/pip" install --quiet --no-compile --disable-pip-version-check --requirement "$list"
  touch "$environment/installed"
}

if [ "${1:-}" = compose ]; then
  compose_packages
  install_packages
  # Since Debian 13, the client is a separate package.
  missing=()
  need docker docker-cli
  install_packages
  exit
fi
if [ "${1:-}" = kubernetes ]; then
  need python3 python3
  need openssl openssl
  need ffmpeg ffmpeg
  need etcd etcd-server
  need etcdctl etcd-client
  need ip iproute2
  need iptables iptables
  install_packages
  install_kubernetes
  install_seaweedfs
  exit
fi
if [ "${1:-}" = nextest ]; then
  install_nextest
  exit
fi
if [ "${1:-}" = speech ]; then
  speech_packages
  install_packages
  exit
fi
if [ "${1:-}" = parakeet ]; then
  # A voice for a language that Parakeet does not know. Whisper cannot tell the languages of espeak.
  need text2wave festival
  need_file /usr/share/festival/voices/catalan festvox-ca-ona-hts
  install_packages
  install_model "$PWD/.run/parakeet" "$PARAKEET_MODEL" "$PARAKEET_WEIGHTS_SHA256" processor_config.json tokenizer.json
  install_model "$PWD/.run/parakeet/whisper" "$BASE_MODEL" "$BASE_WEIGHTS_SHA256" "${WHISPER_FILES[@]}"
  exit
fi
if [ "${1:-}" = bench-speech ]; then
  python3 -c 'import ensurepip, venv' 2>/dev/null || missing+=(python3-venv)
  install_packages
  install_python bench/faster-whisper/requirements.txt "$PWD/.run/faster-whisper"
  .run/faster-whisper/bin/python bench/faster-whisper/reference.py prepare .run/whisper-base
  exit
fi
if [ "${1:-}" = prometheus ]; then
  unpack_prometheus prometheus
  exit
fi
if [ "${1:-}" = bench-s3 ]; then
  install_seaweedfs
  command -v weed >/dev/null || fail "please install SeaweedFS or micromamba, and run this again"
  exit
fi
if [ "${1:-}" = bench-engines ]; then
  install_garage
  install_seaweedfs seaweedfs=4.18
  # The report says which copies this version syncs.
  [[ "$(weed version 2>/dev/null)" == *" 4.18 "* ]] ||
    fail "please put SeaweedFS 4.18 on the PATH, or remove any other weed and install micromamba, and run this again"
  exit
fi
if [ "${1:-}" = bench-live ]; then
  need_file /usr/lib/nginx/modules/ngx_rtmp_module.so libnginx-mod-rtmp
  install_packages
  install_mediamtx
  exec scripts/install.sh bench-player
fi
if [ "${1:-}" = bench-player ]; then
  need chromium chromium
  install_packages
  if [ checkers/package-lock.json -nt checkers/node_modules/.package-lock.json ]; then npm --prefix checkers ci; fi
  exit
fi
command -v cargo >/dev/null || fail "please install Rust first: https://rustup.rs, or your system's rustup package"
update_rust
packages "${1:?run, speech, check, test, system, bench, package or compose}"
install_packages
if [ "$1" = run ] && [ "${TRITON_SLIDES:-}" != off ]; then
  missing=()
  slide_packages
  (install_packages) || say "Everything works without these packages, except reading the text of slides"
fi
install_node
if [ "$1" = check ]; then
  install_python scripts/linters/requirements.txt "$LINTERS_PYTHON"
  exit
fi
[ "$1" = system ] || exit 0
install_nextest
scripts/unused-libraries.sh install >/dev/null
unpack_prometheus promtool
install_seaweedfs
install_ffmpeg7
install_model "$TEST_SPEECH_MODEL" "$TINY_MODEL" "$TINY_WEIGHTS_SHA256" "${WHISPER_FILES[@]}"
install_python checkers/requirements.txt "$CHECKERS_PYTHON"
