package io.muster.fleetd.machine;

import io.muster.fleet.store.KeyspaceUnavailable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A time without the keyspace. All loops of a machine notice it, and the first one tells.
final class Outage {
    private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

    private final AtomicBoolean told = new AtomicBoolean();

    void begin(KeyspaceUnavailable cause) {
        if (!told.getAndSet(true)) {
            LOG.warn("{}; until it is back, no unit moves", cause.getMessage());
        }
    }

    void end() {
        if (told.getAndSet(false)) {
            LOG.info("the keyspace answers again");
        }
    }
}
