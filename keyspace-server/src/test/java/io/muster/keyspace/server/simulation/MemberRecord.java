package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.log.LogRecord;
import io.muster.keyspace.server.raft.engine.LogProbe;
import io.muster.keyspace.server.raft.engine.Promise;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// What a member has written, promised and voted for, over all its processes. It is compared with the other
/// members, and with what the member says now.
final class MemberRecord {
    private final World world;
    private final long id;
    private final Map<Long, Long> votes = new HashMap<>();

    // The terms of the entries in its log, and how far they have been compared.
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private long compared;
    private long ledTerm;
    private long groupIndex;

    // What others were told that it has, and what it must have again before it votes.
    private long acknowledged;
    private long missing;

    MemberRecord(World world, long id) {
        this.world = world;
        this.id = id;
    }

    /// A process has begun with this log.
    void begins(LogProbe log) {
        terms.tailMap(log.lastIndex(), false).clear();
        for (long index = log.snapshotIndex() + 1; index <= log.lastIndex(); index++) {
            terms.put(index, (long) log.termOf(index));
        }
        // A lone member has applied the first entries of its term by now.
        compared = Math.min(log.snapshotIndex(), world.committed().last());
        ledTerm = 0;
        if (log.lastIndex() < acknowledged) {
            throw new Violation("member " + id + " has only entries up to " + log.lastIndex()
                    + ", and had acknowledged those up to " + acknowledged);
        }
    }

    /// Its disk was replaced by an empty one.
    void losesDisk() {
        terms.clear();
        acknowledged = 0;
        missing = world.committed().last();
    }

    /// Whether it has entries or a snapshot on its disk.
    boolean hasLog() {
        return !terms.isEmpty();
    }

    /// It has said this to another member.
    void promises(Promise promise, LogProbe log) {
        switch (promise) {
            case Promise.Appended(long lastIndex) -> acknowledged = Math.max(acknowledged, lastIndex);
            case Promise.Voted(long term) -> {
                // Two members without a log may vote for each other, because they do not make a majority.
                if (log.lastIndex() < missing && world.hasLog(log.vote())) {
                    world.found("member " + id + " votes in term " + term + ", although it has lost its disk and has"
                            + " not received everything again");
                }
            }
        }
    }

    /// It writes this to its log.
    ///
    /// @param applied the last entry that it has applied
    void writes(LogRecord written, long applied) {
        switch (written) {
            case LogRecord.Entry entry -> {
                terms.tailMap(entry.index(), true).clear();
                world.committed().written(id, entry, terms.getOrDefault(entry.index() - 1, 0L));
                terms.put(entry.index(), entry.term());
            }
            case LogRecord.Truncated cut -> {
                if (cut.fromIndex() <= applied) {
                    world.found("member " + id + " takes back entry " + cut.fromIndex() + ", which it has applied");
                }
                terms.tailMap(cut.fromIndex(), true).clear();
                acknowledged = Math.min(acknowledged, cut.fromIndex() - 1);
            }
            case LogRecord.Replaced replaced -> {
                terms.clear();
                terms.put(replaced.index(), replaced.term());
            }
            case LogRecord.Head _, LogRecord.Vote _, LogRecord.Committed _ -> {}
        }
    }

    /// Compares it with the other members.
    void compare(LogProbe log) {
        compareVote(log);
        if (log.isLeader() && ledTerm != log.term()) {
            ledTerm = log.term();
            world.leads(id, ledTerm, log);
        }
        if (log.groupIndex() != groupIndex) {
            groupIndex = log.groupIndex();
            world.tell("member " + id + " counts on the voters " + log.voters() + " by entry " + groupIndex);
        }
        if (log.hasForeignGroup()) {
            throw new Violation("member " + id + " counts on the voters " + log.voters()
                    + " by a change of the group that was taken back");
        }
        for (long index = compared + 1; index <= log.applied(); index++) {
            Long term = terms.get(index);
            if (term != null) {
                world.applied(id, log, index, term);
            }
        }
        compared = Math.max(compared, log.applied());
    }

    private void compareVote(LogProbe log) {
        long term = log.term();
        long vote = log.vote();
        if (vote == 0) {
            return;
        }
        Long before = votes.putIfAbsent(term, vote);
        if (before == null) {
            if (vote == id && !log.voters().contains(vote)) {
                throw new Violation("member " + vote + " wants to lead term " + term + " and is no voter");
            }
            world.tell("member " + id + " votes for member " + vote + " in term " + term);
        } else if (before != vote && world.hasLog(vote)) {
            throw new Violation(
                    "member " + id + " voted for member " + before + " and for member " + vote + " in term " + term);
        }
    }
}
