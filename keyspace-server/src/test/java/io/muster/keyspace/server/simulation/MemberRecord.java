package io.muster.keyspace.server.simulation;

import io.muster.consensus.LogProbe;
import io.muster.consensus.Promise;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a member has written, promised and voted for on one disk, over all its processes. It is compared with the
/// member's history, and with what the member says now.
final class MemberRecord {
    private final World world;
    private final long id;
    private final Origin origin;
    private final Map<Long, Long> votes = new HashMap<>();

    // The terms of the entries in its log, and how far they have been compared.
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private final TreeMap<Long, LogRecord.Entry> entries = new TreeMap<>();
    private long compared;
    private long ledTerm;

    // A leader may write its last entries after it has stepped down.
    private long lastLedTerm;
    // The last term in which it has started, known a leader or asked for pre-votes.
    private long consultedTerm;
    private long groupIndex;
    private LogRecord.Vote vote = new LogRecord.Vote(0, 0);

    // The last entry that it knew to be committed, and the last that others were told it has.
    private long committed;
    private long acknowledged;
    private @Nullable SimulatedHistory joined;
    private @Nullable SimulatedHistory repairedIn;
    private boolean granted;
    private @Nullable LogPosition formerlyAcknowledged;
    private boolean forced;
    private boolean forked;
    private boolean guessed;

    MemberRecord(World world, long id, Origin origin) {
        this.world = world;
        this.id = id;
        this.origin = origin;
        this.acknowledged = origin.index();
    }

    /// The record of a copy of the disk.
    ///
    /// @param histories gives the histories of that world for those of its own
    MemberRecord copy(World place, UnaryOperator<SimulatedHistory> histories) {
        MemberRecord copy = new MemberRecord(place, id, origin);
        copy.votes.putAll(votes);
        copy.terms.putAll(terms);
        copy.entries.putAll(entries);
        copy.vote = vote;
        copy.committed = committed;
        copy.acknowledged = acknowledged;
        copy.joined = joined == null ? null : histories.apply(joined);
        copy.guessed = guessed;
        return copy;
    }

    /// The last term that it has saved.
    long term() {
        return vote.term();
    }

    /// The history of its log. Without entries, it is the one that the member would begin or continue.
    SimulatedHistory history() {
        SimulatedHistory known = joined == null ? repairedIn : joined;
        return known == null ? world.histories().of(origin) : known;
    }

    /// The member has set its data of this history aside, and may take that of no other.
    ///
    /// @param withGrant whether a committed grant has named the member
    /// @param promised the last entry that it had acknowledged; null if it has not saved the end of its log
    void repairIn(SimulatedHistory history, boolean withGrant, @Nullable LogPosition promised) {
        repairedIn = history;
        granted = withGrant;
        formerlyAcknowledged = promised;
    }

    /// Whether the member has voted, or has had a log.
    boolean hasTakenPart() {
        return hasLog() || !votes.isEmpty() || repairedIn != null;
    }

    boolean hasGrant() {
        return granted;
    }

    /// The last entry that it has acknowledged, also with the log that an unfinished repair has set aside.
    LogPosition acknowledged() {
        var last = terms.floorEntry(acknowledged);
        LogPosition own = last == null ? LogPosition.NONE : new LogPosition(last.getValue(), last.getKey());
        return formerlyAcknowledged == null || own.reaches(formerlyAcknowledged) ? own : formerlyAcknowledged;
    }

    /// The last entry that it has written.
    LogPosition end() {
        return terms.isEmpty()
                ? LogPosition.NONE
                : new LogPosition(terms.lastEntry().getValue(), terms.lastKey());
    }

    private void reaches(long term, long index) {
        history().reaches(id, new LogPosition(term, index));
    }

    /// The history in which the member has set its earlier data aside, if any.
    @Nullable
    SimulatedHistory repairedIn() {
        return repairedIn;
    }

    /// Whether it has entries or a snapshot beyond its origin.
    boolean hasLog() {
        return !terms.isEmpty();
    }

    /// Whether it has received this entry as such, and no snapshot since.
    boolean hasEntry(long index) {
        return entries.containsKey(index);
    }

    /// Whether its log ends before a committed first batch. It then looks like that of a second bootstrap.
    boolean missedFirstBatch() {
        CommittedLog log = history().log();
        return log.firstBatch() <= log.last() && (terms.isEmpty() || terms.lastKey() < log.firstBatch());
    }

    /// The last entry that it has known to be committed.
    long committed() {
        return committed;
    }

    /// Whether it has state that only its history has.
    boolean isBound() {
        return joined != null && committed >= joined.log().firstBatch();
    }

    /// Whether it starts with `--force-new-cluster`, so that the first entry that it writes begins a new history.
    void setForced(boolean forced) {
        this.forced = forced;
        forked = false;
    }

