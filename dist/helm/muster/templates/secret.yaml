{{- $name := include "muster.name" . }}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    # Like the volumes, so that the clients' certificates outlast a new installation.
    helm.sh/resource-policy: keep
data:
  cluster-secret: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "cluster-secret" (include "muster.newSecret" . | b64enc) }}
{{- end }}
