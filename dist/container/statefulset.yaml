# Three members on Kubernetes, each with a disk of its own. Programs reach them at http://muster.NAMESPACE.svc:2379.
# This example has not been tested on a Kubernetes cluster.
#   kubectl apply -f statefulset.yaml
#   kubectl exec muster-0 -- etcdctl cluster-health
apiVersion: v1
kind: Service
metadata:
  name: muster
spec:
  selector: {app: muster}
  ports:
    - {name: client, port: 2379}
---
apiVersion: v1
kind: Service
metadata:
  name: muster-members
spec:
  clusterIP: None
  # members are ready once they have found each other
  publishNotReadyAddresses: true
  selector: {app: muster}
  ports:
    - {name: peer, port: 2380}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: muster}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
spec:
  serviceName: muster-members
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: muster}
  template:
    metadata:
      labels: {app: muster}
    spec:
      enableServiceLinks: false
      securityContext: {runAsUser: 10000, runAsGroup: 10000, fsGroup: 10000}
      affinity:
        podAntiAffinity:
          # Preferred, so that the example also runs on fewer than three nodes. In production, make it required.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: muster}
      containers:
        - name: etcd
          image: muster:latest
          imagePullPolicy: IfNotPresent
          env:
            - name: ETCD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # The default heap is a quarter of the memory limit. Change both together.
            - {name: MUSTER_JAVA_OPTS, value: -Xmx640m}
            - {name: ETCD_DATA_DIR, value: /var/lib/etcd/data}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            # Peer URLs are stored in the data directory, and only used within the namespace.
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(ETCD_NAME).muster-members:2380"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "http://$(ETCD_NAME).muster-members.$(POD_NAMESPACE).svc:2379"}
            - name: ETCD_INITIAL_CLUSTER
              value: "muster-0=http://muster-0.muster-members:2380,muster-1=http://muster-1.muster-members:2380,\
                muster-2=http://muster-2.muster-members:2380"
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          startupProbe:
            httpGet: {path: /livez, port: client}
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: client}
            timeoutSeconds: 15
          readinessProbe:
            httpGet: {path: /readyz, port: client}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 8Gi}
