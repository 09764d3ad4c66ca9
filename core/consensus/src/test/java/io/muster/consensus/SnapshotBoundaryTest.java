package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A member that led in term 1 comes back with a snapshot of ten entries, and three more that nobody agreed on; member
/// 2 leads in term 2.
class SnapshotBoundaryTest {
    private final BenchNode bench = BenchNode.restored(1, 10, 1, List.of(entry(11, 1), entry(12, 1), entry(13, 1)));

    @Test
    void entriesThatContradictTheLeadersAreTakenBack() {
        bench.receive(request(List.of(entry(11, 2))));
        assertEquals(11, acknowledged());
        assertEquals(11, bench.node.state().log().lastLogOrSnapshotIndex());
        assertEquals(2, bench.node.state().log().lastLogOrSnapshotTerm());
    }

    @Test
    void entriesThatAreThereAlreadyStay() {
        bench.receive(request(List.of(entry(11, 1), entry(12, 1))));
        assertEquals(12, acknowledged());
        assertEquals(13, bench.node.state().log().lastLogOrSnapshotIndex());
    }

    @Test
    void onlyWhatContradictsIsTakenBack() {
        bench.receive(request(List.of(entry(11, 1), entry(12, 2), entry(13, 2), entry(14, 2))));
        assertEquals(14, acknowledged());
        assertEquals(1, bench.node.state().log().getLogEntry(11).getTerm());
        assertEquals(2, bench.node.state().log().getLogEntry(12).getTerm());
    }

    @Test
    void aProbeLearnsHowFarTheMemberIs() {
        bench.receive(request(List.of()));
        assertEquals(10, acknowledged());
        assertEquals(SECOND, bench.node.getLeaderEndpoint());
        assertEquals(2, bench.node.state().term());
        assertEquals(13, bench.node.state().log().lastLogOrSnapshotIndex());
    }

    @Test
    void aRequestThatBeginsBeforeTheSnapshotIsAcknowledgedThroughIt() {
        bench.receive(TransferMessages.probe(SECOND, 2, 8, 1)
                .setLogEntries(List.of(entry(9, 1), entry(10, 1), entry(11, 2)))
                .build());
        assertEquals(10, acknowledged());
    }

    @Test
    void aRequestThatEndsBeforeTheCommitIndexDoesNotLowerIt() {
        bench.receive(TransferMessages.probe(SECOND, 2, 12, 1).build());
        bench.receive(
                TransferMessages.probe(SECOND, 2, 11, 1).setCommitIndex(13).build());
        assertEquals(12, bench.inner().commitIndex());
    }

    @Test
    void aLeaderOfThePastIsRefused() {
        bench.receive(request(List.of(entry(11, 2))));
        bench.receive(MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(1)
                .setPreviousLogIndex(10)
                .setPreviousLogTerm(1)
                .setLogEntries(List.of(entry(11, 1)))
                .build());
        assertInstanceOf(AppendEntriesFailureResponse.class, bench.sent.getLast());
        assertEquals(2, bench.node.state().log().lastLogOrSnapshotTerm());
    }

    private long acknowledged() {
        return bench.lastSent(AppendEntriesSuccessResponse.class).getLastLogIndex();
    }

    private static AppendEntriesRequest request(List<LogEntry> entries) {
        return MODELS.createAppendEntriesRequestBuilder()
                .setGroupId(MessageKind.GROUP)
                .setSender(SECOND)
                .setTerm(2)
                .setPreviousLogIndex(10)
                .setPreviousLogTerm(1)
                .setCommitIndex(10)
                .setQuerySequenceNumber(1)
                .setFlowControlSequenceNumber(1)
                .setLogEntries(entries)
                .build();
    }
}
