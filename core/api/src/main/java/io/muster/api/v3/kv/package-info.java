/// The KV service and automatic compaction.
@NullMarked
package io.muster.api.v3.kv;

import org.jspecify.annotations.NullMarked;
