package io.muster.keyspace.membership;

import java.util.List;

/// A change of the [ClientRecord].
public sealed interface ClientChange {
    /// A rate of 0 removes the limit.
    record SetLimit(String name, int perSecond) implements ClientChange {}

    record RecordIssue(String name, IssuedCertificate certificate) implements ClientChange {}

    /// An operator closes or opens v2 directories.
    record Reserve(List<String> directories, boolean closed) implements ClientChange {}

    /// The initial members of a new cluster close v2 directories, unless its [Reservations] are settled.
    record ReserveInitially(List<String> directories) implements ClientChange {}
}
