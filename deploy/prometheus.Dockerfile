# The optional Prometheus, with the alert rules.
ARG BASE_IMAGE=debian:trixie-slim

FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title="TritonTube Prometheus" \
      org.opencontainers.image.description="Debian's Prometheus with the alert rules of TritonTube" \
      org.opencontainers.image.licenses="Apache-2.0"
# A new value installs Debian's packages again, with their security updates.
ARG PACKAGES_OF
# The user gets an id that never changes. This comes last, because the package insists on creating a system user.
RUN apt-get update \
 && apt-get upgrade -y \
 && apt-get install -y --no-install-recommends prometheus curl \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
 && groupmod --gid 10004 prometheus \
 && usermod --uid 10004 prometheus \
 && chown -R prometheus:prometheus /var/lib/prometheus
COPY deploy/alerts.yml /etc/tritontube/alerts.yml
COPY deploy/monitoring/prometheus.yml /etc/tritontube/monitoring/prometheus.yml
USER prometheus
WORKDIR /var/lib/prometheus
EXPOSE 9090
VOLUME /var/lib/prometheus
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
  CMD ["curl", "-fsS", "-o", "/dev/null", "http://127.0.0.1:9090/-/ready"]
ENTRYPOINT ["prometheus", "--config.file=/etc/tritontube/monitoring/prometheus.yml", "--storage.tsdb.path=/var/lib/prometheus/data"]
# By default, every website could read the metrics through a browser on this machine.
CMD ["--web.cors.origin=none", "--storage.tsdb.retention.time=30d", "--storage.tsdb.retention.size=2GB"]
