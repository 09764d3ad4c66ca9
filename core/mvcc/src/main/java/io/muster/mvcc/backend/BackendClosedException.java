package io.muster.mvcc.backend;

/// A backend or one of its views was used after it was closed, because a snapshot replaced it or the member stopped.
public final class BackendClosedException extends IllegalStateException {
    public BackendClosedException() {
        super("the v3 store is closed");
    }
}
