/// What the daemon does all the time: it announces its machine, places units as the engine, and runs them as the
/// agent.
@NullMarked
package io.muster.fleetd.machine;

import org.jspecify.annotations.NullMarked;
