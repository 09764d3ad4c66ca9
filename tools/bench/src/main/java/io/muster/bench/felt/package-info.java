/// The trials of the v2 API: latency, startup, memory, recovery and throughput, compared with etcd.
@NullMarked
package io.muster.bench.felt;

import org.jspecify.annotations.NullMarked;
