# Sourced after launch.sh by bin/fleetctl and bin/fleetd, and by the build when it makes their archive. The daemon is idle on
# every machine: what it once needed and has free is given back. The maximum heap fits the limits in docs/machines/fleet.md.
jvm_options="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Xms6m -Xmn2m -Xmx256m
    -XX:TrimNativeHeapInterval=5000 -Dorg.eclipse.jetty.util.referencesPerCacheLine=16 --enable-native-access=ALL-UNNAMED"
archive=$home/cds/fleet.jsa
join "$home"/lib/fleet/*.jar "$home"/lib/client-*.jar "$home"/lib/common-*.jar "$home"/lib/keyspace-[0-9]*.jar \
    "$home"/lib/jackson-core-*.jar "$home"/lib/jetty-server-*.jar \
    "$home"/lib/jetty-http-*.jar "$home"/lib/jetty-io-*.jar "$home"/lib/jetty-util-*.jar "$home"/lib/slf4j-*.jar
