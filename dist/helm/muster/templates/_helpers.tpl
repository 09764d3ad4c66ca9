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

{{/* The name of the Secret that the first pod creates; empty if it creates none. */}}
{{- define "muster.generatedSecret" -}}
{{ if and .Values.tls.enabled (not .Values.tls.existingSecret) }}{{ include "muster.name" . }}{{ end }}
{{- end }}
