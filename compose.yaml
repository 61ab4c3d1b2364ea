# A cluster of TritonTube on one machine. The machine is its only single point of failure. Start it with
# `make compose-up`, or with the commands in docs/run/cluster.md. They build each image only once, because some versions of
# Docker fail if several services build the same image at the same time. The proxy is published, by default on
# 127.0.0.1:8080 (TRITON_PUBLISH). It speaks only HTTP, so encoders send to web-1 on 127.0.0.1:1935 (TRITON_RTMP_PUBLISH).
# The Dockerfiles in deploy/ build all images from one Debian image, BASE_IMAGE. The compiler comes from RUST_IMAGE.

x-build-args: &build-args
  BASE_IMAGE: ${BASE_IMAGE:-debian:trixie-slim}
  RUST_IMAGE: ${RUST_IMAGE:-rust:1.100-slim}
  PACKAGES_OF: ${PACKAGES_OF:-}
  TRITON_BUILD_COMMIT: ${TRITON_BUILD_COMMIT:-}

x-hardened: &hardened
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  pids_limit: 512
  stop_grace_period: 30s
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

x-member: &member
  <<: *hardened
  networks: [cluster]

x-etcd: &etcd
  <<: *member
  image: tritontube/etcd:${TRITON_TAG:-local}
  build:
    context: .
    dockerfile: deploy/etcd.Dockerfile
    args: *build-args
  depends_on:
    cluster-secret: {condition: service_completed_successfully}
  mem_limit: ${TRITON_ETCD_MEMORY:-2g}
  # Heartbeats come first, transcoding last: these are weights, not limits.
  cpu_shares: 4096

# If the volume etcd-tls has certificates, deploy/etcd-with-tls changes these URLs to https, and demands client certificates.
x-etcd-environment: &etcd-environment
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
  ETCD_INITIAL_CLUSTER_TOKEN: tritontube
  # It counts only for a member without data. `scripts/compose.sh replace-etcd` sets it to `existing`.
  ETCD_INITIAL_CLUSTER_STATE: ${TRITON_ETCD_STATE:-new}
  ETCD_AUTO_COMPACTION_MODE: periodic
  ETCD_AUTO_COMPACTION_RETENTION: 1h
  ETCD_QUOTA_BACKEND_BYTES: ${TRITON_ETCD_QUOTA_BYTES:-2147483648}
  # The number of changes that etcd keeps in memory. Its default is ten times as large.
  ETCD_SNAPSHOT_COUNT: "10000"
  ETCD_LOGGER: zap
  ETCD_LOG_LEVEL: warn

# Without a value, a variable is passed on only if it is set.
x-traces: &traces
  OTEL_EXPORTER_OTLP_ENDPOINT:
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT:
  OTEL_EXPORTER_OTLP_HEADERS:
  OTEL_EXPORTER_OTLP_COMPRESSION:
  OTEL_TRACES_SAMPLER:
  OTEL_TRACES_SAMPLER_ARG:

x-storage: &storage
  <<: *member
  image: tritontube/storage:${TRITON_TAG:-local}
  build:
    context: .
    dockerfile: deploy/services.Dockerfile
    target: storage
    args: *build-args
  environment:
    <<: *traces
    TRITON_CLUSTER_SECRET_FILE: /run/tritontube/cluster.secret
    TRITON_SECOND_SECRET_FILE: ${TRITON_SECOND_SECRET_FILE:-}
    TRITON_METRICS_TOKEN_FILE: /run/metrics/metrics.token
    # Without it, each container would count as a machine of its own.
    TRITON_MACHINE: ${TRITON_MACHINE:-compose}
    TRITON_REQUIRE_TLS: ${TRITON_REQUIRE_TLS:-false}
    RUST_LOG: ${RUST_LOG:-info}
  depends_on:
    cluster-secret: {condition: service_completed_successfully}
  mem_limit: ${TRITON_STORAGE_MEMORY:-1g}
  cpu_shares: 2048

