{{- $selector := include "tritontube.labels" (list . "web") | nindent 4 }}
apiVersion: v1
kind: Service
metadata: {{- include "tritontube.metadata" (list . "site") | nindent 2 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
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
  {{- with .Values.rtmp.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: {{- $selector }}
  ports: [{name: rtmp, port: 1935}]
{{- end }}
{{- /* `helm upgrade --reuse-values` lacks the values that are newer than the installed chart. */}}
{{- $route := .Values.httpRoute | default dict }}
{{- if or .Values.ingress.enabled $route.enabled }}
{{- $host := (required "An Ingress or an HTTPRoute needs publicUrl." .Values.publicUrl | urlParse).hostname }}
{{- if not .Values.trustedProxies }}
{{- fail "An Ingress or an HTTPRoute needs trustedProxies: the network of its proxy. Otherwise, all viewers share the limits of one address." }}
{{- end }}
{{- if .Values.ingress.enabled }}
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
          - {path: /, pathType: Prefix, backend: {service: {name: {{ .Release.Name }}-site, port: {name: http}}}}
{{- end }}
{{- if $route.enabled }}
---
# The defaults of the API are written out, because Argo CD would report them as differences.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {{- include "tritontube.metadata" (list . "site") | nindent 2 }}
  annotations: {{ $route.annotations | default dict | toJson }}
spec:
  parentRefs:
    {{- range $route.parentRefs }}
    - {{ merge (dict) . (dict "group" "gateway.networking.k8s.io" "kind" "Gateway") | toJson }}
    {{- else }}
    {{- fail "The HTTPRoute needs httpRoute.parentRefs, such as [{name: my-gateway}]." }}
    {{- end }}
  hostnames: [{{ quote $host }}]
  rules:
    - matches: [{path: {type: PathPrefix, value: /}}]
      backendRefs: [{group: "", kind: Service, name: {{ .Release.Name }}-site, port: 80, weight: 1}]
      {{- with dig "requestTimeout" "0s" $route }}
      timeouts: {request: {{ quote . }}}
      {{- end }}
{{- end }}
{{- end }}
