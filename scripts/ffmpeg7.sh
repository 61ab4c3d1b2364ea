#!/usr/bin/env bash
# Runs the media tests with Debian 13's ffmpeg 7.1, which the containers ship: cargo builds the tests here, and a container
# with that ffmpeg runs them. Arguments go to nextest, such as a part of a test's name.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
TEST_PROFILE=dev
source scripts/tiers.sh

scripts/install.sh test
scripts/install.sh nextest
scripts/images.sh
scripts/ui.sh
say "Building the media tests"
lists="$TARGET/ffmpeg7"
mkdir -p "$lists"
cargo metadata --locked --format-version 1 >"$lists/cargo.json"
cargo nextest list "${WORKSPACE[@]}" --test media --test web --list-type binaries-only --message-format json >"$lists/binaries.json"

say "An image with ffmpeg 7.1"
docker build --quiet --tag tritontube/ffmpeg7 - <<END
FROM ${BASE_IMAGE:-debian:trixie-slim}
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl etcd-server ffmpeg fonts-dejavu-core procps strace \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
END

say "Media tests"
# The tests keep encoded videos for each other, and those of two versions of ffmpeg differ.
forget_videos() { rm -f "$TARGET"/tmp/ready-video-*.json; }
forget_videos
trap forget_videos EXIT
nextest=$(command -v cargo-nextest)
docker run --rm --init --volume "$PWD:$PWD" --volume "$TARGET:$TARGET" --volume "$nextest:$nextest:ro" --workdir "$PWD" \
  tritontube/ffmpeg7 "$nextest" nextest run --no-fail-fast \
  -E 'binary(media) | test(/^(api::videos::(bad_input|caption_files|chosen_posters)|system::pipeline)::/)' \
  --cargo-metadata "$lists/cargo.json" --binaries-metadata "$lists/binaries.json" "$@"