x-web: &web
  <<: *member
  image: tritontube/web:${TRITON_TAG:-local}
  build:
    context: .
    dockerfile: deploy/services.Dockerfile
    target: web
    args: *build-args
  entrypoint:
    - tini
    - --
    - sh
    - -c
    - |
      # A cluster that first started without certificates for etcd keeps running without them.
      tls=/run/tritontube/etcd
      if [ -e $$tls/ca.crt ]; then
        export TRITON_ETCD_CA_FILE=$$tls/ca.crt TRITON_ETCD_CERT_FILE=$$tls/client.crt TRITON_ETCD_KEY_FILE=$$tls/client.key
      fi
      # Docker chooses the address of the proxy below, so trust the containers of our networks. Their addresses end in 2 to 255.
      # The gateway ends in 1, and can stand for any visitor.
      for address in $$(hostname -I | grep -oE '([0-9]+\.){3}'); do
        for end in 2/31 4/30 8/29 16/28 32/27 64/26 128/25; do TRITON_TRUSTED_PROXY="$$TRITON_TRUSTED_PROXY,$$address$$end"; done
      done
      exec "$$@"
    - sh
  command: [web-svc]
  environment: &web-environment
    <<: *traces
    TRITON_METADATA: etcd://etcd-1:2379,etcd-2:2379,etcd-3:2379
    TRITON_STORAGE: http://storage-1:8090,http://storage-2:8090,http://storage-3:8090,http://storage-4:8090
    TRITON_MACHINE: ${TRITON_MACHINE:-compose}
    TRITON_REPLICAS: ${TRITON_REPLICAS:-3}
    # The sandbox of ffmpeg is complete with Linux 6.7 or newer. `required` refuses to start without a complete one.
    TRITON_SANDBOX: ${TRITON_SANDBOX:-auto}
    # Only the worker transcribes videos. Several engines that each expect all cores slow each other down.
    TRITON_SPEECH_MODEL: "off"
    # The web service that receives a broadcast writes its captions.
    TRITON_LIVE_SPEECH_MODEL: ${TRITON_SPEECH_MODEL:-auto}
    TRITON_SLIDES: ${TRITON_SLIDES:-on}
    HF_ENDPOINT: ${HF_ENDPOINT:-}
    TRITON_PUBLIC_URL: ${TRITON_PUBLIC_URL:-}
    TRITON_MEDIA_URL: ${TRITON_MEDIA_URL:-}
    # Without a value, a variable is passed on only if it is set.
    TZ:
    TRITON_CONNECTIONS_MAX:
    TRITON_OVERLOAD_DELAY_MS:
    TRITON_RTMP_LISTEN: 0.0.0.0:1935
    TRITON_RTMP_HOST: ${TRITON_RTMP_HOST:-}
    TRITON_EMBED_ORIGINS: ${TRITON_EMBED_ORIGINS:-}
    TRITON_SMTP_URL: ${TRITON_SMTP_URL:-}
    TRITON_SMTP_PASSWORD_FILE: ${TRITON_SMTP_PASSWORD_FILE:-}
    TRITON_SMTP_OAUTH_URL: ${TRITON_SMTP_OAUTH_URL:-}
    TRITON_SMTP_OAUTH_CLIENT_ID: ${TRITON_SMTP_OAUTH_CLIENT_ID:-}
    TRITON_SMTP_OAUTH_SCOPE: ${TRITON_SMTP_OAUTH_SCOPE:-https://outlook.office365.com/.default}
    TRITON_MAIL_FROM: ${TRITON_MAIL_FROM:-}
    TRITON_OIDC_ISSUER: ${TRITON_OIDC_ISSUER:-}
    TRITON_OIDC_CLIENT_ID: ${TRITON_OIDC_CLIENT_ID:-}
    TRITON_OIDC_CLIENT_SECRET_FILE: ${TRITON_OIDC_CLIENT_SECRET_FILE:-}
    TRITON_OIDC_NAME: ${TRITON_OIDC_NAME:-single sign-on}
    TRITON_OIDC_SCOPES: ${TRITON_OIDC_SCOPES:-}
    TRITON_OIDC_GROUPS_CLAIM: ${TRITON_OIDC_GROUPS_CLAIM:-}
    TRITON_OIDC_ALLOW: ${TRITON_OIDC_ALLOW:-}
    TRITON_OIDC_ALLOW_CLAIM: ${TRITON_OIDC_ALLOW_CLAIM:-}
    TRITON_CLUSTER_SECRET_FILE: /run/tritontube/cluster.secret
    TRITON_SECOND_SECRET_FILE: ${TRITON_SECOND_SECRET_FILE:-}
    TRITON_METRICS_TOKEN_FILE: /run/metrics/metrics.token
    # Your own proxy in front of the one below.
    TRITON_TRUSTED_PROXY: ${TRITON_TRUSTED_PROXY:-}
    RUST_LOG: ${RUST_LOG:-info}
  # The services wait for a quorum by themselves. With `service_healthy`, one broken member would keep all of them from starting.
  depends_on:
    cluster-secret: {condition: service_completed_successfully}
    etcd-1: {condition: service_started}
    etcd-2: {condition: service_started}
    etcd-3: {condition: service_started}
    storage-1: {condition: service_started}
    storage-2: {condition: service_started}
    storage-3: {condition: service_started}
    storage-4: {condition: service_started}
  # The proxy reaches only the web services, and not etcd or the storage nodes.
  networks: [cluster, public]
  tmpfs: ["/tmp:size=256m,mode=1777"]
  # ffmpeg starts about 70 threads for each transcode job.
  pids_limit: 4096
  mem_limit: ${TRITON_WEB_MEMORY:-3g}
  cpu_shares: 1024

services:
  # Creates the cluster secret, the token for the metrics and the certificates for etcd once, and exits.
  cluster-secret:
    <<: *hardened
    image: tritontube/storage:${TRITON_TAG:-local}
    build:
      context: .
      dockerfile: deploy/services.Dockerfile
      target: storage
      args: *build-args
    # Images of earlier versions can only create the secret.
    command: [sh, -c, "if command -v prepare-cluster; then prepare-cluster; else new-secret /run/tritontube/cluster.secret; fi"]
    environment:
      TRITON_ETCD_TLS: ${TRITON_ETCD_TLS:-on}
    restart: "no"
    network_mode: none
    volumes: ["secret:/run/tritontube", "etcd-tls:/run/etcd-tls", "metrics-token:/run/metrics"]
    tmpfs: ["/tmp:size=1m,mode=1777"]
    mem_limit: 64m

  etcd-1:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd-1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-1:2380
    volumes: ["etcd-1:/var/lib/etcd", "etcd-tls:/run/etcd-tls:ro"]
  etcd-2:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd-2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-2:2380
    volumes: ["etcd-2:/var/lib/etcd", "etcd-tls:/run/etcd-tls:ro"]
  etcd-3:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd-3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-3:2380
    volumes: ["etcd-3:/var/lib/etcd", "etcd-tls:/run/etcd-tls:ro"]

  storage-1:
    <<: *storage
    volumes: ["storage-1:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]
  storage-2:
    <<: *storage
    volumes: ["storage-2:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]
  storage-3:
    <<: *storage
    volumes: ["storage-3:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]
  storage-4:
    <<: *storage
    volumes: ["storage-4:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]
  # The storage of an installation that moves into this cluster (docs/run/moving.md). It starts only if you name it.
  storage-old:
    <<: *storage
    profiles: [move]
    volumes: ["./data/node:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]

  web-1:
    <<: *web
    ports: ["${TRITON_RTMP_PUBLISH:-127.0.0.1:1935}:1935"]
    volumes: ["web-1:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]
  web-2:
    <<: *web
    volumes: ["web-2:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]

  worker-1:
    <<: *web
    command: [web-svc, worker, --speech-model, "${TRITON_SPEECH_MODEL:-auto}"]
    networks: [cluster]
    volumes: ["worker-1:/var/lib/tritontube", "secret:/run/tritontube:ro", "metrics-token:/run/metrics:ro"]
    cpu_shares: 512

  proxy:
    <<: *member
    image: tritontube/proxy:${TRITON_TAG:-local}
    build:
      context: .
      dockerfile: deploy/proxy.Dockerfile
      args: *build-args
    networks: [public]
    depends_on: [web-1, web-2]
    ports: ["${TRITON_PUBLISH:-127.0.0.1:8080}:8080"]
    tmpfs: ["/tmp:size=16m,mode=1777"]
    mem_limit: ${TRITON_PROXY_MEMORY:-256m}
    cpu_shares: 2048

  # A cache for segments (docs/run/cache.md). It starts with `--profile cache`.
  cache:
    <<: *hardened
    profiles: [cache]
    image: tritontube/cache:${TRITON_TAG:-local}
    build:
      context: .
      dockerfile: deploy/cache.Dockerfile
      args: *build-args
    networks: [public]
    depends_on: [proxy]
    ports: ["${TRITON_CACHE_PUBLISH:-127.0.0.1:8081}:8081"]
    volumes: ["cache:/var/lib/nginx"]
    mem_limit: 1g
    cpu_shares: 2048

  # Collects the metrics, and evaluates the alerts (docs/run/monitoring.md). It starts with `--profile monitoring`.
  prometheus:
    <<: *member
    profiles: [monitoring]
    image: tritontube/prometheus:${TRITON_TAG:-local}
    build:
      context: .
      dockerfile: deploy/prometheus.Dockerfile
      args: *build-args
    ports: ["${TRITON_PROMETHEUS_PUBLISH:-127.0.0.1:9090}:9090"]
    depends_on:
      cluster-secret: {condition: service_completed_successfully}
    # The group of the services may read the token.
    group_add: ["10001"]
    volumes: ["prometheus:/var/lib/prometheus", "metrics-token:/run/metrics:ro"]
    mem_limit: 1g

networks:
  cluster: {}
  public: {}

volumes:
  secret: {}
  etcd-tls: {}
  metrics-token: {}
  etcd-1: {}
  etcd-2: {}
  etcd-3: {}
  storage-1: {}
  storage-2: {}
  storage-3: {}
  storage-4: {}
  web-1: {}
  web-2: {}
  worker-1: {}
  cache: {}
  prometheus: {}
