# Prints the path of a tar file with a stock Debian server, for `docker import`, and builds it first if necessary.
# The file is cached under a name that changes with this recipe, and is safe to delete. Concurrent callers wait for the
# first.
# usage: debian.sh server|cloud-init
set -eu
variant=${1:-}
here=$(dirname "$0")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/muster
recipe=$({ uname -m && cat "$0" "$here/install-packages.sh"; } | sha256sum | cut -c1-12)
tar=$cache/debian-$variant-$recipe.tar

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
    server_tar=$(sh "$0" server)
    tar --numeric-owner -C "$root" -xf "$server_tar"
    mknod -m 666 "$root/dev/null" c 1 3
    cp /etc/resolv.conf "$root/etc/resolv.conf"
    # Local data sources only, so that a test never contacts a metadata service. Docker configures the network.
    mkdir -p "$root/etc/cloud/cloud.cfg.d"
    printf '%s\n' 'datasource_list: [NoCloud, ConfigDrive]' 'network: {config: disabled}' \
        >"$root/etc/cloud/cloud.cfg.d/99_local.cfg"
    echo 'Acquire::Languages "none";' >"$root/etc/apt/apt.conf.d/no-translations"
    echo 'cloud-init cloud-init/datasources multiselect NoCloud, ConfigDrive' | chroot "$root" debconf-set-selections
    chroot "$root" sh -c "$(cat "$here/install-packages.sh")" install-packages /usr/sbin/policy-rc.d cloud-init
}

case $variant in
server) build=server ;;
cloud-init) build=cloud_init ;;
*) echo "unknown variant '$variant': use server or cloud-init." >&2 && exit 2 ;;
esac
[ ! -e "$tar" ] || { echo "$tar" && exit 0; }
[ "$(id -u)" = 0 ] && command -v debootstrap >/dev/null || {
    echo "$tar is missing, and building it needs root and debootstrap: run ./muster setup" >&2
    exit 1
}
mkdir -p "$cache"
exec 9>"$cache/debian-$variant.lock"
flock 9
[ ! -e "$tar" ] || { echo "$tar" && exit 0; }
work=$(mktemp -d)
root=$work/root
exec 3>&2
trap '[ -e "$tar" ] || tail -n 20 "$work/log" >&3; rm -rf --one-file-system "$work"' EXIT
trap 'exit 1' INT TERM
mkdir -m 755 "$root"
echo "building $tar (once, one to three minutes) ..." >&2
$build >"$work/log" 2>&1
tar --numeric-owner --exclude='./var/cache/apt/archives/*.deb' --exclude='./var/cache/apt/*.bin' \
    --exclude='./var/lib/apt/lists/*' --exclude='./dev/*' -C "$root" -cf "$tar.new" .
rm -f "$cache/debian-$variant"-*.tar # of older recipes
mv "$tar.new" "$tar"
echo "$tar"
