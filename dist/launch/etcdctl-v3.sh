# Sourced after etcdctl.sh by bin/etcdctl, and by the build: adds what the v3 commands run on. Only the program can tell
# which API a line is for, so these jars come last, where a v2 command does not open them.
case ${ETCDCTL_API:-}:$class_path in
2:* | */lib/grpc/*) ;;
*)
    few=$class_path
    join "$home"/lib/grpc-*.jar "$home"/lib/protobuf-java-[0-9]*.jar "$home"/lib/grpc/*.jar
    class_path=$few$class_path
    jvm_options="$jvm_options --sun-misc-unsafe-memory-access=allow"
    ;;
esac
