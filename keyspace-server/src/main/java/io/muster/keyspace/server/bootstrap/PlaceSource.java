package io.muster.keyspace.server.bootstrap;

/// A standby's way to ask its cluster for a place among the members. One thread uses it.
public interface PlaceSource extends AutoCloseable {
    /// Waits until the cluster has added this server.
    StartRole.Member awaitPlace() throws InterruptedException;

    @Override
    void close();
}
