{{/* As hooks, the secrets are no part of the release. So no upgrade, rollback or uninstall touches them. */}}
{{- if .Values.generateSecrets }}
{{- range $name, $file := dict "cluster" "cluster.secret" "metrics" "metrics.token" }}
{{- if not (lookup "v1" "Secret" $.Release.Namespace (print $.Release.Name "-" $name)) }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "tritontube.metadata" (list $ $name) | nindent 2 }}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: "-1"}
data:
  {{ $file }}: {{ randAlphaNum 64 | b64enc }}
{{- end }}
{{- end }}
{{- $ownEtcd := eq (include "tritontube.metadataForm" .) "own-etcd" }}
{{- if and $ownEtcd (not (lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-etcd"))) }}
---
# The files of deploy/new-etcd-certificates. They last for a century, because nothing would renew them.
apiVersion: v1
kind: Secret
metadata: {{- include "tritontube.metadata" (list . "etcd") | nindent 2 }}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: "-1"}
data:
  {{- $authority := genCA "TritonTube etcd CA" 36500 }}
  {{- $client := genSignedCert "tritontube" nil nil 36500 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  client.crt: {{ b64enc $client.Cert }}
  client.key: {{ b64enc $client.Key }}
  {{- range until 3 }}
  {{- $host := include "tritontube.host" (list $ "etcd" .) }}
  {{- $member := genSignedCert "etcd" (list "127.0.0.1") (list $host) 36500 $authority }}
  {{ $host }}.crt: {{ b64enc $member.Cert }}
  {{ $host }}.key: {{ b64enc $member.Key }}
  {{- end }}
{{- end }}
{{- end }}
