/// The daemon of fleet: the program, its options and its signals.
@NullMarked
package io.muster.fleetd;

import org.jspecify.annotations.NullMarked;
