package io.muster.fleetctl;

import java.io.IOException;
import java.io.Serial;

/// The cluster gave no answer. A change may or may not have been made.
final class FleetAway extends IOException {
    static final String UNKNOWN_OUTCOME = """
            Error writing to the cluster (%s)
            The outcome is unknown: check list-unit-files or list-machines before you repeat the command.""";

    @Serial
    private static final long serialVersionUID = 1L;

    FleetAway(String message) {
        super(message);
    }
}
