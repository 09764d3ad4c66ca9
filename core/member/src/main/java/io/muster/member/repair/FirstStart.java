package io.muster.member.repair;

import io.muster.common.cluster.Feature;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.Command;
import io.muster.keyspace.Failure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.FirstStartVerdict;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operator's statement that a member without a log has never run, so it has forgotten no vote and no entry. No
/// member can verify that, but each can refute it from what it has seen.
///
/// A member with the data takes the statement, because only such a member knows the users. It passes the statement on
/// over the peer link, and the new member saves it before it responds. For the engine's thread.
public final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private static final int TIMEOUT_IN_ELECTIONS = 5;
    private static final int PROBE_IN_ELECTIONS = 2;
    // These hold whether or not the cluster has a quorum.
    private static final Set<FirstStartVerdict> FINAL =
            Set.of(FirstStartVerdict.NO_DATA, FirstStartVerdict.UNKNOWN, FirstStartVerdict.HAS_RUN);

    private record Pending(long member, long sentNanos, CompletableFuture<FirstStartVerdict> verdict) {}

    private final RepairContext member;
    private final RaftEngine engine;
    private final LongPredicate knownToHaveRun;
    private final Map<Long, Pending> pending = new HashMap<>();

    /// @param knownToHaveRun whether another member's state, or this member's files, show that a member has run
    public FirstStart(RepairContext member, LongPredicate knownToHaveRun) {
        this.member = member;
        this.engine = member.engine();
        this.knownToHaveRun = knownToHaveRun;
    }

    /// Takes the operator's statement about another member.
    public void confirm(long id, CompletableFuture<FirstStartVerdict> verdict) {
        if (engine.status().leaderId() == 0
                || objection(id).filter(FINAL::contains).isPresent()) {
            passOn(id, verdict);
            return;
        }
        // The new member's responses can keep a leader in office that commits nothing.
        var _ = member.propose().apply(new Command.Expire()).thenAccept(outcome -> {
            if (!(outcome instanceof Failure)) {
                verdict.complete(FirstStartVerdict.HAS_LEADER);
            }
        });
        member.scheduler()
                .after(
                        PROBE_IN_ELECTIONS * member.election().toNanos(),
                        () -> engine.execute(() -> {
                            if (!verdict.isDone()) {
                                passOn(id, verdict);
                            }
                        }));
    }

    private void passOn(long id, CompletableFuture<FirstStartVerdict> verdict) {
        objection(id).ifPresentOrElse(verdict::complete, () -> {
            long number = member.scheduler().random();
            pending.put(number, new Pending(id, member.scheduler().nanoTime(), verdict));
            var _ = member.links()
                    .send(
                            id,
                            Outbox.newFrame(9)
                                    .put(FrameKind.FIRST_START)
                                    .putLong(number)
                                    .flip());
        });
    }

    private Optional<FirstStartVerdict> objection(long id) {
        boolean voter = engine.latestVoters().contains(id);
        FirstStartVerdict objection = null;
        if (!engine.counts() || engine.lastIndex() == 0) {
            objection = FirstStartVerdict.NO_DATA;
        } else if (!voter && member.store().members().member(id).isEmpty()) {
            objection = FirstStartVerdict.UNKNOWN;
        } else if (id == member.self() || hasRun(id) || engine.progress().voteId() == id) {
            objection = FirstStartVerdict.HAS_RUN;
        } else if (!voter) {
            objection = FirstStartVerdict.NO_VOTER;
        } else if (!member.links().isConnected(id)) {
            objection = FirstStartVerdict.UNREACHABLE;
        } else if (!Feature.FIRST_START.isIn(member.links().versionOf(id))) {
            objection = FirstStartVerdict.TOO_OLD;
        }
        return Optional.ofNullable(objection);
    }

    // A member publishes itself once it counts. That entry may be committed without this member's knowledge.
    private boolean hasRun(long id) {
        return member.store()
                        .members()
                        .member(id)
                        .filter(known -> !known.name().isEmpty())
                        .isPresent()
                || knownToHaveRun.test(id)
                || engine.hasUnapplied(command ->
                        command instanceof Command.PublishMember(MemberInfo published) && published.id() == id);
    }

    /// Handles a statement about this member.
    public void stated(long from, long number) {
        FirstStartVerdict verdict;
        if (hasRun(member.self())) {
            verdict = FirstStartVerdict.HAS_RUN;
        } else if (engine.counts()) {
            verdict = FirstStartVerdict.COUNTS;
        } else {
            engine.confirmFirstStart();
            LOG.warn(
                    "the operator has stated through member {} that this member has never run; it now counts toward a"
                            + " quorum",
                    Long.toHexString(from));
            verdict = FirstStartVerdict.CONFIRMED;
        }
        ByteBuffer frame = Outbox.newFrame(10)
                .put(FrameKind.FIRST_START_IS)
                .putLong(number)
                .put(verdict.code());
        var _ = member.links().send(from, frame.flip());
    }

    /// Handles the new member's response.
    public void responded(long from, long number, FirstStartVerdict verdict) {
        Pending asked = pending.get(number);
        if (asked != null && asked.member() == from) {
            pending.remove(number);
            asked.verdict().complete(verdict);
        }
    }

    /// Call often.
    public void tick() {
        long oldest = member.scheduler().nanoTime()
                - TIMEOUT_IN_ELECTIONS * member.election().toNanos();
        pending.values()
                .removeIf(asked ->
                        asked.sentNanos() - oldest < 0 && asked.verdict().complete(FirstStartVerdict.NO_RESPONSE));
    }
}
