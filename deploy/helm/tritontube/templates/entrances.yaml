{{- $selector := include "tritontube.labels" (list . "web") | nindent 4 }}
apiVersion: v1
kind: Service
metadata: {{- include "tritontube.metadata" (list . "site") | nindent 2 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- $selector }}
  ports: [{name: http, port: 80, targetPort: http}]
{{- if .Values.rtmp.enabled }}
---
apiVersion: v1
kind: Service
metadata: {{- include "tritontube.metadata" (list . "rtmp") | nindent 2 }}
  annotations: {{ toJson .Values.rtmp.annotations }}
spec:
  type: {{ .Values.rtmp.type }}
  selector: {{- $selector }}
  ports: [{name: rtmp, port: 1935}]
{{- end }}
{{- if .Values.ingress.enabled }}
{{- $host := (required "The ingress needs publicUrl." .Values.publicUrl | urlParse).hostname }}
{{- if not .Values.trustedProxies }}
{{- fail "The ingress needs trustedProxies: the network of its controller. Otherwise, all viewers share the limits of one address." }}
{{- end }}
---
# An Ingress cannot refuse a path, so /metrics leads to a closed port. A controller might skip a Service without pods.
apiVersion: v1
kind: Service
metadata: {{- include "tritontube.metadata" (list . "closed") | nindent 2 }}
spec:
  selector: {{- $selector }}
  ports: [{name: http, port: 9}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "tritontube.metadata" (list . "site") | nindent 2 }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tlsSecret }}
  tls: [{hosts: [{{ quote $host }}], secretName: {{ quote . }}}]
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - {path: /metrics, pathType: Prefix, backend: {service: {name: {{ .Release.Name }}-closed, port: {name: http}}}}
          - {path: /, pathType: Prefix, backend: {service: {name: {{ .Release.Name }}-site, port: {name: http}}}}
{{- end }}
