/// The v2 command line. It has the arguments, the output and the exit codes of etcdctl 2.3.8, and works with
/// every etcd v2 API. Lines for the v3 API go to the commands in [V3Verbs].
///
/// [Etcdctl] is the entry point, and performs the [Target] that [Router] chooses. A v2 line becomes [GlobalOptions]
/// and a [Subcommand] in the types of `keyspace`, and [Cluster] sends its requests. Shell loops feel every
/// millisecond before the first answer. There is therefore no framework, no reflection and no `java.net.http`, which
/// alone costs 200 ms.
@NullMarked
package io.muster.etcdctl;

import org.jspecify.annotations.NullMarked;
