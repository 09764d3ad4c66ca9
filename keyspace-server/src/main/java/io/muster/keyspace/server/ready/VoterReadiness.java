package io.muster.keyspace.server.ready;

import io.muster.member.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Why a running member is not ready for the loss of another machine.
///
/// A member needs its vote. One that has just joined by itself also waits until the cluster can lose a voter. From
/// then on, the other voters do not count: a tool would replace the healthy machines when one fails.
public final class VoterReadiness implements Supplier<Optional<String>> {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final Member member;
    private volatile boolean isNew;

    /// What a member knows about its part in the quorum.
    ///
    /// @param hasLog whether its acknowledgements count
    /// @param isNew whether it has joined by itself in this run, and has not been ready yet
    /// @param reached the voters to which it is connected, including itself
    record Standing(boolean hasLog, boolean votes, boolean isNew, int voters, int reached, int targetSize) {
        Optional<String> obstacle() {
            if (!hasLog) {
                return Optional.of("the member is joining its cluster, and still catching up");
            }
            if (!votes) {
                return Optional.of("the member has no vote; a new one gets it when it has caught up, and the member"
                        + " that it replaces is removed");
            }
            int meant = Math.max(voters, targetSize);
            return !isNew || reached == meant || reached - 1 > voters / 2
                    ? Optional.empty()
                    : Optional.of("the member has joined, but reaches only " + reached + " of " + meant
                            + " voters, so the cluster tolerates no failure; start or replace the missing ones");
        }
    }

    private VoterReadiness(Member member, boolean isNew) {
        this.member = member;
        this.isNew = isNew;
    }

    /// Becomes the source of the member's [Member#unreadiness].
    ///
    /// @param isNew whether `--join auto` has just added it to a running cluster
    public static VoterReadiness attachTo(Member member, boolean isNew) {
        var readiness = new VoterReadiness(member, isNew);
        member.judgeReadinessBy(readiness);
        return readiness;
    }

    /// Looks at a new member without waiting for a probe, or the first one after months would take it for new.
    public void watch() {
        if (isNew) {
            member.repeat(this::settle, INTERVAL);
        }
    }

    @Override
    public Optional<String> get() {
        Set<Long> voters = member.voters();
        long reached = voters.stream()
                .filter(id -> id == member.id() || member.isConnected(id))
                .count();
        Optional<String> obstacle = new Standing(
                        !member.lacksLog(),
                        voters.contains(member.id()) && !member.isRemoved(),
                        isNew,
                        voters.size(),
                        (int) reached,
                        member.targetSize())
                .obstacle();
        if (obstacle.isEmpty()) {
            isNew = false;
        }
        return obstacle;
    }

    private void settle() {
        if (isNew) {
            var _ = get();
        }
    }
}
