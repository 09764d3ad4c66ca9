package io.muster.keyspace.server.raft;

import io.muster.keyspace.server.peer.PeerLinks;
import io.muster.keyspace.server.raft.engine.FrameKind;
import io.muster.keyspace.server.raft.engine.Outbox;
import io.muster.keyspace.wire.SnapshotCodec;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The comparison of the members' keyspaces. All members take snapshots at the same entries and send each
/// other the checksums. When most other members agree on a checksum that differs from a member's own, that
/// member is corrupt: its memory, its disk or this program has a fault. It must stop. May be used from any
/// thread.
final class CorruptionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

    // A member that lags behind compares its snapshots with checksums that the other members sent long ago.
    private static final int ENTRIES_KEPT = 64;

    private final long self;
    private final Supplier<Set<Long>> members;
    private final Outbox outbox;
    private final Consumer<String> stop;

    // By entry, then by member.
    private final TreeMap<Long, Map<Long, Integer>> sums = new TreeMap<>();

    /// @param members all members, including this one
    /// @param stop called with the reason why this member must stop
    CorruptionCheck(long self, Supplier<Set<Long>> members, Outbox outbox, Consumer<String> stop) {
        this.self = self;
        this.members = members;
        this.outbox = outbox;
        this.stop = stop;
    }

    /// Records the checksum of a snapshot that this member has taken.
    ///
    /// @param sum of the state after the entry `raftIndex`
    void taken(long raftIndex, int sum) {
        for (long member : members.get()) {
            if (member != self && outbox.isUnderstood(member)) {
                ByteBuffer frame = PeerLinks.newFrame(14)
                        .put(FrameKind.CHECKSUM)
                        .putLong(raftIndex)
                        .put((byte) SnapshotCodec.VERSION)
                        .putInt(sum);
                outbox.send(member, frame.flip());
            }
        }
        compare(self, raftIndex, sum);
    }

    /// Reads a checksum from another member. The frame's kind has been read already.
    void received(long from, ByteBuffer frame) {
        long raftIndex = frame.getLong();
        if (frame.get() == SnapshotCodec.VERSION) {
            compare(from, raftIndex, frame.getInt());
        }
    }

    private synchronized void compare(long member, long raftIndex, int sum) {
        Set<Long> all = members.get();
        if (!all.contains(member)) {
            return;
        }
        Map<Long, Integer> said = sums.computeIfAbsent(raftIndex, _ -> new HashMap<>());
        said.put(member, sum);
        if (sums.size() > ENTRIES_KEPT) {
            sums.pollFirstEntry();
        }
        Integer own = said.get(self);
        if (own == null || said.values().stream().allMatch(own::equals)) {
            return;
        }
        List<String> others = said.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(own))
                .map(entry -> Long.toHexString(entry.getKey()))
                .toList();
        LOG.error("the keyspace differs from that of other members asOfEntry={} members={}", raftIndex, others);
        int most = all.size() / 2 + 1;
        boolean contradicted = said.values().stream()
                .anyMatch(other -> !other.equals(own)
                        && said.values().stream().filter(other::equals).count() >= most);
        if (contradicted) {
            stop.accept("its keyspace as of entry " + raftIndex + " differs from that of most members");
        }
    }
}
