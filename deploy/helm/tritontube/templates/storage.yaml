{{- if eq (include "tritontube.storageForm" .) "nodes" }}
{{- $storage := list . "storage" }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "tritontube.metadata" $storage | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}-storage
  replicas: {{ .Values.storage.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "tritontube.labels" $storage | nindent 6 }}
  {{- include "tritontube.claim" .Values.storage.volume | nindent 2 }}
  template:
    metadata:
      labels: {{- include "tritontube.labels" $storage | nindent 8 }}
      annotations: {{- include "tritontube.podAnnotations" (list .Values.storage "8090") | nindent 8 }}
    spec:
      {{- include "tritontube.pod" $storage | nindent 6 }}
      {{- include "tritontube.spread" $storage | nindent 6 }}
      terminationGracePeriodSeconds: 35
      containers:
        - name: storage
          command: [tini, --, storage-svc]
          ports: [{name: http, containerPort: 8090}]
          resources: {{ toJson .Values.storage.resources }}
          {{- include "tritontube.container" $storage | nindent 10 }}
          {{- include "tritontube.probes" . | nindent 10 }}
            {{- include "tritontube.waitForDns" . | nindent 12 }}
          {{- include "tritontube.env" (list (include "tritontube.storageEnv" . | fromYaml) .Values.env .Values.storage.env) | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tritontube}
            - {name: secrets, mountPath: /run/tritontube}
      volumes:
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret: {name: {{ .Release.Name }}-cluster}
              - secret: {name: {{ .Release.Name }}-metrics, optional: true}
{{- end }}
