# Called by ./muster release before its build: a release must not lack an artifact because a program is missing.
set -eu
[ "$(uname -sm)" = "Linux x86_64" ] || {
    echo "./muster release: a release is built on Linux x86-64, not on $(uname -sm)" >&2
    exit 1
}
missing=
for program in apt-get dpkg-deb mksquashfs docker helm mdbook qemu-aarch64 curl openssl ss; do
    command -v "$program" >/dev/null || missing="$missing $program"
done
[ -z "$missing" ] || {
    echo "./muster release: these programs are missing:$missing. ./muster setup installs them on Debian 12" >&2
    exit 1
}
docker info >/dev/null 2>&1 || {
    echo "./muster release: cannot connect to the Docker engine; start it, or run this as root" >&2
    exit 1
}
