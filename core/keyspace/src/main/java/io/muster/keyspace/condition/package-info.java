/// A server's list of conditions: the lasting failures of its background jobs, and the warnings about its
/// setup. `etcdctl doctor`, `node-agent status`, the console and the metrics all read this list.
@NullMarked
package io.muster.keyspace.condition;

import org.jspecify.annotations.NullMarked;
