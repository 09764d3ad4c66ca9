# Sourced after launch.sh by bin/etcdctl, and by the build when it makes the command's archive: what the command runs on.
# The stack is for exports and imports of 1,000 levels.
jvm_options="-Xss8m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData --enable-native-access=ALL-UNNAMED"
archive=$home/cds/etcdctl.jsa
# For a container in which the command shares its variables and its memory with a member.
[ -z "${MUSTER_ETCDCTL_JAVA_OPTS:-}" ] || MUSTER_JAVA_OPTS="${MUSTER_JAVA_OPTS:-} $MUSTER_ETCDCTL_JAVA_OPTS"

# A short class path starts faster. Offline commands need every library; the archive still matches, because the longer
# class path starts with the short one.
join "$home"/lib/etcdctl-*.jar "$home"/lib/client-*.jar "$home"/lib/common-*.jar "$home"/lib/keyspace-[0-9]*.jar \
    "$home"/lib/jackson-core-*.jar "$home"/lib/snakeyaml-*.jar "$home"/lib/pcollections-*.jar \
    "$home"/lib/offline-*.jar "$home"/lib/storage-*.jar "$home"/lib/slf4j-*.jar
case "$program $* " in
"etcdutl "* | *" backup "* | *"-backup-url"* | *" s "* | *" sn"* | *"-data-dir"* | *"-snap"*)
    few=$class_path
    join "$home"/lib/*.jar
    class_path=$few$class_path
    add_v3
    case " $* " in *" backup "* | *"-backup-url"*) class_path="$class_path$(printf '%s:' "$home"/lib/backup/*.jar)" ;; esac
    # Only the optimizing compiler uses the CPU's instructions for SHA-256, which checks whole snapshots.
    # Deep inlining would cost it more time than it saves.
    jvm_options="$jvm_options -XX:TieredStopAtLevel=4 -XX:MaxInlineLevel=4 -XX:FreqInlineSize=50"
    ;;
esac

# colours are for people, and only where these have not said otherwise
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ] && [ "${TERM:-dumb}" != dumb ]; then
    jvm_options="$jvm_options -Dmuster.terminal=true"
elif [ -t 1 ]; then
    # tables still have to fit
    jvm_options="$jvm_options -Dmuster.terminal=plain"
fi
