package io.muster.member.repair;

import io.muster.host.loop.Scheduler;
import io.muster.storage.IntactLog;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a member that waits for its repair knows of sound voters that have no leader, and so may need its
/// vote. For the thread of the wait.
final class LeaderlessPeers {
    private static final int OFFER_BYTES = 1 << 20;
    // In election timeouts. By then, the others have elected a leader if they can do so without this member.
    private static final int LEADERLESS_MIN = 2;
    private static final int OFFER_TIMEOUT = 4;

    private static final class Peer {
        long sinceNanos;
        long heardNanos;
        long offeredNanos;
        long offeredThrough;
    }

    private final long electionNanos;
    private final Scheduler scheduler;
    private final Map<Long, Peer> peers = new HashMap<>();

    LeaderlessPeers(Duration election, Scheduler scheduler) {
        this.electionNanos = election.toNanos();
        this.scheduler = scheduler;
    }

    /// Notes a response. Returns whether its sender has been without a leader for longer than an election
    /// takes.
    boolean staysLeaderless(long id) {
        long now = scheduler.nanoTime();
        Peer peer = peers.get(id);
        if (peer == null || now - peer.heardNanos > OFFER_TIMEOUT * electionNanos) {
            peer = new Peer();
            peer.sinceNanos = now;
            peers.put(id, peer);
        }
        peer.heardNanos = now;
        return now - peer.sinceNanos >= LEADERLESS_MIN * electionNanos;
    }

    /// The next entries for a peer with a shorter log; empty while others are on their way, or if the WAL
    /// lacks them.
    Optional<LogOffer> nextOffer(long id, LogOffer response, IntactLog log) throws IOException {
        long now = scheduler.nanoTime();
        Peer peer = peers.get(id);
        if (peer == null
                || (response.previous().index() < peer.offeredThrough
                        && now - peer.offeredNanos < OFFER_TIMEOUT * electionNanos)) {
            return Optional.empty();
        }
        boolean isPrefix = log.at(response.end().index()).equals(Optional.of(response.end()));
        LogPosition previous = isPrefix ? response.end() : response.previous();
        List<LogRecord.Entry> entries = log.after(previous, OFFER_BYTES);
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        peer.offeredNanos = now;
        peer.offeredThrough = entries.getLast().index();
        return Optional.of(new LogOffer(false, response.history(), log.end(), previous, entries));
    }
}
