# Builds a stock Debian server as a tar file for `docker import`. The file is cached and safe to delete; concurrent
# callers wait for the first.
# usage: debian.sh DIRECTORY server|cloud-init    writes DIRECTORY/debian-VARIANT.tar
set -eu
directory=$1
variant=$2
tar=$directory/debian-$variant.tar
here=$(dirname "$0")

server() {
    # no manuals, and no fsync: an interrupted build is repeated anyway
    mkdir -p "$root/etc/dpkg/dpkg.cfg.d"
    cat >"$root/etc/dpkg/dpkg.cfg.d/small" <<'END'
path-exclude=/usr/share/doc/*
path-include=/usr/share/doc/*/copyright
path-exclude=/usr/share/man/*
path-exclude=/usr/share/locale/*
force-unsafe-io
END
    debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,openssh-server,sudo,curl,iproute2,nano \
        bookworm "$root"
    echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/small"
    : >"$root/etc/machine-id"
    rm -f "$root/var/lib/dbus/machine-id"
}

cloud_init() {
    sh "$here/debian.sh" "$directory" server
    tar --numeric-owner -C "$root" -xf "$directory/debian-server.tar"
    mknod -m 666 "$root/dev/null" c 1 3
    cp /etc/resolv.conf "$root/etc/resolv.conf"
    # Local data sources only, so that a test never contacts a metadata service. Docker configures the network.
    mkdir -p "$root/etc/cloud/cloud.cfg.d"
    printf '%s\n' 'datasource_list: [NoCloud, ConfigDrive]' 'network: {config: disabled}' \
        >"$root/etc/cloud/cloud.cfg.d/99_local.cfg"
    echo 'cloud-init cloud-init/datasources multiselect NoCloud, ConfigDrive' | chroot "$root" debconf-set-selections
    chroot "$root" sh -c "$(cat "$here/install-packages.sh")" install-packages /usr/sbin/policy-rc.d cloud-init
}

case $variant in
server) build=server ;;
cloud-init) build=cloud_init ;;
*) echo "unknown variant '$variant': use server or cloud-init." >&2 && exit 2 ;;
esac
mkdir -p "$directory"
exec 9>"$tar.lock"
flock 9
[ ! -e "$tar" ] || exit 0
[ "$(id -u)" = 0 ] && command -v debootstrap >/dev/null || {
    echo "$tar is missing, and building it needs root and debootstrap (apt-get install debootstrap)." >&2
    exit 1
}
work=$(mktemp -d)
root=$work/root
exec 3>&2
trap '[ -e "$tar" ] || tail -n 20 "$work/log" >&3; rm -rf --one-file-system "$work"' EXIT
trap 'exit 1' INT TERM
mkdir -m 755 "$root"
echo "building $tar, once: a minute or two ..."
$build >"$work/log" 2>&1
tar --numeric-owner --exclude='./var/cache/apt/archives/*.deb' --exclude='./var/cache/apt/*.bin' \
    --exclude='./var/lib/apt/lists/*' --exclude='./dev/*' -C "$root" -cf "$tar.new" .
mv "$tar.new" "$tar"
