package io.muster.fleetctl;

import java.io.Serial;

/// The end of a command with exit status 1, and with a message for the error stream.
final class CommandFailure extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    CommandFailure(String message) {
        super(message);
    }
}
