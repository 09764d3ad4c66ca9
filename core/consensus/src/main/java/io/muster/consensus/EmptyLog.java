package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The rule that a member without a log counts for no majority of members that have one. A restored snapshot
/// without entries after it is no log either.
///
/// Such a member may be new, or may have lost its disk, along with votes and with entries that were
/// acknowledged because it had them. It cannot tell which. If it voted for a candidate that lacks such an
/// entry, or acknowledged entries of a leader that was replaced in the meantime, the entry would be lost,
/// although a third member still has it.
///
/// So it takes part only in the election of a first leader, among members that have no log either. If it
/// learns that other members have a log, other than by the leader that it has elected, it takes no part in
/// elections, acknowledges only what is committed without it, and confirms no leader for reads. This ends
/// when a write of its own is committed: a majority of the others has then followed its leader since it came
/// back, and none of them can elect a candidate that counts on a vote it has forgotten.
///
/// A group of two has no majority without it. There the only other voter knows all that was acknowledged, so
/// its log is enough. That does not hold once the group has a third member, even a learner: it may have become
/// a voter and led a later term without this leader's knowledge.
///
/// This state is saved before anything else that the other members send. Otherwise, after a restart with part
/// of the log or with a recorded term, the member would seem to have forgotten nothing.
///
/// A member that knows where its former log ended has forgotten nothing that Raft needs. That is one under
/// repair whose WAL was intact, which also keeps its term and vote, or one that has never had a log. It
/// acknowledges what it stores, and votes as if it still had the former log: only for candidates that are at
/// least as current. It stands for election once its own log is. Raft uses a voter's log for nothing but
/// this comparison, so every leader still has each entry that was committed with this member's
/// acknowledgement. Decision 10 has the whole argument.
///
/// For the engine's thread, except [#counts] and [#completesQuorum].
final class EmptyLog {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyLog.class);

    private final EngineNode node;
    private final Consumer<Boolean> remember;
    private final boolean restarted;
    private final long start;
    private final UncountedResponses uncounted;

    // By term, including those of earlier processes.
    private final Map<Integer, RaftEndpoint> votes = new HashMap<>();
    private volatile boolean mayHaveForgotten;
    private volatile boolean othersHaveOne;
    private volatile @Nullable LogPosition formerEnd;
    private boolean logged;

    /// @param remember saves whether this member lacks a log that other members have
    EmptyLog(EngineNode node, Storage.Recovered recovered, Consumer<Boolean> remember) {
        this.node = node;
        this.remember = remember;
        this.uncounted = new UncountedResponses(node);
        this.restarted = recovered.lacking();
        this.othersHaveOne = restarted;
        this.formerEnd = recovered.formerEnd().orElse(null);
        long snapshot = recovered.snapshot().map(found -> found.meta().index()).orElse(0L);
        this.start = snapshot == SnapshotMeta.RESTORED_INDEX ? snapshot : 0;
        this.mayHaveForgotten = restarted || (recovered.entries().isEmpty() && snapshot == start);
        recall(recovered.votes());
    }

    private void recall(List<LogRecord.Vote> saved) {
        for (LogRecord.Vote vote : saved) {
            if (vote.votedFor() != 0) {
                votes.put(Math.toIntExact(vote.term()), new MemberEndpoint(vote.votedFor()));
            }
        }
    }

    /// Whether this member counts for majorities without any restriction.
    boolean counts() {
        return !(mayHaveForgotten && othersHaveOne);
    }

    /// Whether this member may vote and acknowledge entries.
    boolean completesQuorum() {
        return formerEnd != null || counts();
    }

    boolean mayStand() {
        return counts() || reachesFormerEnd(EngineLog.end(node));
    }

    private boolean reachesFormerEnd(LogPosition end) {
        LogPosition former = formerEnd;
        return former != null && end.reaches(former);
    }

    private boolean mayHear(RaftMessage election) {
        return switch (election) {
            case PreVoteRequest request ->
                reachesFormerEnd(new LogPosition(request.getLastLogTerm(), request.getLastLogIndex()));
            case VoteRequest request ->
                reachesFormerEnd(new LogPosition(request.getLastLogTerm(), request.getLastLogIndex()));
            default -> mayStand();
        };
    }

    /// Passes a message to `engine`, unless this member must ignore it for the time being.
    void hear(RaftMessage message, Consumer<RaftMessage> engine) {
        noteVote();
        if (mayHaveForgotten && !othersHaveOne && tellsOfALog(message)) {
            RaftEndpoint elected = votes.get(lastTerm(message));
            if (node.lastIndex() > start
                    || message.getSender().equals(elected)
                    || node.self().equals(elected)) {
                // This member has begun the log, or took part in the election of the leader that did. If it led
                // itself, a power failure may have taken entries that it had already sent.
                mayHaveForgotten = false;
            } else if (elected != null && isOfAnElection(message)) {
                // The log may be that of the leader that this member has elected. Only that leader can tell.
                return;
            } else {
                othersHaveOne = true;
                remember.accept(true);
            }
        }
        if (!counts() && isOfAnElection(message) && !mayHear(message)) {
            tell();
            return;
        }
        engine.accept(message);
        noteVote();
        // Not earlier, because the engine responds before it looks at the group changes among the new entries.
        if (!counts() && isOnlyOther(message) && (formerEnd == null || mayStand())) {
            takePart();
        }
    }

    private void noteVote() {
        RaftEndpoint vote = node.vote();
        if (mayHaveForgotten && vote != null) {
            votes.put(node.term(), vote);
        }
    }

    /// The response that may be sent instead of the engine's.
    RaftMessage limited(RaftMessage response) {
        return completesQuorum() ? response : uncounted.instead(response);
    }

    /// Call when the other members are known to have a log that this member's is not part of.
    void distrust() {
        mayHaveForgotten = true;
        othersHaveOne = true;
        // Only a first start holds for every history.
        if (!LogPosition.NONE.equals(formerEnd)) {
            formerEnd = null;
            remember.accept(true);
        }
    }

    /// Call once it is saved that this member has never had another log.
    void confirmFirstStart() {
        formerEnd = LogPosition.NONE;
    }

    /// Call when a write that this member has proposed since its start is applied.
    void ownWriteCommitted() {
        if (!counts()) {
            takePart();
        }
    }

    /// Call when such a write had no outcome in time.
    void ownWriteFailed() {
        if (!counts()) {
            tell();
        }
    }

    private void takePart() {
        remember.accept(false);
        mayHaveForgotten = false;
        logged |= formerEnd != null;
        formerEnd = null;
        if (logged) {
            LOG.info("this member has received the log and takes part in elections");
        }
    }

    private void tell() {
        if (!logged && formerEnd == null) {
            logged = true;
            LOG.warn(
                    "{}. It counts for no majority until the others have committed a write without it. If they need it for a quorum and it has never run, state that at one of them: etcdctl --endpoints CLIENT-URL confirm-new {}",
                    restarted
                            ? "this member was stopped before it had received all of the log"
                            : "this member has no log, but other members have one: it is new, or has lost its data",
                    Long.toHexString(MemberEndpoint.idOf(node.self())));
        }
    }

    private boolean tellsOfALog(RaftMessage message) {
        return switch (message) {
            case PreVoteRequest request -> request.getLastLogIndex() > start;
            case VoteRequest request -> request.getLastLogIndex() > start;
            case AppendEntriesRequest request ->
                request.getPreviousLogIndex() > start
                        || !request.getLogEntries().isEmpty();
            case InstallSnapshotRequest _ -> true;
            default -> false;
        };
    }

    // The last term of which the sender has entries.
    private static int lastTerm(RaftMessage message) {
        return switch (message) {
            case PreVoteRequest request -> request.getLastLogTerm();
            case VoteRequest request -> request.getLastLogTerm();
            default -> message.getTerm();
        };
    }

    private static boolean isOfAnElection(RaftMessage message) {
        return message instanceof PreVoteRequest
                || message instanceof PreVoteResponse
                || message instanceof VoteRequest
                || message instanceof VoteResponse;
    }

    // Whether the sender leads a group of two and this member has all of its log. A leader begins its term
    // with an entry after all earlier committed ones. Its commit index covers the later ones.
    private boolean isOnlyOther(RaftMessage message) {
        return message instanceof AppendEntriesRequest request
                && request.getTerm() == node.term()
                && node.lastTerm() == node.term()
                && request.getCommitIndex() <= node.lastApplied()
                && node.isOneOfTwo()
                && !node.hasThirdMember();
    }
}
