{{- $components := list "web" }}
{{- if .Values.cluster.enabled }}{{ $components = append $components "worker" }}{{ end }}
{{- if eq (include "tritontube.storageForm" .) "nodes" }}{{ $components = append $components "storage" }}{{ end }}
{{- if eq (include "tritontube.metadataForm" .) "own-etcd" }}{{ $components = append $components "etcd" }}{{ end }}
{{- range $components }}
---
# Gives the pods their names. They have to find each other before they are ready.
apiVersion: v1
kind: Service
metadata: {{- include "tritontube.metadata" (list $ .) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "tritontube.labels" (list $ .) | nindent 4 }}
  ports: [{name: http, port: {{ get (dict "web" 8080 "worker" 8080 "storage" 8090 "etcd" 2381) . }}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "tritontube.metadata" (list $ .) | nindent 2 }}
spec:
  maxUnavailable: 1
  # Otherwise, a broken pod could keep its machine from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "tritontube.labels" (list $ .) | nindent 6 }}
{{- end }}
{{- if .Values.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "tritontube.metadata" (list . "metrics") | nindent 2 }}
  {{- with .Values.podMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{ omit (include "tritontube.labels" (list . "web") | fromYaml) "app.kubernetes.io/component" | toJson }}
  podMetricsEndpoints:
    - port: http
      authorization:
        credentials: {name: {{ .Release.Name }}-metrics, key: metrics.token}
      # The alerts expect jobs whose names begin with `triton`.
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_container_name], targetLabel: job, replacement: triton-$1}
{{- end }}
{{- if (.Values.prometheusRule).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "tritontube.metadata" (list . "alerts") | nindent 2 }}
  {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
{{- /* A test compares this file with deploy/alerts.yml. A link would break every copy of the chart's folder. */}}
spec: {{- .Files.Get "alerts.yml" | nindent 2 }}
{{- end }}
