package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static io.muster.consensus.BenchNode.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.impl.log.RaftLog;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.muster.consensus.ScriptedLeader.State;
import io.muster.member.TestCluster;
import io.muster.storage.SnapshotMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member takes a snapshot every 100 entries, and its leader another number of them: what it has of the log begins
/// with the leader's snapshot at 95 when its own is due.
class LogTrimmerTest {
    private static final ScriptedLeader LEADER = new ScriptedLeader(SECOND, 1);

    @TempDir
    private Path root;

    /// Why the engine must not trim its log itself. If this fails, the engine has learned it.
    @Test
    void theEngineAloneTakesEntriesForThereThatAreNot() {
        List<LogEntry> entries = LongStream.rangeClosed(51, 60)
                .mapToObj(index -> BenchNode.entry(index, 1))
                .toList();
        RaftLog log = RaftLog.restore(200, snapshot(50), entries);
        var _ = log.setSnapshot(snapshot(52), 52 - 10);
        assertTrue(log.containsLogEntry(45));
        assertThrows(NullPointerException.class, () -> log.getLogEntry(45));
    }

    /// The laggard has nothing, and rejects every request.
    @Test
    void itServesALaggardOnceItLeads() throws Exception {
        try (ScriptedMember member = ScriptedMember.start(root, ScriptedMember.quiet(100))) {
            LEADER.install(State.of(95, "1", 1), member);
            member.receive(LEADER.append(95, 1, 100, entries(96, 100)));
            var _ = member.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == 100);
            TestCluster.eventually("its own snapshot", () -> snapshots(member).equals(List.of(95L, 100L)));
            lead(member);
            while (member.awaitSent(RaftMessage.class, LogTrimmerTest::isForAFollower)
                    instanceof AppendEntriesRequest request) {
                member.receive(refusalOf(request));
            }
            assertEquals(List.of(), member.halts());
        }
    }

    private static SnapshotEntry snapshot(long index) {
        return SnapshotMarks.of(new SnapshotMeta(index, 1, new SnapshotMeta.Group(0, List.of(1L), List.of(1L))));
    }

    private static boolean isForAFollower(RaftMessage sent) {
        return sent instanceof AppendEntriesRequest || sent instanceof InstallSnapshotRequest;
    }

    /// Its leader hands over to it.
    private static void lead(ScriptedMember member) throws Exception {
        member.receive(MODELS.createTriggerLeaderElectionRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setLastLogTerm(1)
                .setLastLogIndex(100)
                .build());
        int term = member.awaitSent(VoteRequest.class, _ -> true).getTerm();
        member.receive(MODELS.createVoteResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(THIRD)
                .setTerm(term)
                .setGranted(true)
                .build());
    }

    private static RaftMessage refusalOf(AppendEntriesRequest request) {
        return MODELS.createAppendEntriesFailureResponseBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(request.getTerm())
                .setExpectedNextIndex(request.getPreviousLogIndex() + 1)
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
                .build();
    }

    private static LogEntry[] entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, 1))
                .toArray(LogEntry[]::new);
    }

    private static List<Long> snapshots(ScriptedMember member) {
        try {
            return member.snapshots();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
