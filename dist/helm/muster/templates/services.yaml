{{- $name := include "muster.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  {{- include "muster.metadata" . | nindent 2 }}
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  # Members become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
    - {name: metrics, port: 2381}
