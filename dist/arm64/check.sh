# Tests the arm64 archive under emulation: a member with TLS stores and reads a v2 and a v3 key.
# usage: check.sh ARCHIVE.tar.gz
set -eu
[ $# = 1 ] || { echo "usage: $0 ARCHIVE.tar.gz" >&2 && exit 2; }
archive=$1
limit=900 # seconds for each step; emulation is slow, and the machine may be busy
work=
member=

fail() {
    echo "The arm64 check failed: $1" >&2
    exit 1
}

[ -r "$archive" ] || fail "$archive cannot be read."
for need in qemu-aarch64:qemu-user curl:curl openssl:openssl ss:iproute2; do
    command -v "${need%:*}" >/dev/null || fail "${need%:*} is missing: apt-get install --no-install-recommends ${need#*:}"
done

# Starts again without the caller's ETCD_*, Java and proxy variables, and in a private network if that is permitted.
if [ -z "${MUSTER_ARM64_SYSTEM:-}" ]; then
    system=$(sh "$(dirname "$0")/system.sh")
    set -- env -i PATH="$PATH" TMPDIR="${TMPDIR:-/tmp}" MUSTER_ARM64_SYSTEM="$system" sh "$0" "$archive"
    if unshare -rn ip link set lo up 2>/dev/null; then
        exec unshare -rn sh -c 'ip link set lo up && exec "$@"' sh "$@"
    fi
    exec "$@"
fi

clean_up() {
    status=$?
    [ -z "$member" ] || { kill -KILL "$member" && wait "$member"; } 2>/dev/null || true
    if [ $status != 0 ] && [ -s "$work/member.log" ]; then
        echo "The member's log:" >&2
        cat "$work/member.log" >&2
    fi
    rm -rf "$work"
}

# $1: the first port to try
free_port() {
    port=$1
    while [ -n "$(ss -Htan "sport = :$port")" ]; do port=$((port + 1)); done
    echo "$port"
}

running() { kill -0 "$member" 2>/dev/null; }
stopped() { ! running; }
logged() { grep -q "$1" member.log; }
https() { curl --disable --silent --show-error --fail-with-body --max-time $limit --cacert member.crt "$@"; }
healthy() { https "$url/health" >/dev/null 2>&1; }

# $1: what is awaited, then the command that tests it
await() {
    what=$1
    shift
    deadline=$(($(date +%s) + limit))
    until "$@"; do
        running || "$@" || fail "the member exited while the check waited for $what."
        [ "$(date +%s)" -lt $deadline ] || fail "waited $limit seconds for $what."
        sleep 1
    done
}

start() {
    # The timeouts of requests follow the election timeout. Under emulation, the optimizing compiler takes minutes.
    MUSTER_JAVA_OPTS=-XX:TieredStopAtLevel=1 "$home/bin/etcd" --name arm64 --data-dir data --cert-file member.crt --key-file member.key \
        --listen-client-urls "$url" --advertise-client-urls "$url" \
        --listen-peer-urls "$peer_url" --initial-advertise-peer-urls "$peer_url" --initial-cluster "arm64=$peer_url" \
        --heartbeat-interval 1000 --election-timeout 10000 >member.log 2>&1 &
    member=$!
    await "a healthy member" healthy
    # Without Conscrypt, the member would still serve TLS.
    await "Conscrypt" logged 'TLS handshakes use'
    logged 'TLS handshakes use native cryptography' || fail "the member could not load Conscrypt."
}

stop() {
    kill "$member"
    await "the member to stop" stopped
    wait "$member" || [ $? = 143 ] || fail "the member did not stop cleanly."
    member=
}

read_keys() {
    value=$(https -d '{"key":"dGhyZWU="}' "$url/v3/kv/range") || fail "the v3 key could not be read: $value"
    case $value in *'"value":"djMtdmFsdWU="'*) ;; *) fail "the v3 key is wrong: $value" ;; esac
    value=$(https "$url/v2/keys/two") || fail "the v2 key could not be read: $value"
    case $value in *'"value":"v2-value"'*) ;; *) fail "the v2 key is wrong: $value" ;; esac
    grep -qF "$home/lib/rocksdb/librocksdb" "/proc/$member/maps" || fail "the member has not loaded the archive's RocksDB."
}

work=$(mktemp -d)
trap clean_up EXIT
trap 'exit 1' HUP INT TERM
echo "checking the files of $archive ..." >&2
mkdir "$work/unpacked"
tar --no-same-owner -C "$work/unpacked" -xzf "$archive" || fail "$archive could not be unpacked."
cd "$work"
home=$(readlink -f unpacked/*)
[ -x "$home/runtime/bin/java" ] || fail "the archive is not one directory with runtime/bin/java: make it with dist/package.sh."

# An ELF header has the machine at offset 18.
wrong=$(cd "$home" && find . -type f | while read -r file; do
    case $(od -An -tx1 -N20 "$file" | tr -d ' \n') in
    7f454c46*b700) ;;
    7f454c46*) echo "$file" ;;
    esac
done)
[ -z "$wrong" ] || fail "these files are not for arm64; make the distribution with dist/arm64/build.sh: $wrong"
wrong=$(cd "$home" && find . -name '*.jsa' -o -name '*.aot' -o -xtype l)
[ -z "$wrong" ] || fail "these files are dangling links or caches of another JVM; make the distribution with dist/arm64/build.sh: $wrong"

# Without binfmt_misc, the launchers cannot execute an arm64 program themselves.
mv "$home/runtime/bin/java" "$home/runtime/bin/java.arm64"
cat >"$home/runtime/bin/java" <<'END'
#!/bin/sh
exec qemu-aarch64 -L "$MUSTER_ARM64_SYSTEM" "$0.arm64" "$@"
END
chmod +x "$home/runtime/bin/java"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=arm64 \
    -addext subjectAltName=IP:127.0.0.1 -keyout member.key -out member.crt 2>openssl.log ||
    fail "openssl could not make a certificate: $(cat openssl.log)"
client_port=$(free_port $((20000 + $$ % 10000)))
url=https://127.0.0.1:$client_port
peer_url=http://127.0.0.1:$(free_port $((client_port + 1)))

echo "starting a member under emulation (a few minutes) ..." >&2
start
echo "writing and reading a v3 and a v2 key ..." >&2
answer=$(https -d '{"key":"dGhyZWU=","value":"djMtdmFsdWU="}' "$url/v3/kv/put") ||
    fail "the v3 key could not be written: $answer"
answer=$(https -X PUT -d value=v2-value "$url/v2/keys/two") || fail "the v2 key could not be written: $answer"
read_keys
stop
echo "The arm64 archive passed its check under emulation."
