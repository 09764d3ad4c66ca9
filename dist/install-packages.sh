#!/bin/sh
# Installs Debian packages without starting their services.
# usage: install-packages.sh POLICY-FILE PACKAGE...
set -eu
policy=$1
shift

# An existing policy is the administrator's, even a dangling link of update-alternatives.
if [ ! -e "$policy" ] && [ ! -L "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    trap 'exit 1' HUP INT TERM
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
fi
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "$@" >/dev/null
