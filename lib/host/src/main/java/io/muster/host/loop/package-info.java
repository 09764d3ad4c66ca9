/// The event loops and the monotonic clock that a member runs on. Its parts get them handed, so a simulation
/// can run a whole cluster in one thread, faster than real time, and repeat a run exactly.
@NullMarked
package io.muster.host.loop;

import org.jspecify.annotations.NullMarked;
