/// Test fixtures for all modules. The demo and the benchmarks use `Ports` and `Eventually`, so those two must not
/// depend on JUnit.
@NullMarked
package io.muster.testing;

import org.jspecify.annotations.NullMarked;
