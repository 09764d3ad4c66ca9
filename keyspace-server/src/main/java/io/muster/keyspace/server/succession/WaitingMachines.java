package io.muster.keyspace.server.succession;

import io.muster.keyspace.condition.JobStatus;
import java.time.Duration;
import java.util.List;

/// Reports the machines that have entered themselves in a running cluster's heartbeat, because they wait to restore it.
/// The next renewal removes them, so the report outlasts the entry. For the loop of the [HeartbeatJob].
final class WaitingMachines {
    private final JobStatus status;
    private final Duration memory;
    private long seenNanos;

    WaitingMachines(JobStatus status, Duration memory) {
        this.status = status;
        this.memory = memory;
    }

    /// Call with each reading of the register.
    void saw(List<String> peerUrls, long nanos) {
        if (!peerUrls.isEmpty()) {
            seenNanos = nanos;
            status.failed(
                    "the machines at " + String.join(", ", peerUrls)
                            + " have waited to restore this cluster from its backup,"
                            + " because they reach no member, and the heartbeat was not renewed",
                    "if they belong to this cluster, let them reach the members. Otherwise stop them, and give them their"
                            + " own token and backup URL");
        } else if (nanos - seenNanos >= memory.toNanos() || seenNanos == 0) {
            status.succeeded();
        }
    }
}
