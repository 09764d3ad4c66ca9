package io.muster.etcdctl.undelete;

/// The rest of one keyspace cannot be put back. The other keyspace is still tried.
public final class KeyspaceFailure extends Exception {
    public KeyspaceFailure(String reason) {
        super(reason);
    }
}
