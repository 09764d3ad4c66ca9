# Starts a one-node Kubernetes with DNS, services and local volumes, inside the container of run.sh.
# $1: the repository of the images on standard input
set -euo pipefail
[ "$HOSTNAME" = node ] && [ -d /tools/cni ] || { echo "run this with ./muster kubernetes" >&2 && exit 1; }
. "${0%/*}/await.sh"
address=10.250.0.1
mkdir -p /var/lib/node ~/.kube /etc/cni/net.d /run/proc
cd /var/lib/node

start() { setsid "$@" >"/logs/$1.log" 2>&1 </dev/null & }

# Only the container's own cgroups and network settings become writable.
awk '$3 ~ /^cgroup/ { print $2 }' /proc/mounts | xargs -n1 mount -o remount,bind,rw
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mkdir /sys/fs/cgroup/init
    for pid in $(</sys/fs/cgroup/cgroup.procs); do echo "$pid" >/sys/fs/cgroup/init/cgroup.procs || true; done
fi
mount -t proc proc /run/proc
mount --bind /run/proc/sys/net /proc/sys/net
umount /run/proc
mount --make-rshared /
# The kubelet insists on a kernel log, and on changing settings of the whole machine. It gets ordinary files instead.
touch /dev/kmsg
for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_max{keys,bytes}}; do
    cat "/proc/sys/$setting" >"${setting##*/}"
    mount --bind "${setting##*/}" "/proc/sys/$setting"
done
ip link add cni0 address 02:00:00:00:00:01 type bridge
ip address add $address/24 dev cni0
ip link set cni0 up
ip route add default dev cni0
echo "nameserver $address" >/etc/resolv.conf

cat >/etc/cni/net.d/bridge.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.250.0.0/24"}}]}
END
cat >containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/$1:pause"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "/tools/cni"}
END
start containerd --config containerd.toml
start etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
    --listen-peer-urls http://127.0.0.1:2380

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kubernetes \
    -addext "subjectAltName=IP:$address,IP:10.251.0.1" -keyout key.pem -out cert.pem 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens.csv
config=~/.kube/config
install -m 600 /dev/stdin $config <<END
apiVersion: v1
kind: Config
clusters: [{name: node, cluster: {server: "https://$address:6443", certificate-authority: $PWD/cert.pem}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: node, context: {cluster: node, user: admin}}]
current-context: node
END
start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=$address --advertise-address=$address \
    --service-cluster-ip-range=10.251.0.0/24 --tls-cert-file=cert.pem --tls-private-key-file=key.pem \
    --service-account-key-file=cert.pem --service-account-signing-key-file=key.pem \
    --service-account-issuer=https://$address --token-auth-file=tokens.csv --authorization-mode=RBAC \
    --kubelet-preferred-address-types=InternalIP

await ctr version
ctr -n k8s.io images import - >/dev/null
ctr -n k8s.io images tag "docker.io/library/$1:member" docker.io/library/muster:{latest,next} >/dev/null
await kubectl get --raw /readyz

start kube-controller-manager --kubeconfig=$config --leader-elect=false --secure-port=0 --root-ca-file=cert.pem \
    --service-account-private-key-file=key.pem --flex-volume-plugin-dir="$PWD/plugins"
start kube-scheduler --kubeconfig=$config --leader-elect=false --secure-port=0
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $address
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
failSwapOn: false
evictionHard: {memory.available: 0%}
imageGCHighThresholdPercent: 100
volumePluginDir: $PWD/plugins
END
start kubelet --kubeconfig=$config --config=kubelet.yaml --node-ip=$address
start kube-proxy --kubeconfig=$config --bind-address=$address --healthz-bind-address=127.0.0.1 --masquerade-all \
    --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
printf '. {\n bind %s\n kubernetes cluster.local in-addr.arpa {\n  kubeconfig %s node\n }\n cache 30\n}\n' $address $config >Corefile
start coredns

for number in {1..30}; do
    mkdir -p "volumes/$number"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 8Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $PWD/volumes/$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
done | kubectl create -f - >/dev/null
await kubectl wait --for=condition=Ready node/node
await getent hosts kubernetes.default.svc.cluster.local
