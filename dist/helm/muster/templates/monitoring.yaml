{{- $name := include "muster.name" . }}
{{- $job := printf "muster/%s/%s" .Release.Namespace $name }}
{{- if .Values.monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: metrics
      # The alerts need one job per cluster, and instances that outlast an IP address.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.alerts }}
{{- /* Without the job, the rules would also fire for other releases and for the control plane's etcd. */}}
{{- $alerts := .Files.Get "files/alerts.yaml" | fromYaml }}
{{- range $group := $alerts.groups }}
{{- range $rule := $group.rules }}
{{- $scoped := regexReplaceAll `\b(up|(etcd|muster|grpc_server)_\w+)\b` $rule.expr (printf `${1}{job="%s"}` $job) }}
{{- $_ := set $rule "expr" (replace "}{" ", " $scoped) }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- toYaml $alerts | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  {{- include "muster.metadata" . | nindent 2 }}
    grafana_dashboard: "1"
data:
  muster.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
