package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageInboxTest {
    private final Timeline timeline = new Timeline();
    private final EventLoop loop =
            new SimulatedProcess(timeline, new Random(1), () -> {}).newLoop("raft", Assertions::fail);
    private final List<AppendEntriesRequest> delivered = new ArrayList<>();
    private final MessageInbox inbox = new MessageInbox(
            new EngineThread(loop, new EngineClock(Duration.ofMillis(100), timeline::nanos), task -> task),
            message -> delivered.add((AppendEntriesRequest) message));

    @Test
    void consecutiveRequestsOfOneTermBecomeOne() {
        add(1, 5, Trust.ALL);
        add(1, 6, Trust.ALL);
        add(1, 8, Trust.ALL);
        add(2, 9, Trust.ALL);
        run();
        add(2, 10, Trust.ALL);
        run();

        assertEquals(
                List.of(List.of(5L, 6L), List.of(8L), List.of(9L), List.of(10L)),
                delivered.stream()
                        .map(request -> request.getLogEntries().stream()
                                .map(LogEntry::getIndex)
                                .toList())
                        .toList());
        AppendEntriesRequest joined = delivered.getFirst();
        assertEquals(4, joined.getPreviousLogIndex());
        assertEquals(5, joined.getCommitIndex());
        assertEquals(6, joined.getFlowControlSequenceNumber());
    }

    @Test
    void untrustedEntriesDoNotPassWithTrustedOnes() {
        add(1, 5, Trust.ALL);
        add(1, 6, Trust.RESPONSES);
        run();

        assertEquals(List.of(), delivered);
    }

    @BeforeEach
    void start() {
        loop.start();
    }

    private void add(int term, long index, Trust trust) {
        inbox.add(
                TransferMessages.probe(BenchNode.SECOND, term, index - 1, 1)
                        .setLogEntries(List.of(BenchNode.entry(index, 1)))
                        .setFlowControlSequenceNumber(index)
                        .build(),
                () -> trust);
    }

    private void run() {
        while (timeline.runNext(Duration.ofSeconds(1).toNanos())) {
            // the next task
        }
    }
}
