{{- $name := include "muster.name" . }}
{{- $scheme := include "muster.scheme" . }}
{{- $selector := include "muster.selector" . | fromYaml }}
{{- $generated := include "muster.generatedSecret" . }}
{{- /* helm upgrade --reuse-values does not add the defaults of values that an earlier chart lacked. */}}
{{- $grace := .Values.terminationGracePeriodSeconds | default 604800 | int }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
  {{- if or .Values.maintenance .Values.tls.certificates }}
  # The running members read these, and need no restart for that.
  annotations:
    {{- if .Values.maintenance }}
    maintenance: "true"
    {{- end }}
    {{- with .Values.tls.certificates }}
    certificates: {{ toJson . | quote }}
    {{- end }}
  {{- end }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ .Values.replicas }}
  # After a stop of all pods, none is ready without a second one.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (dict) $selector (.Values.podLabels | default dict) | toJson }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      # A service named etcd would set ETCD_* variables.
      enableServiceLinks: false
      # An upgrade deletes the last pod even while another is down. That pod stays until the other is back.
      terminationGracePeriodSeconds: {{ if .Values.maintenance }}1{{ else }}{{ $grace }}{{ end }}
      securityContext: {{ toJson .Values.podSecurityContext }}
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- with index $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $term }}}]
          {{- end }}
      containers:
        - name: etcd
          image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Read-only, so that a restore without --data-dir fails instead of going unused.
          workingDir: /
          {{- if .Values.maintenance }}
          command: [sleep, infinity]
          {{- else }}
          command: [/opt/muster/bin/etcd]
          {{- with .Values.extraArgs }}
          args: {{ toJson . }}
          {{- end }}
          # A pod opens the port only once it has the cluster secret, and a restart would not help it.
          # From then on, /livez passes however long the pod waits or restores.
          startupProbe:
            {httpGet: {path: /livez, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 1800, terminationGracePeriodSeconds: 15}
          # A member that hangs does not get the pod's grace period.
          livenessProbe: {httpGet: {path: /livez, port: metrics}, timeoutSeconds: 15, failureThreshold: 6, terminationGracePeriodSeconds: 15}
          readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 3, timeoutSeconds: 5}
          {{- end }}
          env:
            - {name: ETCD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: MUSTER_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: MUSTER_POD_REVISION, valueFrom: {fieldRef: {fieldPath: "metadata.labels['controller-revision-hash']"}}}
            - {name: MUSTER_GRACE_PERIOD_SECONDS, value: {{ quote $grace }}}
            - {name: ETCD_JOIN, value: kubernetes}
            - {name: ETCD_COMPAT, value: {{ quote .Values.compat }}}
            - {name: ETCD_DATA_DIR, value: /var/lib/etcd/data}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "{{ $scheme }}://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "{{ $scheme }}://0.0.0.0:2380"}
            - {name: ETCD_LISTEN_METRICS_URLS, value: "http://0.0.0.0:2381"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "{{ include "muster.podUrl" . }}:2379"}
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "{{ include "muster.podUrl" . }}:2380"}
            - {name: MUSTER_JAVA_OPTS, value: {{ print "-XX:MaxRAMPercentage=50 " (.Values.javaOptions | default "") | trim | quote }}}
            {{- if not .Values.maintenance }}
            # If etcdctl exceeded the limit that it shares with the member, the kernel would kill both.
            - {name: MUSTER_ETCDCTL_JAVA_OPTS, value: "-XX:MaxRAMPercentage=15"}
            {{- end }}
            - {name: ETCDCTL_API, value: "3"}
            {{- if .Values.tls.enabled }}
            - {name: ETCD_CLUSTER_SECRET_FILE, value: /etc/muster/secret/cluster-secret}
            - {name: ETCDCTL_CLUSTER_SECRET_FILE, value: /etc/muster/secret/cluster-secret}
            {{- end }}
            {{- with $generated }}
            - {name: MUSTER_GENERATED_SECRET, value: {{ . }}}
            {{- end }}
            {{- with .Values.tls.extraHosts }}
            - {name: ETCD_CLUSTER_SECRET_HOSTS, value: {{ join "," . | quote }}}
            {{- end }}
            {{- with .Values.joinUserSecret }}
            - {name: ETCD_JOIN_USER, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: join-user}}}
            {{- end }}
            {{- with .Values.backup.url }}
            - {name: ETCD_BACKUP_URL, value: {{ quote . }}}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: ETCD_BACKUP_KEY_FILE, value: /etc/muster/backup/backup-key}
            {{- end }}
            {{- with .Values.backup.restoreAfter }}
            - {name: ETCD_BACKUP_RESTORE_AFTER, value: {{ quote . }}}
            {{- end }}
            {{- with .Values.backup.startEmpty }}
            - {name: ETCD_BACKUP_START_EMPTY, value: {{ join "," . | quote }}}
            {{- end }}
            {{- /* With --reuse-values, an earlier release has no audit. */}}
            {{- $audit := .Values.audit | default dict }}
            {{- if $audit.enabled }}
            - {name: ETCD_AUDIT_LOG, value: /var/lib/etcd/audit.log}
            - {name: ETCD_AUDIT_LOG_MAX_BYTES, value: {{ mul ($audit.maxMiB | default 512) 1048576 | quote }}}
            {{- end }}
            {{- if $audit.reads }}
            {{- if not $audit.enabled }}{{ fail "audit.reads needs audit.enabled=true; set that too" }}{{ end }}
            - {name: ETCD_AUDIT_LOG_READS, value: "true"}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom: [{secretRef: {name: {{ quote . }}}}]
          {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          resources: {{ toJson .Values.resources }}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.enabled }}
            - {name: secret, mountPath: /etc/muster/secret, readOnly: true}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: backup-key, mountPath: /etc/muster/backup, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- if .Values.tls.enabled }}
        - name: secret
          secret:
            secretName: {{ .Values.tls.existingSecret | default $name | quote }}
            defaultMode: 0440
            {{- if $generated }}
            optional: true
            {{- end }}
        {{- end }}
        {{- with .Values.backup.keySecret }}
        - {name: backup-key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
