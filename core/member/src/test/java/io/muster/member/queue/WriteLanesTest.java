package io.muster.member.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.V3Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How writes of different sizes share the log, seen through a [WriteQueue].
class WriteLanesTest {
    private static final CommandOutcome DONE = new Failure(ErrorCode.KEY_EXISTS, "done", 1);
    private static final int WINDOW = 2 << 20;
    private static final int SMALL = 10;
    private static final int LARGE = 1_500_000;

    private final Deque<WriteBatch> inFlight = new ArrayDeque<>();
    private final Timeline timeline = new Timeline();
    private boolean leader = true;
    private final WriteQueue queue = new WriteQueue(
            new WriteQueue.Courier() {
                @Override
                public boolean hasLeader() {
                    return leader;
                }

                @Override
                public void send(WriteBatch batch) {
                    inFlight.add(batch);
                }
            },
            Duration.ofSeconds(7).toNanos(),
            Duration.ofSeconds(1).toNanos(),
            new SimulatedProcess(timeline, new Random(1), () -> {}));

    @ParameterizedTest
    @ValueSource(ints = {2_000, 60_000, 250_000, 300_000, LARGE})
    void aFloodFillsTheWindowAndSmallWritesOvertakeIt(int size) {
        submit(20 * WINDOW / size, size);
        assertTrue(bytesInFlight() > WINDOW * 0.9 && bytesInFlight() < WINDOW + size + 65_536, "" + bytesInFlight());
        commit();
        commit();

        submit(1, SMALL);

        assertEquals(SMALL, bytesOf(inFlight.getLast()));
    }

    @Test
    void aKeepaliveOvertakesSmallWritesThatFillTheQueue() {
        assertEquals(
                RaftFailures.TOO_MANY_REQUESTS, submit(40_000, 900).getLast().getNow(DONE));

        CompletableFuture<CommandOutcome> renewed = queue.submit(new Command.V3(new Keepalive(900)));
        for (int sent = inFlight.size() + 1; sent > 0; sent--) {
            commit();
        }

        assertEquals(DONE, renewed.getNow(RaftFailures.STOPPED));
    }

    private record Keepalive(int size) implements V3Content {
        @Override
        public void copyTo(byte[] target, int offset) {
            Arrays.fill(target, offset, offset + size, (byte) 0);
        }

        @Override
        public boolean renewsLease() {
            return true;
        }
    }

