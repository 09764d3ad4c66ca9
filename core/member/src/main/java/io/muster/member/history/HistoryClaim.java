package io.muster.member.history;

import io.muster.consensus.Trust;
import io.muster.storage.History;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// What a member states about its history, and the rules that compare two such statements.
///
/// @param ready whether the member has loaded its state
/// @param unused whether its log has nothing after its start
/// @param holds whether its log has the entry that gave the history its ID; until then it only expects that history
/// @param applied whether it has applied a batch without knowing the ID
/// @param published whether its own state lists it as started
/// @param started the members that its state lists as started
record HistoryClaim(
        long member,
        History history,
        boolean ready,
        boolean unused,
        boolean holds,
        boolean applied,
        boolean published,
        List<Long> started) {
    private static final int FIXED_SIZE = 4 * Long.BYTES + 6 + Integer.BYTES;

    /// Whether the two logs may be compared by terms and indexes. Symmetric.
    boolean sharesHistoryWith(HistoryClaim other) {
        if (history.hasId() != other.history.hasId()) {
            return vouchesFor(other) || other.vouchesFor(this);
        }
        return history.hasId() ? history.id() == other.history.id() : history.origin() == other.history.origin();
    }

    /// The Raft messages that this member accepts from the other. One that only expects a history lacks a committed
    /// entry of it, so it can never be its leader.
    Trust trustIn(HistoryClaim other) {
        if (!sharesHistoryWith(other)) {
            return Trust.NONE;
        }
        return other.history.hasId() && !other.holds ? Trust.RESPONSES : Trust.ALL;
    }

    /// Whether this member accepts the other as its leader, or will once it has learned the ID from it.
    boolean mayFollow(HistoryClaim leader) {
        return trustIn(leader) == Trust.ALL || (leader.holds && beginsWith(leader));
    }

    /// Whether this member may take over the other's history without losing anything that it has applied.
    boolean mayJoin(HistoryClaim other) {
        if (other.history.hasId()) {
            boolean sameOrigin = history.origin() == other.history.origin() && other.history.index() > 0;
            return other.holds
                    && history.id() != other.history.id()
                    && (isBlank() || (sameOrigin && (unused || !history.hasId())) || other.vouchesFor(this));
        }
        // The other member may have bootstrapped together with an earlier build, which names no history.
        return other.history.isInherited()
                && other.ready
                && !history.hasId()
                && !history.isInherited()
                && (isBlank() || (!other.published && !other.applied && history.start() == other.history.start()));
    }

    /// Whether the other member has data of a history that neither of the two will join.
    boolean conflictsWith(HistoryClaim other) {
        boolean hasData = other.history.hasId() ? other.holds : !other.isBlank();
        return other.ready
                && hasData
                && !(sharesHistoryWith(other) || beginsWith(other) || mayJoin(other) || other.mayJoin(this));
    }

    /// Whether both have the same known origin, and at least one has yet to learn the ID.
    boolean beginsWith(HistoryClaim other) {
        return history.origin() == other.history.origin()
                && history.origin() != History.UNKNOWN
                && !(history.hasId() && other.history.hasId());
    }

    boolean isBlank() {
        return unused && history.start() == 0;
    }

    // A member without an ID may have run an earlier build in this history. Then it has published itself here, or is
    // still catching up. In that case, it can find the first batch in its own log, if that batch named the history.
    private boolean vouchesFor(HistoryClaim other) {
        boolean catchesUp = !other.published && (history.index() == 0 || !other.applied);
        return holds
                && ready
                && !history.settled()
                && other.history.isInherited()
                && (catchesUp || started.contains(other.member));
    }

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_SIZE + started.size() * Long.BYTES)
                .putLong(history.origin())
                .putLong(history.start())
                .putLong(history.id())
                .putLong(history.index());
        for (boolean flag : new boolean[] {history.settled(), ready, unused, holds, applied, published}) {
            bytes.put((byte) (flag ? 1 : 0));
        }
        bytes.putInt(started.size());
        started.forEach(bytes::putLong);
        return bytes.flip();
    }

    /// Reads the bytes of [#encode], and ignores what a later build may append.
    ///
    /// @throws IllegalArgumentException when they are malformed
    static HistoryClaim decode(long member, ByteBuffer bytes) {
        int count = bytes.remaining() < FIXED_SIZE ? -1 : bytes.getInt(bytes.position() + FIXED_SIZE - Integer.BYTES);
        if (count < 0 || count > (bytes.remaining() - FIXED_SIZE) / Long.BYTES) {
            throw new IllegalArgumentException("truncated greeting");
        }
        List<Long> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(bytes.getLong(bytes.position() + FIXED_SIZE + i * Long.BYTES));
        }
        return new HistoryClaim(
                member,
                new History(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.get() != 0),
                bytes.get() != 0,
                bytes.get() != 0,
                bytes.get() != 0,
                bytes.get() != 0,
                bytes.get() != 0,
                List.copyOf(started));
    }
}
