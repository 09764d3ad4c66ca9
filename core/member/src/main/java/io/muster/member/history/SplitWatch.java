package io.muster.member.history;

import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import io.muster.member.membership.KnownMembers;
import io.muster.member.replica.MemberLinks;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Precedence;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the other side of a cluster that a forced start has split, and fences this member if its [Side] gives way.
///
/// Members exchange their statements by a request of their own, because the two sides accept no links from each
/// other. A member calls the addresses at which another history responds, the members that its forced start has left
/// behind, and the members of its own history that may not have its [Precedence] yet.
public final class SplitWatch {
    private static final long ROUND_NANOS = Duration.ofMillis(500).toNanos();
    private static final int ROUNDS_PER_SEARCH = 10;
    // Enough for several rounds of the members that a new one has joined.
    private static final long BRIEFING_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int ROUNDS_BEFORE_LEAVING = 4;
    private static final int MAX_COPIES = 64;

    private final Setup setup;
    private final OwnPrecedence own;
    private final long self;
    private final Map<Long, Precedence> shared = new ConcurrentHashMap<>();
    private final Set<MemberInfo> calling = ConcurrentHashMap.newKeySet();
    private final Set<Long> copies = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile boolean started;
    private volatile long informedAt;
    private volatile boolean metOtherMember;
    private long nextRound;
    private long rounds;
    private int leavingRounds;

    /// The parts of the member that the watch uses.
    ///
    /// @param strangers see [HistoryWatch#strangers]
    /// @param forcedIndex see [io.muster.consensus.ForcedGroup#lastIndex]
    public record Setup(
            MemberIdentity identity,
            Store store,
            RaftEngine engine,
            MemberLinks links,
            KnownMembers known,
            OwnHistory history,
            Supplier<Set<Long>> strangers,
            long forcedIndex,
            Scheduler scheduler) {}

    public SplitWatch(Setup setup, OwnPrecedence own) {
        this.setup = setup;
        this.own = own;
        this.self = setup.identity().memberId();
        this.informedAt = setup.scheduler().nanoTime();
        this.nextRound = informedAt;
        var _ = setup.known().gone().thenRun(() -> {
            if (!hasData() || setup.store().members().removed().contains(self)) {
                left.complete(null);
            }
        });
    }

    /// Completes when this member has been removed and may stop. If a forced start removed it, it has by then
    /// fenced itself and told its side.
    public CompletableFuture<Void> left() {
        return left;
    }

    /// Handles another member's statement, and returns this member's; empty while it has none. Waits for the disk.
    ///
    /// @throws IllegalArgumentException when the statement is malformed
    public Optional<String> respond(String statement) {
        var _ = hear(Side.decode(statement));
        return Optional.ofNullable(side()).map(Side::encode);
    }

    /// Call often, on the engine's thread.
    public void tick() {
        long now = setup.scheduler().nanoTime();
        started = true;
        if (!hasData()) {
            informedAt = now + BRIEFING_NANOS;
        }
        if (now - nextRound < 0) {
            return;
        }
        nextRound = now + ROUND_NANOS;
        if (own.isUnsaved()) {
            setup.engine().watchdog().excuse(() -> own.update(same -> same));
        }
        shared.keySet().removeIf(id -> !setup.links().isUp(id));
        if (setup.known().gone().isDone()) {
            prepareToLeave();
        } else if (canState()) {
            Set<Long> strangers = setup.strangers().get();
            var _ = callMembers(id -> (setup.links().isDisplaced(id) || strangers.contains(id))
                    ? own.get().fence() == null
                    : setup.links().isUp(id) && hasNewsFor(id));
            if (rounds++ % ROUNDS_PER_SEARCH == 0 && own.get().fence() == null) {
                searchFormerMembers();
            }
        }
    }

    private boolean hasNewsFor(long member) {
        Precedence theirs = shared.getOrDefault(member, Precedence.NONE);
        return !theirs.merge(own.get()).equals(theirs);
    }

