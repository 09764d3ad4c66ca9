/// The tests of the checks themselves: histories that they must accept, and others that they must reject.
@NullMarked
package io.muster.bench.chaos;

import org.jspecify.annotations.NullMarked;
