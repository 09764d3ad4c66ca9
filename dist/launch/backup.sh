#!/bin/sh
# Run by muster-backup.service: saves and verifies a snapshot, and only then deletes the oldest ones.
set -eu
home=$(readlink -f "$0")
home=${home%/*/*}
directory=${MUSTER_BACKUP_DIR:-/var/lib/muster-backup}
keep=${MUSTER_BACKUP_KEEP:-7}
case $keep in
0* | *[!0-9]* | ??????*)
    echo "MUSTER_BACKUP_KEEP is '$keep'; set it to the number of snapshots to keep, from 1 to 99999" >&2
    exit 1
    ;;
esac
# It is not created, because that would hide a disk that is not mounted.
if [ ! -d "$directory" ] || [ ! -w "$directory" ]; then
    echo "$directory is not a writable directory; create it for the user $(id -un), or correct MUSTER_BACKUP_DIR" >&2
    exit 1
fi
umask 077
exec 9>"$directory/.lock"
flock 9

rm -f "$directory"/muster-[0-9]*T[0-9]*Z.db.part
new=$directory/muster-$(date -u +%Y%m%dT%H%M%SZ).db
# The file gets its name only after its checksum and structure are verified. A member without a quorum
# may be outdated, and its snapshot must not displace a complete one.
ETCDCTL_API=3 "$home/bin/etcdctl" snapshot save --require-quorum "$new"
sync "$directory"

set -- "$directory"/muster-[0-9]*T[0-9]*Z.db
surplus=$(($# - keep))
for old; do
    # After the clock was set back, the new file is not the last.
    if [ "$surplus" -gt 0 ] && [ "$old" != "$new" ]; then
        rm -v -- "$old"
        surplus=$((surplus - 1))
    fi
done
