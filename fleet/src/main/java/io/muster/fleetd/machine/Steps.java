package io.muster.fleetd.machine;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs operations on units so that one unit's failure does not affect the others.
final class Steps {
    private static final Logger LOG = LoggerFactory.getLogger(Steps.class);

    private final Map<String, String> failures = new HashMap<>();
    private final UnitLog log = new UnitLog((unit, failure) -> LOG.error("{}: {}", unit, failure));

    interface Step {
        void run() throws IOException;
    }

    /// Returns whether the step succeeded.
    ///
    /// @throws InterruptedIOException when systemd timed out, as it would again for every further unit
    boolean attempt(String unit, String what, Step step) throws InterruptedIOException {
        try {
            step.run();
            LOG.info("{}: {}", unit, what);
            return true;
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("fleetd is stopping");
            }
            failures.put(unit, "cannot " + what + ": " + Reason.of(e));
            return false;
        }
    }

    /// Ends a round, and returns its failures by unit.
    Map<String, String> finish() {
        Map<String, String> result = Map.copyOf(failures);
        failures.clear();
        log.update(result);
        return result;
    }
}