    /// A process has begun with this log.
    void begins(LogProbe log) {
        terms.tailMap(log.lastIndex(), false).clear();
        for (long index = log.snapshotIndex() + 1; index <= log.lastIndex(); index++) {
            terms.put(index, (long) log.termOf(index));
        }
        entries.tailMap(log.lastIndex(), false).clear();
        reaches(log.termOf(log.lastIndex()), log.lastIndex());
        if (terms.isEmpty()) {
            joined = null;
        }
        // A lone member has applied the first entries of its term by now.
        compared = Math.min(log.snapshotIndex(), history().log().last());
        ledTerm = 0;
        lastLedTerm = 0;
        consultedTerm = log.term();
        if (log.lastIndex() < acknowledged) {
            throw new Violation("member " + id + " has only entries up to " + log.lastIndex()
                    + ", and had acknowledged those up to " + acknowledged);
        }
    }

    void asksForPreVotes(LogProbe log) {
        consultedTerm = log.term();
    }

    /// It has said this to another member.
    void promises(Promise promise, LogProbe log) {
        switch (promise) {
            case Promise.Appended(long lastIndex) -> acknowledged = Math.max(acknowledged, lastIndex);
            case Promise.Voted(long term)
            when formerlyAcknowledged != null -> {
                // It has kept its vote, so Raft only requires that the candidate has what it has acknowledged.
                if (history() == repairedIn && !history().hasReached(log.vote(), formerlyAcknowledged)) {
                    world.found("member " + id + " votes in term " + term + " for member " + log.vote()
                            + ", whose log ends before " + formerlyAcknowledged + ", which it has acknowledged");
                }
            }
            case Promise.Voted(long term) -> {
                // Two members without a log may vote for each other, because they do not make a majority.
                if (log.lastIndex() < historyWith(log.vote()).missing(id) && world.hasLog(log.vote())) {
                    world.found("member " + id + " votes in term " + term + ", although it has lost its disk and has"
                            + " not received everything again");
                }
            }
        }
    }

    /// It writes this to its log.
    ///
    /// @param log null while the process starts
    void writes(LogRecord written, @Nullable LogProbe log) {
        switch (written) {
            case LogRecord.Entry entry -> {
                terms.tailMap(entry.index(), true).clear();
                entries.tailMap(entry.index(), true).clear();
                if (forced && !forked && !history().log().has(entry)) {
                    fork(entry.index() - 1);
                } else if (!forced && !isAuthor(entry, log)) {
                    receives("entry " + entry.index(), other -> other.log().has(entry), log);
                }
                joined = history();
                joined.log().written(id, entry, terms.getOrDefault(entry.index() - 1, 0L));
                terms.put(entry.index(), entry.term());
                reaches(entry.term(), entry.index());
                entries.put(entry.index(), entry);
            }
            case LogRecord.Truncated cut -> {
                if (log != null && cut.fromIndex() <= log.applied()) {
                    world.found("member " + id + " takes back entry " + cut.fromIndex() + ", which it has applied");
                }
                terms.tailMap(cut.fromIndex(), true).clear();
                entries.tailMap(cut.fromIndex(), true).clear();
                acknowledged = Math.min(acknowledged, cut.fromIndex() - 1);
            }
            case LogRecord.Replaced(long index, long term) when index == origin.index() -> {
                // A start writes the last records of the log again, here those of the restore.
            }
            case LogRecord.Replaced(long index, long term) -> {
                entries.clear();
                receives(
                        "a snapshot",
                        other -> other.log().isCommitted(index, term)
                                || other.origin().index() == index,
                        log);
                terms.clear();
                terms.put(index, term);
                reaches(term, index);
                committed = Math.max(committed, index);
            }
            case LogRecord.Vote newest -> vote = newest;
            case LogRecord.Head _, LogRecord.Committed _ -> {}
        }
    }

    private boolean isAuthor(LogRecord.Entry entry, @Nullable LogProbe log) {
        return log == null
                ? vote.equals(new LogRecord.Vote(entry.term(), id))
                        && (joined != null || history().initialMembers().size() == 1)
                : log.isLeader() || entry.term() == lastLedTerm;
    }

