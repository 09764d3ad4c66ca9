# Sourced by the launchers in ../bin: replaces the shell by the JVM, so that the pid the caller got is the server's.
# $MUSTER_JAVA_OPTS adds options of the JVM; $program is the name the launcher was called by (a link's own name counts).
# Every process that a line starts here is felt by who calls etcdctl in a loop.

# the image's own runtime, where it was built with one
java_home=$home/runtime
if [ ! -x "$java_home/bin/java" ]; then
    . "$home/launch/find-jdk.sh"
    java_home=$(find_jdk) || exit 1
fi
program=${0##*/}
library_path=

# If standard input or output is closed, a file that Java opens would take its descriptor. Using these still fails.
{ true 3<&0; } 2>/dev/null || exec 0>/dev/null
{ true 3>&1; } 2>/dev/null || exec 1</dev/null

# Java decodes arguments, variables and paths by the locale, and only as ASCII if any part of that is not installed. So it
# always gets C.UTF-8, from the distribution if the machine lacks it. UserLocale restores the user's for other programs.
export MUSTER_LC_ALL="${LC_ALL:-}" MUSTER_LOCPATH="${LOCPATH:-}"
# As /bin/sh, bash would warn of a locale that the machine lacks.
{ export LOCPATH="/usr/lib/locale:$home/lib/locale" LC_ALL=C.UTF-8; } 2>/dev/null

become() { exec "$@"; }

# Makes the JVM's command line begin with the program's name, for scripts that run pgrep -f '^etcd'. Only bash can do
# that; with these options it reads no startup file. The property is for scripts that search for the program's path.
keep_name() {
    command -v bash >/dev/null || return 0
    become() { exec bash --norc -pc 'exec -a "$0" "$2" "$1" "${@:3}"' "$program" "-Dmuster.launcher=$0" "$@"; }
}

# $1: main class, then the program's own arguments
launch() {
    main=$1
    shift
    set -- "-Dmuster.program=$program" "-Dmuster.manual=$home/manual" -cp "$class_path" "$main" "$@"
    [ ! -e "$archive" ] || set -- "-XX:$archive_option=$archive" -Xlog:aot=off -Xlog:cds=off "$@"
    # shellcheck disable=SC2086 # several options in one variable are meant to be split
    become "$java_home/bin/java" $jvm_options ${library_path:+"-Djava.library.path=$library_path"} ${MUSTER_JAVA_OPTS:-} "$@"
}

# $@: jars; in an order of our own: that of the directory may change when it is copied, and no archive would fit any more
join() {
    class_path=
    for jar in "$@"; do
        class_path=$class_path$jar:
    done
}

# Adds the libraries of gRPC and the v3 store. They come last, so an archive that was made without them still matches.
# The servers' archive is made with them. Protobuf and Netty use Unsafe, of which the JVM would warn. Netty's search for
# leaks would record a stack trace for one buffer in 128.
add_v3() {
    for jar in "$home"/lib/grpc/*.jar "$home"/lib/rocksdb/*.jar; do
        class_path=$class_path$jar:
    done
    jvm_options="$jvm_options --sun-misc-unsafe-memory-access=allow -Dio.netty.leakDetection.level=disabled"
}

# Adds Conscrypt, which is in no archive and so must come after add_v3. A server loads it only if it listens with TLS.
add_native_crypto() {
    library_path=$home/lib/conscrypt
    for jar in "$library_path"/*.jar; do
        class_path=$class_path$jar:
    done
}

# Prefers the AOT cache from generate-cache, which also has profiles. It was made for a member's class path and the
# parallel collector, and the JVM refuses it beside any option for archives. A file of options may contain one.
use_aot_cache() {
    case $given_options in
    *-Xshare* | *Shared* | *Archive* | *ClassList* | *Use*GC* | *" @"* | *VMOptionsFile=* | *-XX:Flags=*) return ;;
    esac
    if [ -n "$archive" ] && [ "${MUSTER_AOT_CACHE:-}" != off ] && [ -e "$home/cds/build-id" ]; then
        read -r build <"$home/cds/build-id"
        [ -r "$home/cds/member-$build.aot" ] || return 0
        archive=$home/cds/member-$build.aot archive_option=AOTCache
        # Without this checksum, a damaged cache crashes the JVM.
        jvm_options="$jvm_options -XX:+VerifySharedSpaces"
    fi
}

# the first one has the settings of the log, so that no other is opened to look for them
join "$home"/lib/common-*.jar "$home"/lib/host-*.jar "$home"/lib/keyspace-server-*.jar "$home"/lib/*.jar

# made for exactly these jars and this JVM; any other goes on without it, and need not talk about it
archive=$home/cds/servers.jsa
archive_option=SharedArchiveFile

# A server: small heap, no second thoughts about a broken one. While a crowd of clients arrives, what the collector copies
# is what everybody waits for: several threads do it. Collectors that work beside the server cost 13 to 55 % of its writes
# on two processors. Large pages would take 40 MB more for an idle member, and make none faster. Memory beside the heap
# would stay when it is free: 6 MB that the compiler needed at the start, and, for each thread that once wrote a large
# value, as much again. The C library is called to tell systemd that the server is ready. Jetty would start all of JMX to
# find out how many references are in a cache line. With the default metaspace size, the first use of a v3 call can cause a
# full garbage collection. A core dump would contain secrets.
jvm_options="-XX:+UseParallelGC -XX:-UseAdaptiveSizePolicy -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:-CreateCoredumpOnCrash
    -XX:MetaspaceSize=128m -XX:TrimNativeHeapInterval=5000 -Djdk.nio.maxCachedBufferSize=262144
    -Dorg.eclipse.jetty.util.referencesPerCacheLine=16 --enable-native-access=ALL-UNNAMED"

# Deep inlining compiles a request's long call chain many times over, which lengthens the warm-up.
jvm_options="$jvm_options -XX:MaxInlineLevel=4 -XX:FreqInlineSize=50"

# A request allocates hundreds of small objects, which compact headers make a sixth smaller.
jvm_options="$jvm_options -XX:+UseCompactObjectHeaders"

given_options=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${MUSTER_JAVA_OPTS:-} ${_JAVA_OPTIONS:-} "

# The JVM refuses an archive beside the user's own AOT cache.
case $given_options in *-XX:AOTCache* | *-XX:AOTMode* | *-XX:AOTConfiguration*) archive= ;; esac

# The C library would keep free memory in up to eight arenas for each CPU of the machine, whatever a container's limit.
limit_arenas() { export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"; }

# The young generation would follow the machine's memory, and all of it becomes resident. Heap.java knows this size.
# The JVM refuses to start with two collectors.
case $given_options in
*+UseG1GC* | *+UseZGC* | *+UseSerialGC* | *+UseShenandoahGC*) jvm_options="$jvm_options -XX:-UseParallelGC" ;;
*" -Xmx"[1-9][0-9][mM]" "* | *" -Xmx"[1-9][0-9][0-9][0-9][0-9][kK]" "* | *MaxHeapSize=[1-9][0-9][mM]" "*) ;;
*" -Xmn"* | *NewSize=* | *NewRatio=* | *-UseParallelGC* | *+DisableExplicitGC*) ;;
*) jvm_options="$jvm_options -XX:MaxNewSize=32m" ;;
esac

# The serial collector does not grow its old generation for the archive's objects, and the JVM then refuses to start. The
# default is too small on a machine with 512 MB, which also gets that collector if the parallel one is turned off. Sizes
# that may leave less than 10 MB do without the archive.
case $given_options in *+UseSerialGC* | *-UseParallelGC*)
    case $given_options in
    *" -Xmn"* | *NewSize=* | *NewRatio=* | *HeapSize=* | *" -Xm"[sx][1-9][mM]" "* | *" -Xm"[sx]1[0-5][mM]" "*) archive= ;;
    *" -Xms"[1-9][0-9][mM]" "* | *" -Xms"[1-9][0-9][0-9][mM]" "* | *" -Xms"[1-9][0-9][0-9][0-9][mM]" "*) ;;
    *" -Xms"[1-9][gG]" "* | *" -Xms"[1-9][0-9][gG]" "*) ;;
    *" -Xms"*) archive= ;;
    *) jvm_options="$jvm_options -XX:MinHeapSize=16m" ;;
    esac
    ;;
esac
