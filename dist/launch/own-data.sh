# Run as root before etcd.service starts a member. Debian's etcd-server removes /var/lib/etcd when it is purged, which may
# be long after this package has taken its place. So the member has a directory of its own, and /var/lib/etcd leads there.
# $1: the unit, if it is not etcd.service
set -eu
[ -z "${MUSTER_ALIAS_OF:-}" ] || exit 0
unit=${1:-etcd.service}
shared=/var/lib/etcd
own=/var/lib/muster-etcd

# A command line or a configuration file may name another directory than the variable does.
elsewhere=${ETCD_CONFIG_FILE:-}
! systemctl show --property=ExecStart "$unit" | grep -q -e '-data-dir' -e '-config-file' || elsewhere=yes
if [ -z "$elsewhere" ]; then named=$ETCD_DATA_DIR; else named=; fi
# A member of an older package, which is moved below.
[ "$named" != "$own" ] || { [ ! -e "$shared/member/identity" ] && [ ! -e "$shared/identity" ]; } || named=
ETCD_DATA_DIR=$named /bin/sh "${0%/*}/debian-etcd.sh" prepare
install -d -m 700 "$own"

# Where older packages kept it, unless the member was told of a place. A file system of its own cannot be moved.
if [ "$ETCD_DATA_DIR" = "$own" ] && ! systemctl show --property=ExecStart "$unit" | grep -q -e '-data-dir'; then
    for part in member/identity identity proxy standby; do
        if [ -e "$shared/$part" ] && rmdir "$own" 2>/dev/null; then
            if mountpoint -q "$shared"; then ln -s "$shared" "$own"; else mv -T "$shared" "$own"; fi
        fi
    done
fi
# What Debian's etcd kept there stays where it looks for it.
if [ -d "$own/default/member" ] && [ ! -e "$shared" ]; then
    install -d -m 700 -o etcd -g etcd "$shared"
    mv "$own/default" "$shared/"
fi
[ -L "$shared" ] || rmdir "$shared" 2>/dev/null || true
[ -e "$shared" ] || [ -L "$shared" ] || ln -s muster-etcd "$shared"

# also when the account was removed and made again
case $(systemctl show --property=User --value "$unit") in
etcd | '')
    for place in "$own/" /var/lib/muster-etcd-debian/; do
        [ ! -e "$place" ] || [ "$(stat -c %U "$place")" = etcd ] || chown -R etcd:etcd "$place"
    done
    ;;
esac

# Flatcar creates the directory that a drop-in names.
[ "$unit" != etcd-member.service ] || [ -e "$ETCD_DATA_DIR" ] || install -d -m 700 -o etcd -g etcd "$ETCD_DATA_DIR"
