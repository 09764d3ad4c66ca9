package io.muster.keyspace.wire;

/// The failure to decode bytes: they are truncated, changed, of another format, or something else entirely.
public final class MalformedBytesException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedBytesException(String message) {
        super(message);
    }

    public MalformedBytesException(String message, Throwable cause) {
        super(message, cause);
    }
}
