/// A table that compares Muster with etcd. Each [Trial] sets up servers and measures its [Row]s, which [Results]
/// compares.
@NullMarked
package io.muster.bench.table;

import org.jspecify.annotations.NullMarked;
