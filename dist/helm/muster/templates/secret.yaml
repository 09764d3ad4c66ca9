{{- $name := include "muster.name" . }}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) (not (lookup "v1" "Secret" .Release.Namespace $name)) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    # Outside the release, so that no rollback undoes a rotation, and certificates outlast a new installation.
    helm.sh/hook: pre-install,pre-upgrade
data:
  cluster-secret: {{ include "muster.newSecret" . | b64enc }}
{{- end }}
