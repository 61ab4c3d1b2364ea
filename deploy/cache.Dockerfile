# The optional cache for segments.
ARG BASE_IMAGE=debian:trixie-slim

FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title="TritonTube cache" \
      org.opencontainers.image.description="Debian's nginx as a cache for the videos of TritonTube" \
      org.opencontainers.image.licenses="Apache-2.0"
# A new value installs Debian's packages again, with their security updates.
ARG PACKAGES_OF
RUN apt-get update \
 && apt-get upgrade -y \
 && apt-get install -y --no-install-recommends nginx curl \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
 && chown -R www-data /var/lib/nginx
COPY deploy/nginx-cache.conf /etc/nginx/conf.d/tritontube.conf
RUN sed -i 's/server 127.0.0.1:8080/server proxy:8080/' /etc/nginx/conf.d/tritontube.conf \
 && printf '%s\n' 'daemon off;' 'pid /var/lib/nginx/pid;' 'error_log stderr;' 'worker_processes auto;' \
      'worker_rlimit_nofile 32768;' 'events { worker_connections 16384; }' \
      'http { access_log off; include conf.d/tritontube.conf; }' > /etc/nginx/nginx.conf
USER www-data
EXPOSE 8081
STOPSIGNAL SIGQUIT
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
  CMD ["curl", "-fsS", "-o", "/dev/null", "http://127.0.0.1:8081/healthz"]
ENTRYPOINT ["nginx"]
