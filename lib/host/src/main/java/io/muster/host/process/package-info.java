/// The process around every program of Muster: its name, version, log, clock and signals, and the texts for
/// failures.
@NullMarked
package io.muster.host.process;

import org.jspecify.annotations.NullMarked;
