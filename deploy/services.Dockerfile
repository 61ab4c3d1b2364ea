# The services of TritonTube: `--target web` (also the worker, tritonctl and the speech engines), `--target storage`, `--target all-in-one`.
# The sources are one Debian image, Debian's packages, the compiler of Rust's image, crates.io and npm. BuildKit is optional: without
# it, Docker builds every stage before the target, so the quick ones come first.
ARG BASE_IMAGE=debian:trixie-slim
ARG RUST_IMAGE=rust:1.100-slim

# Copies the whole workspace, because a list of crates would soon be out of date. Files that do not affect the programs are in
# .dockerignore, or removed here.
FROM ${BASE_IMAGE} AS source
COPY . /src/
RUN rm -r /src/deploy

# All services have the same user, so each of them can read the cluster secret.
FROM ${BASE_IMAGE} AS runtime
# A new value installs Debian's packages again, with their security updates.
ARG PACKAGES_OF
RUN apt-get update \
 && apt-get upgrade -y \
 && apt-get install -y --no-install-recommends ca-certificates curl openssl tini \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
 && groupadd --gid 10001 tritontube \
 && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/tritontube --shell /usr/sbin/nologin tritontube \
 && install -d -m 0700 -o tritontube -g tritontube /var/lib/tritontube /run/tritontube \
 && install -d -m 0755 -o tritontube -g tritontube /run/etcd-tls /run/metrics
COPY deploy/new-secret deploy/new-etcd-certificates deploy/prepare-cluster /usr/local/bin/
WORKDIR /var/lib/tritontube
STOPSIGNAL SIGTERM
ENTRYPOINT ["tini", "--"]

# The images without programs. `make test-release` adds the ones that it has built.
FROM runtime AS storage-runtime
LABEL org.opencontainers.image.title="TritonTube storage-svc" \
      org.opencontainers.image.description="A storage node of TritonTube" \
      org.opencontainers.image.licenses="MIT OR Apache-2.0"
ENV TRITON_LISTEN=0.0.0.0:8090 TRITON_DIR=/var/lib/tritontube
USER tritontube
EXPOSE 8090
VOLUME /var/lib/tritontube
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
  CMD ["curl", "-fsS", "-o", "/dev/null", "http://127.0.0.1:8090/healthz"]
CMD ["storage-svc"]

FROM runtime AS web-runtime
LABEL org.opencontainers.image.title="TritonTube web-svc" \
      org.opencontainers.image.description="API, page, transcoding and cluster control of TritonTube, and tritonctl" \
      org.opencontainers.image.licenses="MIT OR Apache-2.0"
RUN apt-get update \
 && apt-get install -y --no-install-recommends ffmpeg tesseract-ocr tesseract-ocr-deu \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
ENV TRITON_LISTEN=0.0.0.0:8080 TRITON_DATA_DIR=/var/lib/tritontube
USER tritontube
# The last two are open only with TRITON_RTMP_LISTEN.
EXPOSE 8080 1935 1936
VOLUME /var/lib/tritontube
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
  CMD ["curl", "-fsS", "-o", "/dev/null", "http://127.0.0.1:8080/healthz"]
CMD ["web-svc"]

# One container with one volume. The secret is in the volume, so that tritonctl finds it, too.
FROM web-runtime AS all-in-one-runtime
LABEL org.opencontainers.image.title="TritonTube" \
      org.opencontainers.image.description="A complete TritonTube server in one container"
ENV TRITON_CLUSTER_SECRET_FILE=/var/lib/tritontube/cluster.secret
ENTRYPOINT ["tini", "--", "sh", "-c", "new-secret \"$TRITON_CLUSTER_SECRET_FILE\" && exec \"$@\"", "sh"]
CMD ["web-svc"]

FROM ${BASE_IMAGE} AS ui
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates libatomic1 nodejs npm \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
COPY deploy/ca/ /tmp/ca/
RUN find /tmp/ca -name '*.crt' -exec cat {} + >>/etc/ssl/certs/ca-certificates.crt
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt \
    npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
# Debian's Node.js is too old for the page. The npm packages `node-linux-*` contain the official binary.
RUN npm install --prefix /opt/node --no-save --ignore-scripts "node-linux-$(node --print process.arch)@26" npm@11
ENV PATH=/opt/node/node_modules/.bin:$PATH
WORKDIR /src/web-svc/ui
COPY web-svc/ui/package.json web-svc/ui/package-lock.json ./
RUN npm ci
COPY web-svc/ui/ ./
COPY docs/ /src/docs/
RUN npm run build

# Debian's compilers are too old for this workspace.
FROM ${RUST_IMAGE} AS toolchain
RUN cp -a "$(rustc --print sysroot)" /toolchain

# The programs are linked with the libraries of the image in which they run.
FROM ${BASE_IMAGE} AS rust
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      ca-certificates cmake g++ gcc libc6-dev libprotobuf-dev libssl-dev lld make pkg-config protobuf-compiler \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
COPY --from=toolchain /toolchain /usr/local/rust
COPY deploy/ca/ /tmp/ca/
RUN find /tmp/ca -name '*.crt' -exec cat {} + >>/etc/ssl/certs/ca-certificates.crt
ENV CARGO_HOME=/usr/local/cargo PATH=/usr/local/cargo/bin:/usr/local/rust/bin:$PATH \
    CARGO_TERM_PROGRESS_WHEN=never CARGO_INCREMENTAL=0 RUSTFLAGS=-Clink-arg=-fuse-ld=lld
ARG CARGO_CHEF_VERSION=0.1.78
# Optimising cargo-chef would take longer than it saves.
RUN CARGO_PROFILE_DEV_DEBUG=0 cargo install cargo-chef --debug --locked --version ${CARGO_CHEF_VERSION} \
 && rm -rf /usr/local/cargo/registry
WORKDIR /src

# The recipe lists only the dependencies. So the next stage compiles them again only if they change.
FROM rust AS recipe
COPY --from=source /src/ ./
RUN cargo chef prepare --recipe-path /recipe.json

FROM rust AS build
COPY --from=recipe /recipe.json /recipe.json
# It has the settings for the speech engines, without which they would run only on processors like this one.
COPY --from=source /src/.cargo/ .cargo/
RUN cargo chef cook --release --locked --recipe-path /recipe.json \
      --package web-svc --package storage-svc --package admin-cli --package triton-speech \
      --package triton-parakeet --features triton-parakeet/engine
COPY --from=source /src/ ./
COPY --from=ui /src/web-svc/ui/dist/ web-svc/ui/dist/
ENV TRITON_PAGE_IS_BUILT=1
# The programs name this commit. The build has no .git from which to read it.
ARG TRITON_BUILD_COMMIT
RUN cargo build --release --locked --package web-svc --package storage-svc --package admin-cli --package triton-speech \
      --package triton-parakeet --features triton-parakeet/engine \
 && mkdir /out \
 && cp target/release/web-svc target/release/storage-svc target/release/tritonctl target/release/triton-speech \
      target/release/triton-parakeet /out/ \
 && strip /out/*

FROM storage-runtime AS storage
COPY --from=build /out/storage-svc /usr/local/bin/

FROM web-runtime AS web
COPY --from=build /out/web-svc /out/tritonctl /out/triton-speech /out/triton-parakeet /usr/local/bin/

FROM all-in-one-runtime AS all-in-one
COPY --from=build /out/web-svc /out/tritonctl /out/triton-speech /out/triton-parakeet /usr/local/bin/
