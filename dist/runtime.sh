# Called by the build: links the Java runtime that the image's launchers prefer to any JDK of the machine. It holds what
# our programs and their libraries use and nothing else; a class of another module would be missed at run time only,
# which is why the suites that run the image run it with this runtime.
# $1: the image. For another platform, $2 is its JDK, and the rest is the command that runs that JDK's jlink.
set -eu
image=$1
if [ $# -gt 1 ]; then
    jdk=$2
    shift 2
else
    . "$image/launch/find-jdk.sh"
    jdk=$(find_jdk)
    set -- "$jdk/bin/jlink"
fi
modules=java.base,java.instrument,java.logging,java.management,java.naming,java.net.http,java.xml
modules=$modules,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported
runtime=$image/runtime

# Java needs a UTF-8 locale, and a container or a minimal system has none. The files are the same on x86-64 and arm64.
locale=/usr/lib/locale/C.utf8
[ -d "$locale" ] || locale=/usr/lib/locale/C.UTF-8
[ -d "$locale" ] || { echo "the build needs the locale C.UTF-8 in /usr/lib/locale (Debian: libc-bin)." >&2 && exit 1; }
rm -rf "$image/lib/locale"
mkdir -p "$image/lib/locale"
cp -RL "$locale" "$image/lib/locale/C.utf8"

# linking takes seconds, and a new runtime makes every class-data archive useless
made_of="$modules $(cat "$0") $(cat "$jdk/release")"
if [ -e "$runtime/made-of" ] && [ "$(cat "$runtime/made-of")" = "$made_of" ]; then
    exit 0
fi
rm -rf "$runtime"
if [ -x "$jdk/bin/jlink" ] && "$@" --add-modules "$modules" --vm=server --compress=zip-6 \
    --no-header-files --no-man-pages --output "$runtime"; then
    printf '%s\n' "$made_of" >"$runtime/made-of"
else
    rm -rf "$runtime"
    echo "$jdk cannot link a runtime (its modules may be a package of their own): the launchers will look for a JDK 25." >&2
fi
