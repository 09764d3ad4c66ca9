# Run as root on each machine when it is made, after variables that say what it is.
set -euo pipefail

# Vagrant would leave this script in /tmp, with the user-data and its cluster secret.
rm -f /tmp/vagrant-shell

# what a platform's image knows before user-data is looked at
sed -i '/^COREOS_/d' /etc/environment 2>/dev/null || true
printf 'COREOS_PRIVATE_IPV4=%s\nCOREOS_PUBLIC_IPV4=%s\n' "$address" "$address" >>/etc/environment
mkdir -p /var/lib/coreos-vagrant

# A virtual machine. The container image has the package already, and cannot run Docker.
if ! command -v node-agent >/dev/null; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq -y /tmp/muster.deb curl nano docker.io
    rm -f /tmp/muster.deb
    usermod --append --groups docker core
    # `vagrant ssh` logs in as the box's own user, who takes the role of core in the guides
    usermod --append --groups docker,fleet,systemd-journal "${SUDO_USER:-core}"
    if getent group muster-tls >/dev/null; then usermod --append --groups muster-tls "${SUDO_USER:-core}"; fi
fi

# What the first machine's discovery service answers to GET $1, without the head.
ask() {
    exec 3<>"/dev/tcp/$first/$port" || return 1
    printf 'GET %s HTTP/1.0\r\nHost: %s:%s\r\nAuthorization: Bearer %s\r\n\r\n' "$1" "$first" "$port" "$secret" >&3
    sed '1,/^\r$/d' <&3
    exec 3>&-
}

if [ "$address" = "$first" ]; then
    if ! systemctl --quiet is-active discovery-server.service; then
        install -m 600 -o muster /dev/stdin /etc/muster-discovery-secret <<<"$secret"
        cat >/etc/default/discovery-server <<VARIABLES
DISC_ADDR=$first:$port
DISC_HOST=http://$first:$port
DISC_ADMIN_SECRET_FILE=/etc/muster-discovery-secret
VARIABLES
        systemctl enable --quiet --now discovery-server.service
    fi
fi

# The first token that was given out there. Each machine asks when it is made, and keeps what it was told.
token() {
    ask '/admin/tokens?limit=1000' | tr '{' '\n' |
        sed -n 's/.*"token":"\([^"]*\)".*"created":"\([^"]*\)".*/\2 \1/p' | sort | sed -n '1s/.* //p'
}
kept=/var/lib/coreos-vagrant/token
for ((tries = 0; tries < 120; tries++)); do
    [ ! -s "$kept" ] || break
    if ! (token >"$kept") 2>/dev/null; then
        sleep 1
    elif [ ! -s "$kept" ]; then
        [ "$address" != "$first" ] || ask "/new?size=$size" >/dev/null
        sleep 1
    fi
done
[ -s "$kept" ] || {
    echo "no token from the discovery service of the first machine, http://$first:$port, after two minutes" >&2
    exit 1
}

# moved in one piece to where muster-boot-late.path waits for it
install -m 600 /dev/null /var/lib/coreos-vagrant/draft
base64 --decode <<<"$user_data" | sed "/^[[:space:]]*#/!s|<token>|$(cat "$kept")|g" >/var/lib/coreos-vagrant/draft
grep -qiE 'cluster[-_]secret|MUSTER1-' /var/lib/coreos-vagrant/draft || chmod 644 /var/lib/coreos-vagrant/draft
mv /var/lib/coreos-vagrant/draft /var/lib/coreos-vagrant/vagrantfile-user-data
systemctl start muster-boot-late.service || true # waits for it; the status below has the result

# Members wait for each other, so only the last machine can wait for its units.
status=0
if [ "$address" = "$last" ]; then
    node-agent status --wait --timeout=300 || status=$?
else
    node-agent status || status=$?
    [ $status != 3 ] || status=0
fi

has_member="systemctl is-active etcd etcd2 etcd-member | grep -q '^activ'"
if [ $status != 0 ]; then
    # Samples for CoreOS start units that Debian lacks, such as flanneld. Their cluster still forms.
    timeout 30 bash -c "until $has_member; do sleep 1; done" || exit $status
    echo "warning: $HOSTNAME starts its member, but is not in the state that user-data requests; see the report above" >&2
fi

if [ "$address" = "$last" ] && bash -c "$has_member"; then
    timeout 60 bash -c 'until etcdctl cluster-health >/dev/null 2>&1; do sleep 1; done' ||
        echo "the cluster does not answer yet; ask it again: vagrant ssh ${HOSTNAME} -c 'etcdctl cluster-health'"
fi
