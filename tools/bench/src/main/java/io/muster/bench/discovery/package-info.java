/// The benchmarks of the discovery service, compared with the original.
@NullMarked
package io.muster.bench.discovery;

import org.jspecify.annotations.NullMarked;
