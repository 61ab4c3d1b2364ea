# A Debian server without Rust and Node.js, on which scripts/package-test.sh installs the package.
ARG BASE_IMAGE=debian:trixie-slim

FROM ${BASE_IMAGE}
RUN apt-get update \
 && apt-get install -y --no-install-recommends adduser ca-certificates curl ffmpeg jq lintian systemd tesseract-ocr tesseract-ocr-deu \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
# Unlike a server, an image skips manual pages, and forbids packages to start services.
RUN rm -f /etc/dpkg/dpkg.cfg.d/* /usr/sbin/policy-rc.d
