package io.muster.member.health;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Group;
import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The comparison of one store with the other members' copies, outside the Raft log.
///
/// A member announces its latest digest after a pause, and when another member connects. Each member that hears of an
/// entry announces its own digest for that entry, as soon as it has applied it. A member stops when a quorum of voters
/// agrees on another digest. Learners do not count, because their data is a copy of one leader's.
///
/// Each store has its own [DigestLog], format number and instance of this class. May be used from any thread.
public final class DivergenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    /// The time that a contradicted member leaves for its digest to reach the others, which report it once it is gone.
    public static final Duration STOP_DELAY = Duration.ofSeconds(1);

    // A member that lags compares when it reaches an entry that the others announced long ago.
    private static final int ROUNDS_KEPT = 128;

    private final long self;
    private final byte format;
    private final DigestLog digests;
    private final long pauseNanos;
    private final Supplier<Group> group;
    private final Outbox outbox;
    private final LongSupplier nanoTime;
    private final Consumer<String> stop;

    // Digests by entry, then by member.
    private final NavigableMap<Long, Map<Long, Long>> rounds = new TreeMap<>();
    // The entries for which a digest has arrived since the last comparison.
    private final NavigableSet<Long> pending = new TreeSet<>();
    private final Map<Long, Result> results = new HashMap<>();
    private final Set<Long> connected = new HashSet<>();
    private final CompletableFuture<Void> confirmed = new CompletableFuture<>();
    private long confirmedIndex;
    private long announcedNanos;
    private boolean announcementDue = true;
    private @Nullable Contradiction contradiction;

    /// The latest comparison with a member.
    ///
    /// @param differsSince the first entry after which all comparisons have failed; 0 when this one passed
    private record Result(long index, long differsSince) {}

    private record Contradiction(long index, long nanos) {}

    /// @param format identifies the store and the algorithm; frames of other formats are ignored
    /// @param stop called with the reason why this member must stop
    public DivergenceCheck(
            long self,
            byte format,
            DigestLog digests,
            Duration pause,
            Supplier<Group> group,
            Outbox outbox,
            LongSupplier nanoTime,
            Consumer<String> stop) {
        this.self = self;
        this.format = format;
        this.digests = digests;
        this.pauseNanos = pause.toNanos();
        this.group = group;
        this.outbox = outbox;
        this.nanoTime = nanoTime;
        this.stop = stop;
    }

    /// Reads a digest from another member. The frame's kind has been read already.
    public synchronized void received(long from, ByteBuffer frame) {
        long index = frame.getLong();
        if (frame.get() == format && from != self) {
            long digest = frame.getLong();
            round(index).put(from, digest);
        }
    }

    /// Call often.
    public void tick() {
        long contradicted = exchange(group.get());
        if (contradicted != 0) {
            stop.accept("its keyspace as of entry " + contradicted + " differs from that of a quorum");
        }
    }

    /// The members whose last digest differed from this member's, even if they have stopped since.
    public synchronized Set<Long> differing() {
        Set<Long> members = new TreeSet<>();
        results.forEach((member, result) -> {
            if (result.differsSince != 0) {
                members.add(member);
            }
        });
        return members;
    }

    /// Whether another member differs, and no quorum has confirmed this member's data since.
    public synchronized boolean isInDoubt() {
        return results.values().stream().anyMatch(result -> result.differsSince > confirmedIndex);
    }

    /// The last entry at which a quorum had this member's digest.
    public synchronized long confirmedIndex() {
        return confirmedIndex;
    }

    /// Like [#confirmedIndex], up to an applied entry. Later entries count if the store has recorded none.
    public synchronized long confirmedUpTo(long index) {
        return confirmedIndex >= digests.lastIndex() ? index : Math.min(index, confirmedIndex);
    }

    /// Completes when a quorum first has this member's digest.
    public CompletableFuture<Void> confirmed() {
        return confirmed;
    }

    // Returns the entry at which a quorum contradicted this member, once it is time to stop; otherwise 0.
    private synchronized long exchange(Group now) {
        results.keySet().retainAll(now.members());
        connected.retainAll(now.members());
        for (long member : now.members()) {
            if (member == self || outbox.versionOf(member) == 0) {
                connected.remove(member);
            } else if (connected.add(member)) {
                announcementDue = true;
            }
        }
        long last = digests.lastIndex();
        if (last > 0 && (announcementDue || nanoTime.getAsLong() - announcedNanos >= pauseNanos)) {
            announcementDue = false;
            round(last).remove(self);
        }
        Set<Long> reached = pending.headSet(last, true);
        reached.forEach(index -> settle(index, now));
        reached.clear();
        return contradiction != null && nanoTime.getAsLong() - contradiction.nanos >= STOP_DELAY.toNanos()
                ? contradiction.index
                : 0;
    }

    private Map<Long, Long> round(long index) {
        if (rounds.size() == ROUNDS_KEPT && !rounds.containsKey(index)) {
            pending.remove(rounds.pollFirstEntry().getKey());
        }
        pending.add(index);
        return rounds.computeIfAbsent(index, _ -> new HashMap<>());
    }

    private void settle(long index, Group now) {
        Map<Long, Long> round = rounds.getOrDefault(index, Map.of());
        if (!round.containsKey(self)) {
            digests.at(index).ifPresent(digest -> {
                round.put(self, digest);
                announce(index, digest);
            });
        }
        Long own = round.get(self);
        if (own != null) {
            compare(index, own, round, now);
        }
    }

    private void announce(long index, long digest) {
        announcedNanos = nanoTime.getAsLong();
        for (long member : connected) {
            ByteBuffer frame = Outbox.newFrame(18)
                    .put(FrameKind.CHECKSUM)
                    .putLong(index)
                    .put(format)
                    .putLong(digest);
            outbox.send(member, frame.flip());
        }
    }

    private void compare(long index, long own, Map<Long, Long> round, Group now) {
        Map<Long, Integer> votes = new HashMap<>();
        round.forEach((member, digest) -> {
            if (member != self && now.members().contains(member)) {
                note(member, index, digest == own);
            }
            if (now.voters().contains(member)) {
                votes.merge(digest, 1, Integer::sum);
            }
        });
        votes.values().removeIf(count -> count <= now.voters().size() / 2);
        if (votes.containsKey(own)) {
            confirmedIndex = Math.max(confirmedIndex, index);
            confirmed.complete(null);
            return;
        }
        if (index == confirmedIndex) {
            // On an idle cluster, a member may restart with other data at the entry that it had confirmed.
            confirmedIndex--;
        }
        if (!votes.isEmpty() && contradiction == null) {
            contradiction = new Contradiction(index, nanoTime.getAsLong());
        }
    }

    private void note(long member, long index, boolean equal) {
        Result before = results.getOrDefault(member, new Result(0, 0));
        if (index < before.index) {
            return;
        }
        long since = before.differsSince;
        if (equal && since != 0) {
            LOG.info("the keyspace matches that of member {} again asOfEntry={}", Long.toHexString(member), index);
        } else if (!equal && since == 0) {
            LOG.error(
                    "the keyspace differs from that of member {} asOfEntry={}; {}",
                    Long.toHexString(member),
                    index,
                    Divergence.REMEDY);
        }
        results.put(member, new Result(index, equal ? 0 : since == 0 ? index : since));
    }
}
