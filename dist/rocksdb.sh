# Called by the build. RocksDB's jar holds the native libraries of 15 platforms, and extracts one to /tmp at each start.
# This puts the library of the JDK's platform beside the jar, where the member loads it in place, and leaves only the
# classes in the jar. On a platform that Muster is not packaged for, the jar stays whole.
# $1: the image, $2: the time of the jar's entries
set -eu
. "$1/launch/find-jdk.sh"
jdk=$(find_jdk)
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS

! grep -qs '^LIBC="musl"' "$jdk/release" || exit 0
case $("$jdk/bin/java" -XshowSettings:properties -version 2>&1 | sed -nE 's/^ *os\.(arch|name) = //p' | tr '\n' ' ') in
'amd64 Linux ') library=librocksdbjni-linux64.so ;;
'aarch64 Linux ') library=librocksdbjni-linux-aarch64.so ;;
*) exit 0 ;;
esac

cd "$1/lib/rocksdb"
jar=$(echo rocksdbjni-*.jar)
"$jdk/bin/jar" --extract --file "$jar" org "$library"
[ -s "$library" ] || { echo "$jar has no $library." >&2 && exit 1; }
chmod 644 "$library"
# the name that RocksDB looks for in a given directory
mv "$library" "librocksdbjni${library#librocksdb}"
rm "$jar"
"$jdk/bin/jar" --create --file "$jar" --no-manifest --date "$2" org
rm -r org
