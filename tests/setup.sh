# Called by ./muster setup: installs what `./muster test --all`, the benchmarks and `./muster release` need.
set -eu
packages="chromium chromium-driver curl dbus-daemon debootstrap docker.io docker-compose etcd-client etcd-discovery
    etcd-server golang-etcd-server-dev golang-go gpg haproxy
    iproute2 nginx-light openssh-client openssh-server openssl patroni postgresql procps prometheus
    python3 python3-etcd python3-etcd3 python3-idna qemu-user ruby squashfs-tools strace systemd time vagrant wrk xz-utils"

fail() {
    echo "./muster setup: $*" >&2
    exit 1
}

is_installed() {
    # Debian's Docker packages conflict with those from Docker itself, so keep what is there.
    case $1 in
    docker.io) command -v dockerd >/dev/null && command -v docker >/dev/null && return ;;
    docker-compose) command -v docker-compose >/dev/null && return ;;
    prometheus) command -v promtool >/dev/null && return ;;
    nginx-light) command -v nginx >/dev/null && return ;;
    esac
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]
}

# shellcheck disable=SC2086 # a list of packages
command -v apt-get >/dev/null || fail "apt-get not found. Use Debian 12, or install the equivalents of:" $packages
missing=
for package in $packages; do
    is_installed "$package" || missing="$missing $package"
done
[ "$(id -u)" = 0 ] || fail "run it as root${missing:+; missing packages:$missing}"
is_installed debootstrap || sh dist/install-packages.sh /usr/sbin/policy-rc.d debootstrap
# This and the installation each take minutes on one core.
sh dist/debian.sh cloud-init >/dev/null &
root_file_systems=$!
trap wait EXIT
if [ -n "$missing" ]; then
    echo "installing:$missing"
    # shellcheck disable=SC2086 # a list of packages
    sh dist/install-packages.sh /usr/sbin/policy-rc.d $missing
fi

# $1: a program that Debian lacks, $2: its package in conda-forge
from_conda_forge() {
    ! command -v "$1" >/dev/null || return 0
    command -v micromamba >/dev/null || fail "$1 is missing. Install micromamba, or put $1 from $2 on the PATH"
    echo "installing: $2"
    micromamba create --quiet --yes --prefix "/opt/muster-test-tools/$2" --override-channels --channel conda-forge "$2"
    ln -sf "/opt/muster-test-tools/$2/bin/$1" /usr/local/bin/
}
from_conda_forge weed seaweedfs
from_conda_forge helm kubernetes-helm
from_conda_forge mdbook mdbook

wait $root_file_systems
echo "ready for ./muster test --ci, --long and --all"
