{{- $name := include "muster.name" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) }}
{{- fail (printf "%s cannot name a StatefulSet and its service; choose a release name of up to 45 characters that starts with a letter and has no dot" $name) }}
{{- end }}
{{- if and .Values.tls.existingSecret (not .Values.tls.enabled) }}
{{- fail "tls.existingSecret contradicts tls.enabled=false; remove one of them" }}
{{- end }}
{{- if and (or .Values.backup.keySecret .Values.backup.credentialsSecret) (not .Values.backup.url) }}
{{- fail "backup.keySecret and backup.credentialsSecret need backup.url; set it" }}
{{- end }}
{{- if and .Values.monitoring.alerts (not .Values.monitoring.serviceMonitor) }}
{{- fail "monitoring.alerts needs monitoring.serviceMonitor=true; set it" }}
{{- end }}
{{- $url := include "muster.podUrl" . }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "metadata" "annotations" "pod-url" $url }}
{{- if ne $installed $url }}
{{- fail (printf "the members know each other as %s, so tls.enabled and clusterDomain cannot change; restore a snapshot into a new release instead" (replace "$(ETCD_NAME)" "POD" $installed)) }}
{{- end }}