    private void prepareToLeave() {
        if (left.isDone() || !calling.isEmpty()) {
            return;
        }
        if (own.get().fence() != null) {
            var _ = callMembers(_ -> true).thenRun(() -> left.complete(null));
        } else if (metOtherMember || leavingRounds++ >= ROUNDS_BEFORE_LEAVING) {
            left.complete(null);
        } else {
            var _ = callMembers(setup.links()::isDisplaced).thenRun(() -> {
                if (metOtherMember && own.get().fence() == null) {
                    left.complete(null);
                }
            });
        }
    }

    // They do not call if they have removed the forced member, or if it has moved.
    private void searchFormerMembers() {
        List<String> inUse = setup.known().members().stream()
                .flatMap(member -> setup.known().peerUrls(member.id()).stream())
                .toList();
        for (MemberInfo former : own.get().former()) {
            if (Collections.disjoint(former.peerUrls(), inUse)) {
                var _ = call(former);
            }
        }
    }

    private CompletableFuture<Void> callMembers(Predicate<Long> wanted) {
        return CompletableFuture.allOf(setup.known().members().stream()
                .map(MemberInfo::id)
                .filter(id -> id != self && wanted.test(id))
                .map(id -> call(address(id)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private MemberInfo address(long id) {
        return new MemberInfo(id, "", setup.known().peerUrls(id), List.of());
    }

    private CompletableFuture<Void> call(MemberInfo member) {
        if (!calling.add(member)) {
            return done();
        }
        return exchange(member)
                .thenCompose(response -> response.map(other -> {
                            metOtherMember |= setup.known().gone().isDone() && other.informed() && other.serving();
                            return hear(other);
                        })
                        .orElseGet(SplitWatch::done))
                .whenComplete((_, _) -> calling.remove(member));
    }

    private CompletableFuture<Optional<Side>> exchange(MemberInfo member) {
        Side side = side();
        return side == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : setup.links()
                        .compareSides(member, side.encode())
                        .thenApply(response -> response.map(Side::decode))
                        .exceptionally(_ -> Optional.empty());
    }

    private CompletableFuture<Void> hear(Side other) {
        Side side = side();
        if (side == null) {
            return done();
        }
        if (side.isSameSideAs(other)) {
            own.update(precedence -> precedence.merge(side.learnsFrom(other)));
            if (side.members().contains(other.member())) {
                shared.put(other.member(), other.precedence());
            }
            return done();
        }
        if (side.fenceBy(other).isEmpty()) {
            return done();
        }
        return isCopy(other, side).thenAccept(copy -> {
            if (!copy) {
                yieldTo(other);
            } else if (copies.size() < MAX_COPIES) {
                copies.add(other.history());
            }
        });
    }

    // A link to that member proves nothing: it is up for a moment after the member has returned in another history.
    private CompletableFuture<Boolean> isCopy(Side other, Side side) {
        long forced = other.precedence().forcedMember();
        if (!other.alone() || !side.members().contains(forced)) {
            return CompletableFuture.completedFuture(false);
        }
        return forced == self
                ? CompletableFuture.completedFuture(true)
                : exchange(address(forced)).thenApply(response -> response.filter(side::isSameSideAs)
                        .filter(original -> original.member() == forced)
                        .isPresent());
    }

    private void yieldTo(Side other) {
        own.update(precedence -> Optional.ofNullable(side())
                .flatMap(side -> side.fenceBy(other))
                .map(precedence::withFence)
                .orElse(precedence));
    }

    private boolean hasData() {
        HistoryClaim claim = setup.history().claim();
        return !claim.unused() && (claim.holds() || claim.history().isInherited());
    }

    // Until a forced member has applied its forced start, its state is that of the other side.
    private boolean canState() {
        return started && hasData() && setup.engine().status().index() >= setup.forcedIndex();
    }

    private @Nullable Side side() {
        if (!canState()) {
            return null;
        }
        Precedence precedence = own.get();
        Set<Long> voters = setup.engine().group().voters();
        return new Side(
                setup.identity().clusterId(),
                self,
                setup.history().claim().history().id(),
                precedence.isForced() || setup.scheduler().nanoTime() - informedAt >= 0,
                setup.engine().status().leaderId() != 0 || voters.equals(Set.of(self)),
                voters.size() == 1,
                setup.known().members().stream().map(MemberInfo::id).collect(Collectors.toUnmodifiableSet()),
                setup.store().members().removed(),
                Set.copyOf(copies),
                precedence);
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
