package io.muster.member.health;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Standing;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// Moves leadership away from a leader whose quorum needs a follower without memory, if another voter reaches a
/// quorum with room. The full follower still responds, so Raft would keep the leader, which commits nothing.
///
/// @param figures asks a member for its figures
public record StalledLeader(
        long self,
        RaftEngine engine,
        MemoryQuorum memory,
        LongFunction<CompletableFuture<Optional<MemberFigures>>> figures) {

    /// Call after each look at the heap.
    public void afterLook() {
        if (engine.status().role() != MemberRole.LEADER || memory.stall() == null) {
            return;
        }
        for (long voter : engine.group().voters()) {
            if (voter != self) {
                var _ = figures.apply(voter).thenAccept(response -> response.filter(StalledLeader::acceptsWrites)
                        .ifPresent(_ -> engine.handOverUncommitted(voter)));
            }
        }
    }

    // A voter that lacks such a quorum too refuses writes. As the leader, it could not even serve reads.
    private static boolean acceptsWrites(MemberFigures figures) {
        Standing standing = figures.standing();
        return standing != null && standing.counts() && !standing.refusesWrites();
    }
}
