package io.muster.member.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.host.loop.Scheduler;
import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LargeWritesTest {
    private static final CommandOutcome DONE = new Failure(ErrorCode.KEY_EXISTS, "done", 1);
    private static final Command LARGE = set("x".repeat(300_000));

    private final List<CompletableFuture<CommandOutcome>> sent = new CopyOnWriteArrayList<>();
    private final Timeline timeline = new Timeline();
    private final Scheduler scheduler = new SimulatedProcess(timeline, new Random(1), () -> {});

    @Test
    void oneGoesAfterTheOther() {
        LargeWrites writes = writes(Duration.ofHours(1));
        List<CompletableFuture<CommandOutcome>> outcomes =
                List.of(writes.submit(LARGE), writes.submit(LARGE), writes.submit(LARGE));
        for (int i = 0; i < 3; i++) {
            assertEquals(i + 1, sent.size());
            assertFalse(outcomes.get(i).isDone());
            sent.get(i).complete(DONE);
            assertEquals(DONE, outcomes.get(i).join());
        }
        assertEquals(3, sent.size());
        assertFalse(writes.submit(LARGE).isDone());
        assertEquals(4, sent.size());
    }

    @Test
    void whoStoodInLineForTooLongIsToldSo() {
        LargeWrites writes = writes(Duration.ofNanos(-1));
        assertEquals(
                new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: request timed out", 0),
                writes.submit(LARGE).join());
        assertEquals(0, sent.size());
    }

    @Test
    void whatIsLessThanAQuarterOfAMegabyteWaitsForNothing() {
        LargeWrites writes = writes(Duration.ofHours(1));
        var _ = writes.submit(LARGE);
        var _ = writes.submit(set("x".repeat(200_000)));
        var _ = writes.submit(set("x".repeat(200_000)));
        assertEquals(3, sent.size());
    }

    /// Else those who write little would wait behind one after the other.
    @Test
    void whileSmallOnesComeLargeOnesHaveASixteenthOfTheTime() {
        LargeWrites writes = writes(Duration.ofHours(1));
        var _ = writes.submit(LARGE);
        var _ = writes.submit(LARGE);
        var _ = writes.submit(set("small"));
        passUntil(20);
        sent.getFirst().complete(DONE);
        passUntil(319);
        assertEquals(2, sent.size());
        passUntil(321);
        assertEquals(3, sent.size());
    }

    @Test
    void aSlowWriteHoldsUpTheNextOneForHalfASecond() {
        LargeWrites writes = writes(Duration.ofHours(1));
        for (int i = 0; i < 3; i++) {
            var _ = writes.submit(LARGE);
        }
        passUntil(499);
        assertEquals(1, sent.size());
        passUntil(600);
        assertEquals(2, sent.size());
        sent.getFirst().complete(DONE);
        passUntil(999);
        assertEquals(2, sent.size(), "its turn does not end twice");
        passUntil(1001);
        assertEquals(3, sent.size());
    }

    @Test
    void theRestAfterASlowWriteEndsWithItsTurn() {
        LargeWrites writes = writes(Duration.ofHours(1));
        var _ = writes.submit(LARGE);
        var _ = writes.submit(LARGE);
        var _ = writes.submit(set("small"));
        passUntil(400);
        sent.getFirst().complete(DONE);
        passUntil(499);
        assertEquals(2, sent.size());
        passUntil(501);
        assertEquals(3, sent.size());
    }

    private void passUntil(long millis) {
        while (timeline.runNext(TimeUnit.MILLISECONDS.toNanos(millis))) {
            // What is due happens.
        }
    }

    private LargeWrites writes(Duration patience) {
        return new LargeWrites(
                _ -> {
                    sent.add(new CompletableFuture<>());
                    return sent.getLast();
                },
                patience.toNanos(),
                scheduler);
    }

    private static Command set(String value) {
        return new Command.Set(Key.of("/a"), false, value, null, false);
    }
}
