# Called by ./muster machine: a container image that is a whole machine, for `vagrant up --provider=docker`.
# $1: where the package lies and the administrator's key is put, $2: name of the container image
set -eu
out=$1
name=$2
here=$(cd "$(dirname "$0")" && pwd)

docker info >/dev/null 2>&1 || {
    echo "cannot connect to the Docker engine: install it (Debian: apt-get install docker.io) and start it." >&2
    exit 1
}
debian=$(sh "$here/debian.sh" server)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM
[ -e "$out/machine_key" ] || ssh-keygen -q -t ed25519 -N '' -C muster-machine -f "$out/machine_key"
docker import "$debian" muster-debian >/dev/null
# shellcheck disable=SC2012 # the newest
cp "$(ls -t "$out"/muster_*_"$(dpkg --print-architecture)".deb | head -n 1)" "$work/muster.deb"
cp "$out/machine_key.pub" "$work/key.pub"
cp "$here/machine/Dockerfile" "$here/machine/docker" "$work/"
DOCKER_BUILDKIT=0 docker build -q -t "$name" "$work" >"$work/log" 2>&1 || {
    cat "$work/log" >&2
    exit 1
}
echo "$name is ready: $(($(docker image inspect -f '{{.Size}}' "$name") / 1000000)) MB"
