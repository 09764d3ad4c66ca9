/// Test fixtures for all modules. The demo, the fuzzer and the benchmarks run without JUnit, so `Ports`,
/// `Eventually`, `ServerProcess` and `WireClient` must not depend on it.
@NullMarked
package io.muster.testing;

import org.jspecify.annotations.NullMarked;
