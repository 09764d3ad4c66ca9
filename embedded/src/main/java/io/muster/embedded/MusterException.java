package io.muster.embedded;

/// A member could not start, has stopped after a fatal fault, or did not become ready in time.
public final class MusterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MusterException(String message) {
        super(message);
    }

    MusterException(String message, Throwable cause) {
        super(message, cause);
    }
}
