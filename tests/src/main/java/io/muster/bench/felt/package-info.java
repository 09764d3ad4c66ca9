/// Latency, startup, memory and throughput, compared with etcd in one table. Each [Trial] sets up servers and measures
/// some [Row]s, which [Results] compares.
@NullMarked
package io.muster.bench.felt;

import org.jspecify.annotations.NullMarked;
