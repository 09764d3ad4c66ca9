{{- define "muster.name" -}}
{{ contains .Chart.Name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) }}
{{- end }}

{{- define "muster.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* Ends with the labels, so that a template can add more. */}}
{{- define "muster.metadata" -}}
namespace: {{ quote .Release.Namespace }}
labels:
  {{- include "muster.selector" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "muster.scheme" -}}
{{ .Values.tls.enabled | ternary "https" "http" }}
{{- end }}

{{/* The URL of a pod, without the port. */}}
{{- define "muster.podUrl" -}}
{{ include "muster.scheme" . }}://$(ETCD_NAME).{{ include "muster.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/*
As etcdctl secret new: 32 random bytes and 4 of their SHA-256, in base32. Templates cannot turn the checksum's
hexadecimal digits into bytes, so the last 6 bytes are encoded as a number.
*/}}
{{- define "muster.newSecret" -}}
{{- $key := randBytes 32 | b64dec }}
{{- $rest := printf "0x%x%s" (substr 30 32 $key) (sha256sum $key | trunc 8) | int64 | mul 4 }}
{{- $digits := "" }}
{{- range until 10 }}
{{- $digits = print (index (splitList "" "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") (mod $rest 32)) $digits }}
{{- $rest = div $rest 32 }}
{{- end -}}
MUSTER1-{{ substr 0 30 $key | b32enc }}{{ $digits }}
{{- end }}
