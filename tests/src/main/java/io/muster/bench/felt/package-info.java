/// The trials of `./muster bench felt`: latency, startup, memory and throughput, compared with etcd in one table.
@NullMarked
package io.muster.bench.felt;

import org.jspecify.annotations.NullMarked;
