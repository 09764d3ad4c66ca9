package io.muster.fleetctl;

import java.io.IOException;
import java.io.Serial;

/// An answer of the API that is an error. Its message has the form that scripts search for.
final class ApiRefusal extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private static final String REMEDY =
            "\nThe API may want a token: give its file by --api-token-file or FLEETCTL_API_TOKEN_FILE.";

    private final int status;
    private final String reason;

    ApiRefusal(int status, String reason) {
        super("googleapi: Error " + status + ": " + (reason.isEmpty() ? "no reason given" : reason)
                + (status == 401 || status == 403 ? REMEDY : ""));
        this.status = status;
        this.reason = reason;
    }

    /// Whether the server could not do what was asked, though nothing was wrong with it.
    boolean isByServer() {
        return status >= 500;
    }

    String reason() {
        return reason.isEmpty() ? "no answer by the daemon" : reason;
    }
}