    /// Finds the history that something comes from, and checks whether this member may take it.
    private void receives(String what, Predicate<SimulatedHistory> hasIt, @Nullable LogProbe log) {
        if (joined != null && hasIt.test(joined)) {
            return;
        }
        // The sender may still wait for its disk, in the task that has appended the entry.
        world.members().forEach(SimulatedMember::announceEntries);
        if (joined != null && hasIt.test(joined)) {
            return;
        }
        // Histories may have equal entries, such as those that begin a term.
        List<SimulatedHistory> sources =
                world.histories().all().stream().filter(hasIt).toList();
        SimulatedMember leader = log == null ? null : world.member(log.leader());
        if (sources.isEmpty()) {
            world.found("member " + id + " receives " + what + ", which nobody has written");
            return;
        }
        SimulatedHistory source =
                leader != null && sources.contains(leader.history()) ? leader.history() : sources.getLast();
        if (repairedIn != null && source != repairedIn && !hasLog()) {
            world.found(
                    "member " + id + " is being repaired in " + repairedIn + " and takes " + what + " of " + source);
        }
        boolean blank = origin.isEmpty() && terms.isEmpty();
        // A forced start shares its past with the history that it has left, so the first guess may have been wrong.
        boolean corrected = guessed && entries.values().stream().allMatch(source.log()::has);
        guessed = sources.size() > 1 && (leader == null || leader.history() != source);
        if (!corrected
                && (isBound() || !(blank || source.origin().equals(history().origin())))) {
            world.found("the histories diverge: member " + id + " has data of " + history() + " and takes " + what
                    + " of " + source);
        }
        world.tell("member " + id + " joins " + source);
        join(source);
    }

    private void fork(long lastIndex) {
        forked = true;
        guessed = false;
        SimulatedHistory parent = history();
        committed = Math.max(parent.origin().index(), Math.min(committed, lastIndex));
        join(world.histories().fork(parent, committed));
    }

    private void join(SimulatedHistory history) {
        joined = history;
        for (LogRecord.Entry entry : entries.values()) {
            if (!isLeftOver(entry, history.log())) {
                history.log().written(id, entry, terms.getOrDefault(entry.index() - 1, 0L));
            }
        }
    }

    // After a second bootstrap, an uncommitted entry may have the index and term of one in the new history. The member
    // drops it when it learns that history's ID. If it applied it instead, its state would differ.
    private boolean isLeftOver(LogRecord.Entry entry, CommittedLog log) {
        return entry.index() > committed && log.has(entry.index(), entry.term()) && !log.has(entry);
    }

    // A member without a log votes in the history of the candidate.
    private SimulatedHistory historyWith(long candidate) {
        SimulatedMember other = world.member(candidate);
        return joined != null || other == null ? history() : other.history();
    }

    /// Compares it with the other members.
    void compare(LogProbe log) {
        if (log.leader() != 0) {
            consultedTerm = log.term();
        }
        compareVote(log);
        if (log.isLeader()) {
            announceEntries(log);
        } else if (ledTerm != 0) {
            world.tell("member " + id + " steps down");
            ledTerm = 0;
        }
        if (log.isLeader() && ledTerm != log.term()) {
            ledTerm = log.term();
            lastLedTerm = ledTerm;
            history().leads(id, ledTerm, log);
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
            if (term != null && index > history().origin().index()) {
                history().applied(id, log, index, term);
            }
        }
        compared = Math.max(compared, log.applied());
        committed = Math.max(committed, compared);
        if (isBound()) {
            history().binds(id);
        }
    }

    /// Whether it leads, or has stepped down with its own entries at the end of its log.
    boolean hasLed(LogProbe log) {
        return log.isLeader() || (lastLedTerm != 0 && log.termOf(log.lastIndex()) == lastLedTerm);
    }

    /// Notes the entries of a leader, which sends them before it writes them.
    void announceEntries(LogProbe log) {
        joined = history();
        for (long index = log.lastIndex();
                index > log.applied() && !joined.log().has(index, log.termOf(index));
                index--) {
            joined.log().exists(log.entry(index), log.termOf(index - 1));
        }
    }

    private void compareVote(LogProbe log) {
        long term = log.term();
        long candidate = log.vote();
        if (candidate == 0 || Long.valueOf(candidate).equals(votes.get(term))) {
            return;
        }
        if (candidate == id && !log.voters().contains(id)) {
            throw new Violation("member " + id + " wants to lead term " + term + " and is no voter");
        }
        // A leader that hands over asks for one election without a pre-vote, possibly in its first message.
        if (candidate == id && term > consultedTerm + 2 && log.voters().size() > 1) {
            throw new Violation("member " + id + " repeats its election up to term " + term + " without a pre-vote");
        }
        world.tell("member " + id + " votes for member " + candidate + " in term " + term);
        Long onThisDisk = votes.put(term, candidate);
        Long before = onThisDisk == null ? historyWith(candidate).voted(id, term, candidate) : onThisDisk;
        if (before != null && before != candidate && (onThisDisk != null || world.hasLog(candidate))) {
            throw new Violation("member " + id + " voted for member " + before + " and for member " + candidate
                    + " in term " + term);
        }
    }
}
