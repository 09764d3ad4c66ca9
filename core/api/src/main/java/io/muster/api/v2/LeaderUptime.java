package io.muster.api.v2;

import io.muster.consensus.RaftStatus;
import java.time.Duration;
import java.time.Instant;

/// The time since which the present leader has been known. Callers report each status that they see.
final class LeaderUptime {
    /// The time of one leader.
    ///
    /// @param leaderId 0 while there is none
    record Reign(long leaderId, Instant since) {
        Duration until(Instant now) {
            return Duration.between(since, now);
        }
    }

    private Reign present;

    LeaderUptime(Instant now) {
        present = new Reign(0, now);
    }

    /// Records a status of the group, and returns the reign that it belongs to.
    synchronized Reign seen(RaftStatus status, Instant now) {
        if (status.leaderId() != present.leaderId()) {
            present = new Reign(status.leaderId(), now);
        }
        return present;
    }
}
