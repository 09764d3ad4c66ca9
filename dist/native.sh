# Called by the build. The jars of RocksDB and Conscrypt hold native libraries for many platforms, and extract one to /tmp
# at each start. This puts the library of the JDK's platform beside each jar, where a server loads it in place, and leaves
# only the classes in the jar. On a platform that Muster is not packaged for, the jars stay whole.
# $1: the image, $2: the time of the jars' entries, $3: another platform than the JDK's, such as 'aarch64 Linux'
set -eu
image=$1
time=$2
. "$image/launch/find-jdk.sh"
jdk=$(find_jdk)
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS

platform=${3:-}
if [ -z "$platform" ]; then
    ! grep -qs '^LIBC="musl"' "$jdk/release" || exit 0
    platform=$("$jdk/bin/java" -XshowSettings:properties -version 2>&1 | sed -nE 's/^ *os\.(arch|name) = //p' | paste -s -d ' ' -)
fi
case $platform in
'amd64 Linux') rocksdb=linux64 conscrypt=linux-x86_64 ;;
'aarch64 Linux') rocksdb=linux-aarch64 conscrypt=linux-aarch_64 ;;
*) exit 0 ;;
esac

# $1: the jar's directory in lib, $2: the library in the jar, $3: the name that its loader looks for in a directory
unpack() (
    cd "$image/lib/$1"
    jar=$(echo "$1"*.jar)
    "$jdk/bin/jar" --extract --file "$jar" org "$2"
    [ -s "$2" ] || { echo "$jar has no $2." >&2 && exit 1; }
    chmod 644 "$2"
    mv "$2" "$3"
    rm "$jar"
    "$jdk/bin/jar" --create --file "$jar" --no-manifest --date "$time" org
    rm -rf org META-INF
)

unpack rocksdb "librocksdbjni-$rocksdb.so" "librocksdbjnijni-$rocksdb.so"
unpack conscrypt "META-INF/native/libconscrypt_openjdk_jni-$conscrypt.so" "libconscrypt_openjdk_jni-$conscrypt.so"
