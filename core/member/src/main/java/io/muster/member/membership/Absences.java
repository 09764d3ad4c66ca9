package io.muster.member.membership;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.consensus.RaftStatus;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.replica.MemberLinks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Measures how long members have been unreachable. Only a leader with a quorum can tell that from its own isolation,
/// so every change of leader or loss of quorum starts the times again.
final class Absences {
    private final long self;
    private final RaftEngine engine;
    private final MemberLinks links;
    private final Duration election;
    private final Scheduler scheduler;

    private final Map<Long, Long> since = new HashMap<>();
    private long term;
    private long lastTick;
    private long newcomer;
    private long newcomerSeen;
    private volatile Measured measured = new Measured(Map.of(), 0, Duration.ZERO);

    private record Measured(Map<Long, Duration> members, long newcomer, Duration ofNewcomer) {}

    Absences(long self, RaftEngine engine, MemberLinks links, Duration election, Scheduler scheduler) {
        this.self = self;
        this.engine = engine;
        this.links = links;
        this.election = election;
        this.scheduler = scheduler;
        this.lastTick = scheduler.nanoTime();
    }

    /// By member; empty unless this member leads a quorum.
    Map<Long, Duration> ofMembers() {
        return measured.members();
    }

    /// How long the latest newcomer has not been connected to this member.
    Duration ofNewcomer(long id) {
        Measured last = measured;
        return last.newcomer() == id ? last.ofNewcomer() : Duration.ZERO;
    }

    /// Call often, on the engine's thread.
    void tick(long latestNewcomer, Supplier<List<MemberInfo>> members) {
        long now = scheduler.nanoTime();
        // The others have not been absent while this process was frozen.
        boolean paused = now - lastTick > election.toNanos();
        lastTick = now;
        RaftStatus status = engine.status();
        if (latestNewcomer != newcomer || paused || status.leaderId() == 0 || links.isUp(newcomer)) {
            newcomer = latestNewcomer;
            newcomerSeen = now;
        }
        boolean measures = status.role() == MemberRole.LEADER && status.term() == term && !paused && hasQuorum();
        term = status.term();
        Map<Long, Duration> absent = new HashMap<>();
        for (MemberInfo member : measures ? members.get() : List.<MemberInfo>of()) {
            if (isUnreachable(member.id())) {
                absent.put(member.id(), Duration.ofNanos(now - since.computeIfAbsent(member.id(), _ -> now)));
            }
        }
        since.keySet().retainAll(absent.keySet());
        measured = new Measured(Map.copyOf(absent), newcomer, Duration.ofNanos(now - newcomerSeen));
    }

    private boolean hasQuorum() {
        Set<Long> voters = engine.group().voters();
        return voters.stream()
                        .filter(id -> id == self || !engine.isSilent(id, election))
                        .count()
                > voters.size() / 2;
    }

    // A member that is up but counts as disconnected waits for its repair or its upgrade.
    private boolean isUnreachable(long id) {
        return id != self && (!links.isUp(id) || (links.isConnected(id) && engine.isSilent(id, election)));
    }
}
