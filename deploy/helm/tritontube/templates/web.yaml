{{/* The end of the container, and the volumes, of both web services and workers. */}}
{{- define "tritontube.webVolumes" }}
          {{- with .Values.s3.secret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tritontube}
            - {name: secrets, mountPath: /run/tritontube}
            - {name: tmp, mountPath: /tmp}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret: {name: {{ .Release.Name }}-cluster}
              - secret: {name: {{ .Release.Name }}-metrics, optional: true}
              {{- if eq (include "tritontube.metadataForm" .) "own-etcd" }}
              - secret:
                  name: {{ .Release.Name }}-etcd
                  items: [{key: ca.crt, path: ca.crt}, {key: client.crt, path: client.crt}, {key: client.key, path: client.key}]
              {{- else }}
              {{- range list .Values.etcd.existing.tlsSecret .Values.etcd.existing.passwordSecret | compact | uniq }}
              - secret: {name: {{ quote . }}}
              {{- end }}
              {{- end }}
        - {name: tmp, emptyDir: {}}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}

{{- $web := list . "web" }}
# Even in a cluster, a web service needs a volume: its copy of the metadata lets it start while etcd is away.
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "tritontube.metadata" $web | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}-web
  replicas: {{ ternary .Values.web.replicas 1 .Values.cluster.enabled }}
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "tritontube.labels" $web | nindent 6 }}
      # Kubernetes refuses to change a selector, and copies it to the claims. So the form is fixed while the data exists.
      tritontube/form: {{ include "tritontube.form" . }}
  {{- include "tritontube.claim" .Values.web.volume | nindent 2 }}
  template:
    metadata:
      labels: {{- include "tritontube.labels" $web | nindent 8 }}
        tritontube/form: {{ include "tritontube.form" . }}
      annotations: {{- include "tritontube.podAnnotations" (list .Values.web "8080") | nindent 8 }}
    spec:
      {{- include "tritontube.pod" $web | nindent 6 }}
      {{- include "tritontube.spread" $web | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.web.stopDelaySeconds .Values.web.stopTimeoutSeconds 25 }}
      containers:
        - name: web
          command: [tini, --, web-svc]
          ports: [{name: http, containerPort: 8080}]
          resources: {{ toJson .Values.web.resources }}
          {{- include "tritontube.container" $web | nindent 10 }}
          {{- include "tritontube.probes" . | nindent 10 }}
          {{- include "tritontube.env" (list (include "tritontube.webEnv" . | fromYaml) .Values.env .Values.web.env) | nindent 10 }}
          {{- include "tritontube.webVolumes" . }}
{{- if .Values.cluster.enabled }}
{{- $worker := list . "worker" }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "tritontube.metadata" $worker | nindent 2 }}
spec:
  {{- if not .Values.worker.autoscaled }}
  replicas: {{ .Values.worker.replicas }}
  {{- end }}
  # Jobs can wait, so an upgrade need not find room for one more worker.
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 50%}
  selector:
    matchLabels: {{- include "tritontube.labels" $worker | nindent 6 }}
  template:
    metadata:
      labels: {{- include "tritontube.labels" $worker | nindent 8 }}
      annotations: {{- include "tritontube.podAnnotations" (list .Values.worker "8080") | nindent 8 }}
    spec:
      {{- include "tritontube.pod" $worker | nindent 6 }}
      {{- include "tritontube.spread" $worker | nindent 6 }}
      terminationGracePeriodSeconds: 35
      containers:
        - name: worker
          command: [tini, --, web-svc, worker]
          ports: [{name: http, containerPort: 8080}]
          resources: {{ toJson .Values.worker.resources }}
          {{- include "tritontube.container" $web | nindent 10 }}
          {{- include "tritontube.probes" . | nindent 10 }}
          {{- include "tritontube.env" (list (include "tritontube.workerEnv" . | fromYaml) .Values.env .Values.worker.env) | nindent 10 }}
          {{- include "tritontube.webVolumes" . }}
        - {name: data, emptyDir: {}}
{{- end }}
