package io.muster.fleetctl;

import io.muster.common.net.Deadline;
import java.time.Duration;

/// The clock by which commands wait for units. Tests substitute one that does not sleep.
interface WaitClock {
    WaitClock SYSTEM = new WaitClock() {
        @Override
        public Timeout start(Duration length) {
            return Deadline.in(length)::hasPassed;
        }

        @Override
        public void sleep(Duration length) throws InterruptedException {
            Thread.sleep(length);
        }
    };

    /// A running timeout.
    interface Timeout {
        boolean hasPassed();
    }

    Timeout start(Duration length);

    void sleep(Duration length) throws InterruptedException;
}
