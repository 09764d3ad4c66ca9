package io.muster.mvcc.backend;

import java.io.IOException;
import java.io.UncheckedIOException;

/// A [Backend] has no disk space. The call changed nothing and may be repeated; earlier writes stay readable, and
/// become durable with the next flush that succeeds.
public final class DiskFullException extends UncheckedIOException {
    public DiskFullException(String message) {
        super(message, new IOException(message));
    }
}
