package io.muster.keyspace.membership;

/// A change of the [ClientRecord].
public sealed interface ClientChange {
    /// A rate of 0 removes the limit.
    record SetLimit(String name, int perSecond) implements ClientChange {}

    record RecordIssue(String name, IssuedCertificate certificate) implements ClientChange {}

    record Reserve(String directory, boolean closed) implements ClientChange {}
}
