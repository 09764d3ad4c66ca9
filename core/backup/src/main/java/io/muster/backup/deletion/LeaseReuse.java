package io.muster.backup.deletion;

import io.muster.backup.restore.PastState;
import io.muster.grpc.log.LeaseCommand;
import io.muster.offline.BoltSnapshot;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/// The leases of a past state whose ID was granted again after their end. A client can choose the ID, so a lease that
/// exists now need not be the one of that state.
///
/// @param through the Raft index up to which the log was read
public record LeaseReuse(Set<Long> ids, long through) {
    /// Reads the log after a state.
    public static LeaseReuse after(PastState past, PastKeys keys, BoltSnapshot.Observer progress)
            throws IOException, InterruptedException {
        Set<Long> ended = new HashSet<>();
        Set<Long> reused = new HashSet<>();
        long through = past.readLog(
                (_, batch) -> {
                    for (LeaseCommand command : LeaseEntries.of(batch)) {
                        long id = LeaseEntries.endedBy(command);
                        if (id != 0 && keys.grantedTtl(id) > 0) {
                            ended.add(id);
                        } else if (ended.contains(command.getGrant().getID())) {
                            reused.add(command.getGrant().getID());
                        }
                    }
                },
                progress);
        return new LeaseReuse(reused, through);
    }
}
