# Prometheus for the cluster of compose.yaml. For another installation, replace the targets and the token's file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [../alerts.yml]

scrape_configs:
  - job_name: triton-web
    authorization: &token
      credentials_file: /run/metrics/metrics.token
    static_configs:
      - targets: ["web-1:8080", "web-2:8080"]
  - job_name: triton-worker
    authorization: *token
    static_configs:
      - targets: ["worker-1:8080"]
  - job_name: triton-storage
    authorization: *token
    static_configs:
      - targets: ["storage-1:8090", "storage-2:8090", "storage-3:8090", "storage-4:8090"]
