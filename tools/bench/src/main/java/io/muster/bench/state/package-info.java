/// The benchmark `./muster bench state`: restart, backup and catch-up with a large state.
@NullMarked
package io.muster.bench.state;

import org.jspecify.annotations.NullMarked;
