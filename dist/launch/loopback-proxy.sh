# Plain HTTP on 127.0.0.1 in front of this machine's member. No unit of the package runs it; Vagrant adds one.
# usage: loopback-proxy.sh TLS_DIRECTORY PORT... [/READ_ONLY_KEY]...
home=${0%/*/*}

# The member writes this file once it has started, and so has bound its own ports.
[ $# -lt 2 ] || until [ -s "$1/endpoints" ]; do sleep 1; done

MUSTER_JAVA_OPTS="-Xmx64m -XX:TieredStopAtLevel=1 ${MUSTER_JAVA_OPTS:-}"
. "$home/launch/launch.sh"
add_v3
launch io.muster.keyspace.server.proxy.LoopbackProxy "$@"
