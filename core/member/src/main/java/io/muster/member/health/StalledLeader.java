package io.muster.member.health;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Standing;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Moves leadership away from a leader whose quorum needs a follower that acknowledges nothing, if another voter
/// reaches a quorum without that follower. A follower without memory, or without a log that counts, still responds. So
/// Raft would keep the leader, which commits nothing. For the thread of the [MemoryWatch].
public final class StalledLeader {
    private final Setup setup;
    private final RaftEngine engine;
    private long stuckAt = -1;
    private @Nullable Survey survey;

    /// The parts of the member that are used.
    ///
    /// @param figures asks a member for its figures
    public record Setup(
            long self,
            RaftEngine engine,
            MemoryQuorum memory,
            LongFunction<CompletableFuture<Optional<MemberFigures>>> figures,
            LongSupplier nanos,
            Duration election) {}

    /// The voters that have responded since a time.
    private record Survey(long nanos, Map<Long, Standing> responses) {}

    public StalledLeader(Setup setup) {
        this.setup = setup;
        this.engine = setup.engine;
    }

    /// Call after each look at the heap.
    public void afterLook() {
        boolean leads = engine.status().role() == MemberRole.LEADER;
        if (leads && setup.memory.stall() != null) {
            askVoters((voter, standing) -> {
                if (acceptsWrites(standing)) {
                    engine.handOverUncommitted(voter);
                }
            });
        }
        long committed = engine.committed();
        boolean waits = leads && engine.lastIndex() > committed;
        if (waits && committed == stuckAt) {
            surveyVoters();
        } else {
            survey = null;
        }
        stuckAt = waits ? committed : -1;
    }

    private void surveyVoters() {
        Survey current = survey;
        if (current == null) {
            survey = new Survey(setup.nanos.getAsLong(), new ConcurrentSkipListMap<>());
            askVoters(survey.responses::put);
        } else if (setup.nanos.getAsLong() - current.nanos >= setup.election.toNanos()) {
            survey = null;
            successor(setup.self, engine.group().voters(), current.responses).ifPresent(engine::handOverUncommitted);
        }
    }

    /// Empty unless the leader owes its quorum to voters that do not count.
    private static Optional<Long> successor(long leader, Set<Long> voters, Map<Long, Standing> responses) {
        Set<Long> uncounted = responses.entrySet().stream()
                .filter(each -> !each.getValue().counts())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        BiPredicate<Long, Collection<Long>> hasQuorum = (voter, others) -> voters.stream()
                        .filter(each -> (each.equals(voter) || others.contains(each)) && !uncounted.contains(each))
                        .count()
                > voters.size() / 2;
        if (uncounted.isEmpty() || hasQuorum.test(leader, responses.keySet())) {
            return Optional.empty();
        }
        return responses.entrySet().stream()
                .filter(each -> acceptsWrites(each.getValue())
                        && hasQuorum.test(each.getKey(), each.getValue().connected()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private void askVoters(BiConsumer<Long, Standing> responded) {
        for (long voter : engine.group().voters()) {
            if (voter != setup.self) {
                var _ = setup.figures.apply(voter).thenAccept(response -> response.map(MemberFigures::standing)
                        .ifPresent(standing -> responded.accept(voter, standing)));
            }
        }
    }

    // A voter that lacks a quorum with memory refuses writes. As the leader, it could not even serve reads.
    private static boolean acceptsWrites(Standing standing) {
        return standing.counts() && !standing.refusesWrites();
    }
}
