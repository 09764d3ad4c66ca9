# Takes over the data and settings of Debian's etcd-server, and gives them back. Run as root.
#
# Purging that package runs `rm -rf /var/lib/etcd`, which may be long after Muster replaced it. So the directory is renamed
# and a symlink takes its place: every configured path still works, and the purge deletes only the link.
#
# usage: debian-etcd.sh replace    adopt, unless the machine never had etcd-server or has a Muster member
#        debian-etcd.sh adopt      run etcd.service on etcd-server's data and settings
#        debian-etcd.sh prepare    before each start of the member
#        debian-etcd.sh release    undo adopt, and put etcd's files back into migrated data directories
set -eu
home=${0%/*/*}
root=${DPKG_ROOT:-}
shared=$root/var/lib/etcd
own=$root/var/lib/muster-etcd
kept=$root/var/lib/muster-etcd-debian
adopted=$root/var/lib/muster/debian-etcd
unit=$root/etc/systemd/system/etcd.service
drop_in=$unit.d/00-muster-debian.conf
postrm=$root/var/lib/dpkg/info/etcd-server.postrm

has_data() {
    for part in member/identity muster/member/identity identity member/wal member/snap/db proxy standby; do
        [ ! -e "$1/$part" ] || return 0
    done
    return 1
}

# Settings may also name a subdirectory, through the link $shared.
is_own_used() {
    ! is_adopted_link || return 1
    for place in "$own" "$own"/*; do
        ! has_data "$place" || return 0
    done
    return 1
}

has_muster_member() {
    ! is_own_used || return 0
    [ ! -e "$adopted" ] || return 1
    # Older packages wrote no member-unit.
    ! has_data "$root/var/lib/etcd2" || return 0
    [ -e "$root/var/lib/muster/member-unit" ] || [ -e "$shared/member/identity" ] || [ -e "$shared/identity" ]
}

has_mount() { grep -qsE '^[^#[:space:]]+[[:space:]]+/var/lib/etcd[/[:space:]]' "$root/proc/mounts" "$root/etc/fstab"; }
is_linked() { [ "$(readlink "$shared")" = "${kept##*/}" ]; }
is_adopted_link() { readlink "$own" | grep -qxE "(etcd|${kept##*/})/default"; }
exists() { [ -e "$1" ] || [ -L "$1" ]; }

fail() {
    echo "$*" >&2
    exit 1
}

protect() {
    if is_linked; then
        return
    elif has_mount; then
        # A mount point cannot be renamed, so the purge itself must spare it.
        [ ! -e "$postrm" ] || sed -i 's,^\([[:space:]]*\)\(rm -rf /var/lib/etcd\),\1: kept for Muster # \2,' "$postrm"
        return
    fi
    [ "$(readlink "$shared")" != "${own##*/}" ] || rm "$shared"
    if ! exists "$kept"; then
        exists "$shared" || mkdir -m 700 "$shared"
        mv -T "$shared" "$kept"
    elif exists "$shared" && ! rmdir "$shared" 2>/dev/null; then
        fail "$shared should be a link to $kept, which holds etcd's data; move one of them away"
    fi
    ln -s "${kept##*/}" "$shared"
}

write_drop_in() {
    mkdir -p "${drop_in%/*}"
    {
        echo "# Written by Muster when it replaced Debian's etcd-server. Override it in another drop-in."
        echo "[Service]"
        if [ -f "$unit" ]; then
            # the administrator's unit has its own settings
            echo "ExecStartPre=+/bin/sh $home/launch/debian-etcd.sh prepare"
        else
            printf '%s\n' "Environment=ETCD_NAME=%H" "ExecStart=" "ExecStart=$home/bin/etcd \$DAEMON_ARGS" LimitNOFILE=65536
        fi
    } >"$drop_in"
}

adopt() {
    ! is_own_used || fail "$own holds a member; stop it and move it away first"
    if [ ! -L "$own" ] && [ -e "$own" ]; then
        rm -f "$own/lock"
        rmdir "$own" || fail "move $own away, then run: sh $0 adopt && systemctl daemon-reload"
    fi
    protect
    rm -f "$own"
    mkdir -p "${adopted%/*}"
    : >"$adopted"
    # not through $shared, so that a running member does not notice the purge
    if is_linked; then ln -s "${kept##*/}/default" "$own"; else ln -s etcd/default "$own"; fi
    write_drop_in
    echo "etcd.service uses the data and settings of Debian's etcd-server"
}

prepare() {
    directory=${ETCD_DATA_DIR:-}
    if exists "$kept"; then
        protect
    elif [ -e "$postrm" ] && [ "$(readlink "$shared")" != "${own##*/}" ]; then
        case $directory in "$shared" | "$shared"/*) protect ;; esac
    fi
    # the member's directory was deleted, to add it again
    ! is_adopted_link || [ -e "$own" ] || install -d -m 700 "$shared/default"

    has_data "$shared/default" && [ ! "$directory" -ef "$shared/default" ] || return 0
    case $directory in "$own" | "$shared") ;; *) return 0 ;; esac
    if has_data "$directory"; then
        echo "<4>$shared/default holds another member, from Debian's etcd-server; it is not used"
    elif [ "$directory" = "$own" ]; then
        fail "<3>the member would start empty, but $shared/default holds the data of Debian's etcd-server; to use it, run" \
            "'sh $0 adopt && systemctl daemon-reload'; to start a new member, move it away"
    else
        echo "<4>the member starts empty in $directory; the data of Debian's etcd-server in $shared/default is not used"
    fi
}

# etcd refuses a migrated directory until its files are back. This loses nothing: Muster's data stays beside them.
revert() {
    for mark in "$1/before-migration" "$1/proxy/muster-moves"; do
        [ -e "$mark" ] || continue
        as=
        [ -O "$mark" ] || as="setpriv $(stat -c '--reuid=%u --regid=%g' "$mark") --clear-groups"
        (cd / && ETCDCTL_API=2 $as "$home/bin/etcdctl" revert --data-dir "$1") ||
            echo "etcd will refuse to start on $1; see $home/manual/docs/operate/migrate.md" >&2
        return
    done
}

# The data directories that Muster's units or etcd's settings name.
named_directories() {
    cut -sd' ' -f2- "$root/var/lib/muster/member-data" 2>/dev/null || true
    cat "$root/etc/default/etcd" "$unit" "$unit".d/*.conf 2>/dev/null | tr -d "\"'" |
        sed -nE 's/^[^#]*(ETCD_DATA_DIR=|-data-dir[= ]+)([^ ]+).*/\2/p'
}

release() {
    rm -f "$drop_in"
    rmdir "${drop_in%/*}" 2>/dev/null || true
    ! is_adopted_link || rm "$own"
    if exists "$kept"; then
        protect
        rm "$shared"
        mv -T "$kept" "$shared"
    fi
    for place in "$shared" "$shared"/*; do revert "$place"; done
    named_directories | while read -r place; do revert "$root$place" </dev/null; done
}

case ${1:-} in
replace)
    [ -e "$postrm" ] || has_data "$shared/default" || [ -e "$adopted" ] || exit 0
    if ! has_muster_member; then
        adopt
    elif has_data "$shared/default" && [ ! -e "$shared/default/muster" ] && [ ! -e "$shared/default/member/identity" ]; then
        echo "Muster keeps its existing member; the data of Debian's etcd-server in $shared/default is not used" >&2
    fi
    ;;
adopt | prepare | release) $1 ;;
*) fail "usage: $0 replace|adopt|prepare|release" ;;
esac
