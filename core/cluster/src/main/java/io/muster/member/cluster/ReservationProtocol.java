package io.muster.member.cluster;

import java.util.List;

/// The messages of `etcdctl reserved`, encoded like those of [JoinProtocol], on the client port of a member with a
/// cluster secret. They are for root. Status 400 and 409 mean that nothing was changed.
public final class ReservationProtocol {
    /// Takes a [ReservationOrder], and returns the linearizable [ReservationState] after it.
    public static final String PATH = "/muster/reserved";

    private ReservationProtocol() {}

    /// What to do with the directories.
    public enum ReservationStep {
        LIST,
        CLOSE,
        OPEN
    }

    /// A request.
    ///
    /// @param directories if empty, fleet's and locksmith's are closed, or all are opened
    public record ReservationOrder(ReservationStep step, List<String> directories) {
        public ReservationOrder {
            directories = List.copyOf(directories);
        }
    }

    /// The state of the cluster.
    ///
    /// @param open those directories of fleet and locksmith that are not reserved
    public record ReservationState(List<String> closed, List<String> open) {}
}
