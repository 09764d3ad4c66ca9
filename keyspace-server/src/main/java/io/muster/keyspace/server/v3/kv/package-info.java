/// The KV service and automatic compaction.
@NullMarked
package io.muster.keyspace.server.v3.kv;

import org.jspecify.annotations.NullMarked;
