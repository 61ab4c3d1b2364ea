{{/* The settings that follow from the values. The argument is $. */}}
{{/* Our programs accept both IPv4 and IPv6 on [::], and etcd does so on 0.0.0.0. */}}

{{- define "tritontube.metadataForm" -}}
{{ if not .Values.cluster.enabled }}sqlite{{ else if .Values.etcd.existing.endpoints }}existing-etcd{{ else }}own-etcd{{ end }}
{{- end }}

{{- define "tritontube.storageForm" -}}
{{ if .Values.s3.url }}s3{{ else if .Values.cluster.enabled }}nodes{{ else }}embedded{{ end }}
{{- end }}

{{- define "tritontube.form" -}}
{{ include "tritontube.metadataForm" . }}.{{ include "tritontube.storageForm" . }}
{{- end }}

{{/* The argument is (list $ COMPONENT NUMBER). Stored data contains these names, so they must never change. */}}
{{- define "tritontube.host" -}}
{{- $set := printf "%s-%s" (first .).Release.Name (index . 1) -}}
{{ $set }}-{{ last . }}.{{ $set }}
{{- end }}

{{- define "tritontube.commonEnv" -}}
TRITON_CLUSTER_SECRET_FILE: /run/tritontube/cluster.secret
TRITON_METRICS_TOKEN_FILE: /run/tritontube/metrics.token
TRITON_MACHINE: {valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
{{- end }}

{{/* The data is in a subfolder, because the top of a volume belongs to root. */}}
{{- define "tritontube.storageEnv" -}}
{{ include "tritontube.commonEnv" . }}
TRITON_LISTEN: "[::]:8090"
TRITON_DIR: /var/lib/tritontube/data
{{- end }}

{{- define "tritontube.workerEnv" -}}
{{ include "tritontube.commonEnv" . }}
TRITON_LISTEN: "[::]:8080"
TRITON_DATA_DIR: /var/lib/tritontube/data
{{- $existing := .Values.etcd.existing }}
{{- if $existing.endpoints }}
TRITON_METADATA: etcd://{{ join "," $existing.endpoints }}
{{- if $existing.tlsSecret }}
TRITON_ETCD_CA_FILE: /run/tritontube/ca.crt
{{- if $existing.clientCertificate }}
TRITON_ETCD_CERT_FILE: /run/tritontube/tls.crt
TRITON_ETCD_KEY_FILE: /run/tritontube/tls.key
{{- end }}
{{- end }}
{{- with $existing.user }}
TRITON_ETCD_USER: {{ quote . }}
TRITON_ETCD_PASSWORD_FILE: /run/tritontube/password
{{- end }}
{{- else if .Values.cluster.enabled }}
TRITON_METADATA: etcd://{{ range until 3 }}{{ if . }},{{ end }}{{ include "tritontube.host" (list $ "etcd" .) }}:2379{{ end }}
TRITON_ETCD_CA_FILE: /run/tritontube/ca.crt
TRITON_ETCD_CERT_FILE: /run/tritontube/client.crt
TRITON_ETCD_KEY_FILE: /run/tritontube/client.key
{{- end }}
{{- end }}

{{- define "tritontube.webEnv" -}}
{{ include "tritontube.workerEnv" . }}
TRITON_PUBLIC_URL: {{ quote .Values.publicUrl }}
{{- with .Values.trustedProxies }}
TRITON_TRUSTED_PROXY: {{ join "," . | quote }}
{{- end }}
# A single pod has no other one that could take over, so a delay would only prolong the pause.
TRITON_STOP_DELAY_SECONDS: {{ ternary .Values.web.stopDelaySeconds 0 .Values.cluster.enabled }}
TRITON_STOP_TIMEOUT_SECONDS: {{ .Values.web.stopTimeoutSeconds }}
{{- if .Values.s3.url }}
TRITON_STORAGE: {{ quote .Values.s3.url }}
{{- else if .Values.cluster.enabled }}
# A Job adds the other nodes, so that their number can change without a restart.
TRITON_STORAGE: {{ range until 3 }}{{ if . }},{{ end }}http://{{ include "tritontube.host" (list $ "storage" .) }}:8090{{ end }}
TRITON_REJOIN_EMPTY_AFTER_SECONDS: 60
{{- end }}
{{- if and .Values.cluster.enabled (or .Values.worker.autoscaled .Values.worker.replicas) }}
# Workers transcribe the videos. The web service that receives a broadcast writes its captions.
TRITON_SPEECH_MODEL: "off"
TRITON_LIVE_SPEECH_MODEL: auto
{{- end }}
{{- if .Values.rtmp.enabled }}
TRITON_RTMP_LISTEN: "[::]:1935"
TRITON_RTMP_HOST: {{ quote .Values.rtmp.host }}
{{- end }}
{{- end }}

{{/* If the Secret has certificates, deploy/etcd-with-tls changes the URLs to https, except that of the metrics. */}}
{{- define "tritontube.etcdEnv" -}}
# A variable can only use those before it in the alphabet.
CURRENT_POD: {valueFrom: {fieldRef: {fieldPath: metadata.name}}}
{{- $host := printf "$(CURRENT_POD).%s-etcd" .Release.Name }}
ETCD_NAME: {{ $host }}
ETCD_ADVERTISE_CLIENT_URLS: http://{{ $host }}:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS: http://{{ $host }}:2380
{{- $members := list }}
{{- range until 3 }}
{{- $member := include "tritontube.host" (list $ "etcd" .) }}
{{- $members = printf "%s=http://%s:2380" $member $member | append $members }}
{{- end }}
ETCD_INITIAL_CLUSTER: {{ join "," $members }}
ETCD_INITIAL_CLUSTER_TOKEN: {{ .Release.Name }}.{{ .Release.Namespace }}
# The operator creates this ConfigMap to replace a member. A change of the values would restart the other two.
ETCD_INITIAL_CLUSTER_STATE: {valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-etcd-join, key: state, optional: true}}}
ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
ETCD_DATA_DIR: /var/lib/etcd/data
ETCD_AUTO_COMPACTION_RETENTION: 1h
ETCD_SNAPSHOT_COUNT: 10000
ETCD_LOGGER: zap
ETCD_LOG_LEVEL: warn
{{- end }}
