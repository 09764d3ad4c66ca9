package io.muster.traffic.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a member's log says about its cluster, so that [AuditCoverage] can tell which files and periods are missing.
///
/// A member numbers the batches that it proposes from a random number on, which it logs. The others log such numbers
/// as they apply them. A number that fits no log shows a run of the member that the files lack.
public final class ClusterLines {
    // The names of details.
    static final String ID = "id";
    static final String NAME = "name";
    static final String REMOVED = "removed";
    static final String RAFT_INDEX = "raftIndex";
    static final String BATCH = "batch";

    /// The time for which a line about a peer stands.
    static final Duration PEER_PERIOD = Duration.ofMinutes(10);

    private static final long BATCHES_OF_RUN = 1L << 40;

    private record Source(Supplier<Map<Long, String>> members, LongSupplier history) {}

    private record Noted(long batch, Instant time) {}

    private final long self;
    private final Instant started;
    private final Audit log;
    private volatile @Nullable Source source;
    private volatile long firstBatch;
    private volatile long firstIndex;
    private volatile long lastIndex;

    // Only the Raft thread uses this.
    private final Map<Long, Noted> peers = new HashMap<>();

    // Only the writer uses this.
    private Map<Long, String> listed = Map.of();

    ClusterLines(long self, Instant started, Audit log) {
        this.self = self;
        this.started = started;
        this.log = log;
    }

    /// Notes the member's start.
    ///
    /// @param raftIndex the end of the member's Raft log; 0 if the start itself has written to it
    /// @param batch the number of its first batch
    public void opened(long raftIndex, long batch) {
        firstIndex = raftIndex;
        firstBatch = batch;
    }

    /// Call after [#opened]. The log's thread calls both suppliers.
    ///
    /// @param members the names of the members that have started, by their IDs
    /// @param history the ID of the history; 0 for none
    public void follow(Supplier<Map<Long, String>> members, LongSupplier history) {
        source = new Source(members, history);
    }

    /// Notes a batch of writes that a member has received. For one thread.
    public void applied(long origin, long batch, Instant logTime) {
        // A member that catches up applies what is older than any of the files.
        if (origin == self || logTime.isBefore(started)) {
            return;
        }
        Noted last = peers.get(origin);
        if (last == null || !areOfOneRun(last.batch, batch) || !logTime.isBefore(last.time.plus(PEER_PERIOD))) {
            peers.put(origin, new Noted(batch, logTime));
            log.record(about(AuditLine.PEER, origin).detail(BATCH, Long.toHexString(batch)));
        }
    }

    /// The member has stopped, with its Raft log ending at this index.
    public void closed(long raftIndex) {
        lastIndex = raftIndex;
    }

    static boolean areOfOneRun(long batch, long other) {
        return batch - other < BATCHES_OF_RUN && other - batch < BATCHES_OF_RUN;
    }

    String history() {
        Source known = source;
        long id = known == null ? 0 : known.history.getAsLong();
        return id == 0 ? "" : Long.toHexString(id);
    }

    /// A line for each member if the members have changed, or if a new file needs them `again`.
    List<AuditEvent> members(boolean again) {
        Source known = source;
        Map<Long, String> members = known == null ? Map.of() : known.members.get();
        if (!again && members.equals(listed)) {
            return List.of();
        }
        Map<Long, String> all = new TreeMap<>(listed);
        all.putAll(members);
        List<AuditEvent> lines = new ArrayList<>();
        all.forEach((id, name) -> {
            AuditEvent line = about(AuditLine.MEMBER, id).detail(NAME, name);
            if (id == self) {
                line.detail(BATCH, Long.toHexString(firstBatch)).detail(RAFT_INDEX, Long.toString(firstIndex));
            }
            lines.add(members.containsKey(id) ? line : line.detail(REMOVED, "true"));
        });
        listed = members;
        return lines;
    }

    AuditEvent stop() {
        AuditEvent stop = new AuditEvent("", AuditLine.STOP, false);
        return lastIndex == 0 ? stop : stop.detail(RAFT_INDEX, Long.toString(lastIndex));
    }

    private static AuditEvent about(String operation, long member) {
        return new AuditEvent("", operation, false).detail(ID, Long.toHexString(member));
    }
}
