{{- $name := include "muster.name" . }}
# The pods record here that a cluster exists, so that lost volumes never lead to an empty one.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    pod-url: {{ include "muster.podUrl" . | quote }}
    {{- /* In case the record was deleted, or this upgrade replaces it. */}}
    {{- $record := lookup "v1" "ConfigMap" .Release.Namespace $name }}
    {{- $lost := and (not $record) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
    {{- if or $lost (dig "data" "cluster" "" $record) (dig "metadata" "annotations" "had-cluster" "" $record) }}
    had-cluster: "true"
    {{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
  {{- with .Values.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets, statefulsets/scale], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}], verbs: [get, patch]}
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: [{{ range until 9 }}data-{{ $name }}-{{ . }}, {{ end }}]
    verbs: [get]
  # No pod waits for another while the namespace is being deleted.
  - {apiGroups: [""], resources: [namespaces], resourceNames: [{{ quote .Release.Namespace }}], verbs: [get]}
  {{- $generated := include "muster.generatedSecret" . }}
  {{- if or $generated .Values.tls.certificates }}
  # RBAC cannot limit this verb to names. It never changes an existing Secret.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  {{- end }}
  {{- with $generated }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ . }}], verbs: [get]}
  {{- end }}
  {{- with .Values.tls.certificates }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ range . }}{{ quote .secret }}, {{ end }}], verbs: [get, patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