    @Test
    void largeWritesBesideSmallOnesNeedNoTimeToPass() {
        List<CompletableFuture<CommandOutcome>> large = submit(300, 300_000);

        while (!large.getLast().isDone()) {
            submit(1, SMALL);
            commit();
            commit();
        }

        large.forEach(outcome -> assertEquals(DONE, outcome.join()));
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 20_000, 300_000})
    void twoFloodsGetSimilarBytes(int size) {
        submit(12 * WINDOW / size, size);
        submit(30, LARGE);
        long smaller = 0;
        long larger = 0;

        while (smaller < 10L * WINDOW) {
            long bytes = bytesOf(commit());
            larger += bytes == LARGE ? bytes : 0;
            smaller += bytes == LARGE ? 0 : bytes;
        }

        assertTrue(larger > smaller / 2 && larger < smaller * 2, larger + " and " + smaller);
    }

    @Test
    void bytesCountUntilTheV3StoreHasAppliedThem() {
        submit(3, LARGE);
        CompletableFuture<Void> store = new CompletableFuture<>();
        pass(1_000);

        queue.applied(inFlight.remove().number(), List.of(new V3Outcome(0, store)));
        assertEquals(1, inFlight.size());

        store.complete(null);
        assertEquals(2, inFlight.size());
    }

    @Test
    void theWindowGrowsWhileCommitsAreFast() {
        submit(30, 1 << 20);
        assertEquals(2, inFlight.size());

        for (int i = 0; i < 10; i++) {
            commit();
        }
        assertEquals(4, inFlight.size());

        pass(1_000);
        commit();
        commit();
        assertEquals(2, inFlight.size());
    }

    @Test
    void smallWritesOfAnyMemberShortenTheWindowForASecond() {
        queue.entryApplied(SMALL);
        submit(30, 300_000);
        assertEquals(2, inFlight.size());

        pass(900);
        queue.entryApplied(300_000);
        assertEquals(2, inFlight.size());
        pass(200);
        assertEquals(7, inFlight.size());
    }

    @Test
    void distantMembersKeepALongerWindowBesideSmallWrites() {
        submit(1, SMALL);
        pass(7);
        commit();
        queue.entryApplied(SMALL);

        submit(30, 300_000);

        assertEquals(6, inFlight.size());
    }

    @Test
    void aSmallWriteInFlightLeavesTheWindowToLargeOnes() {
        submit(1, SMALL);
        submit(3, LARGE);

        assertEquals(SMALL + 2 * LARGE, bytesInFlight());
    }

    @Test
    void theWaitForItsTurnDoesNotTimeAWriteOut() {
        List<CompletableFuture<CommandOutcome>> outcomes = submit(30, LARGE);

        while (!inFlight.isEmpty()) {
            pass(1_500);
            commit();
        }

        outcomes.forEach(outcome -> assertEquals(DONE, outcome.getNow(null)));
    }

    @Test
    void writesTimeOutWhenTheirLaneStopsMoving() {
        pass(60_000);
        List<CompletableFuture<CommandOutcome>> outcomes = submit(30, LARGE);

        pass(6_900);
        assertFalse(outcomes.stream().anyMatch(CompletableFuture::isDone));

        pass(200);
        outcomes.forEach(outcome -> assertEquals(RaftFailures.TIMED_OUT, outcome.getNow(null)));
        inFlight.clear();
        submit(3, LARGE);
        assertEquals(2, inFlight.size(), "the window is free again");
    }

    @Test
    void writesDoNotTimeOutWhileTheStoreAdvancesThroughALargeEntry() {
        List<CompletableFuture<CommandOutcome>> outcomes = submit(30, LARGE);

        pass(6_000);
        queue.restartTimeouts();
        pass(6_000);

        assertFalse(outcomes.stream().anyMatch(CompletableFuture::isDone));
    }

    @Test
    void smallWritesReachTheLogAlthoughTheV3StoreHangs() {
        for (int i = 0; i < 3; i++) {
            submit(1, SMALL);
            queue.applied(inFlight.remove().number(), List.of(new V3Outcome(0, new CompletableFuture<Void>())));
        }
        submit(2, SMALL);
        pass(400);
        assertEquals(0, bytesInFlight());

        pass(100);

        assertEquals(2 * SMALL, bytesInFlight());
    }

    @Test
    void aWriteDoesNotTimeOutWithOneThatHasWaitedLongForALeader() {
        leader = false;
        CompletableFuture<CommandOutcome> early = submit(1, SMALL).getFirst();
        pass(6_000);
        CompletableFuture<CommandOutcome> late = submit(1, SMALL).getFirst();
        leader = true;
        queue.leaderChanged();

        pass(2_000);

        assertTrue(early.isDone());
        assertFalse(late.isDone());
    }

    @Test
    void lostBatchesLeaveTheWindowBeforeTheWritesBehindThemTimeOut() {
        CompletableFuture<CommandOutcome> third = submit(3, LARGE).getLast();
        inFlight.clear();

        pass(3_600);
        commit();

        assertEquals(DONE, third.getNow(null));
    }

    private List<CompletableFuture<CommandOutcome>> submit(int count, int size) {
        Command command = new Command.V3(new byte[size]);
        return Stream.generate(() -> queue.submit(command)).limit(count).toList();
    }

    private WriteBatch commit() {
        WriteBatch batch = inFlight.remove();
        queue.applied(batch.number(), Collections.nCopies(batch.commands().size(), DONE));
        return batch;
    }

    private void pass(int millis) {
        long until = timeline.nanos() + Duration.ofMillis(millis).toNanos();
        while (timeline.runNext(until)) {
            // Nothing is scheduled.
        }
        queue.tick();
    }

    private long bytesInFlight() {
        return inFlight.stream().mapToLong(WriteLanesTest::bytesOf).sum();
    }

    private static long bytesOf(WriteBatch batch) {
        return batch.commands().stream().mapToLong(WriteQueue::sizeOf).sum();
    }
}
