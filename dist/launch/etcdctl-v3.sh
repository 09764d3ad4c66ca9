# Sourced after etcdctl.sh by bin/etcdctl, and by the build: adds what the v3 commands run on. Only the program can tell
# which API a line is for, so these jars come last, where a v2 command does not open them.
case $class_path in
*/lib/grpc/*) ;;
*)
    few=$class_path
    join "$home"/lib/grpc-*.jar "$home"/lib/protobuf-java-[0-9]*.jar "$home"/lib/jetty-http-*.jar \
        "$home"/lib/jetty-util-*.jar "$home"/lib/cluster-*.jar "$home"/lib/member-*.jar "$home"/lib/traffic-*.jar \
        "$home"/lib/jackson-databind-*.jar "$home"/lib/jackson-annotations-*.jar
    class_path=$few$class_path
    jvm_options="$jvm_options --sun-misc-unsafe-memory-access=allow"
    # The JVM loads all classes of an archive, so v3 has its own. A wrong guess only costs time.
    case "${ETCDCTL_API:-${ETCDCTL_CACERT:+3}} $* " in
    "3 "* | *" put "* | *" del "* | *" txn "* | *" lease "* | *" endpoint "* | *" --prefix "* | *" --cacert"*)
        [ ! -e "$home/cds/etcdctl-v3.jsa" ] || archive=$home/cds/etcdctl-v3.jsa
        ;;
    esac
    ;;
esac
