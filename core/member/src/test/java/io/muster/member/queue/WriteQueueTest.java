package io.muster.member.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.V3Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WriteQueueTest {
    private static final CommandOutcome DONE = new Failure(ErrorCode.KEY_EXISTS, "done", 1);

    private final Courier courier = new Courier();
    private final WriteQueue queue = queue(Duration.ofHours(1), Duration.ofHours(1));

    private static final class ManualTime implements Scheduler {
        private long now;

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public long random() {
            return 0;
        }

        @Override
        public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean await(CompletableFuture<?> result, Duration limit) {
            throw new UnsupportedOperationException();
        }
    }

    /// Notes what is sent.
    private static final class Courier implements WriteQueue.Courier {
        private final List<WriteBatch> sent = new ArrayList<>();
        private boolean leader = true;
        private Consumer<WriteBatch> onSend = _ -> {};

        @Override
        public boolean hasLeader() {
            return leader;
        }

        @Override
        public void send(WriteBatch batch) {
            sent.add(batch);
            onSend.accept(batch);
        }

        private List<Integer> sizes() {
            return sent.stream().map(batch -> batch.commands().size()).toList();
        }
    }

    @Test
    void aLoneCommandLeavesAtOnce() {
        CompletableFuture<CommandOutcome> outcome = submit("1");
        assertEquals(List.of(1), courier.sizes());
        answer(0);
        assertEquals(DONE, outcome.join());
    }

    @Test
    void aCrowdSharesTheBatchThatWaits() {
        List<CompletableFuture<CommandOutcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            outcomes.add(submit("" + i));
        }
        int alone = courier.sent.size();
        assertTrue(alone < 10);
        answer(0);
        assertEquals(100 - alone, courier.sizes().getLast());
        answer(alone);
        assertTrue(outcomes.getLast().isDone());
    }

    @Test
    void v3CommandsShareABatchWhileTheStoreIsBehind() {
        List<CompletableFuture<Void>> store = commitUnappliedV3Batches();
        submitV3();
        submitV3();
        assertEquals(List.of(1, 1, 1), courier.sizes());

        store.getFirst().complete(null);

        assertEquals(List.of(1, 1, 1, 2), courier.sizes());
    }

    @Test
    void aV2CommandDoesNotWaitForTheV3Store() {
        commitUnappliedV3Batches();
        submitV3();

        submitOnly("1");

        assertEquals(List.of(1, 1, 1, 2), courier.sizes());
    }

    @Test
    void aFullBatchDoesNotWait() {
        for (int i = 0; i < 10; i++) {
            submitOnly("" + i);
        }
        int before = courier.sent.size();
        submitOnly("x".repeat(70_000));
        assertEquals(List.of(10 - before, 1), courier.sizes().subList(before, courier.sent.size()));
    }

    @Test
    void whatWasRefusedIsSentAgainButNotAtOnce() {
        CompletableFuture<CommandOutcome> outcome = submit("1");
        queue.refused(courier.sent.getFirst().number());
        submitOnly("2");
        assertEquals(1, courier.sent.size());
        queue.tick();
        assertEquals(courier.sent.get(0).number(), courier.sent.get(1).number());
        answer(1);
        assertEquals(DONE, outcome.join());
    }

    @Test
    void exclusiveBatchWaitsForItsTurnWhileThoseOfOtherMembersCommit() {
        ManualTime time = new ManualTime();
        WriteQueue timed = new WriteQueue(courier, 80, 10, time);
        int bytes = Math.toIntExact(WriteQueue.EXCLUSIVE_BYTES + 1);
        CompletableFuture<CommandOutcome> large = timed.submit(new Command.V3(new byte[bytes]));
        long number = courier.sent.getFirst().number();
        timed.refused(number);
        var _ = timed.submit(set("small"));
        timed.tick();
        assertEquals(List.of(set("small")), courier.sent.getLast().commands());
        assertEquals(2, courier.sent.size());

        for (int turn = 1; turn <= 5; turn++) {
            time.now += 50;
            timed.entryApplied(bytes);
            timed.tick();
            assertEquals(2 + turn, courier.sent.size());
            timed.refused(number);
        }
        assertFalse(large.isDone());

        // The last copy is lost.
        for (int turn = 1; turn <= 5; turn++) {
            time.now += 50;
            timed.entryApplied(bytes);
            timed.tick();
        }
        assertEquals(RaftFailures.TIMED_OUT, large.getNow(DONE));
    }

    @Test
    void aLeaderThatCannotBeReachedIsTriedOnceATick() {
        courier.onSend = batch -> queue.refused(batch.number());
        submitOnly("1");
        submitOnly("2");
        assertEquals(1, courier.sent.size());
        queue.tick();
        assertEquals(2, courier.sent.size());
    }

    @Test
    void whatMayBeInTheLogIsNotSentAgainWhenTheLeaderChanges() {
        CompletableFuture<CommandOutcome> outcome = submit("1");
        queue.leaderChanged();
        queue.tick();
        assertEquals(1, courier.sent.size());
        assertFalse(outcome.isDone());
        // it was in the log, and comes out of it
        answer(0);
        assertEquals(DONE, outcome.join());
    }

    @Test
    void batchesOfALostLeaderDoNotHoldOthersUp() {
        for (int i = 0; i < 50; i++) {
            submitOnly("" + i);
        }
        int lost = courier.sent.size();
        courier.leader = false;
        queue.leaderChanged();
        assertEquals(lost, courier.sent.size());
        courier.leader = true;
        queue.leaderChanged();
        assertEquals(50 - lost, courier.sizes().getLast());
    }

    @Test
    void batchesThatTimeOutSoonAfterTheyLeftDelayNoLaterOnes() {
        WriteQueue impatient = queue(Duration.ofNanos(-1), Duration.ofHours(1));
        for (int sent = 1; sent <= 10; sent++) {
            CompletableFuture<CommandOutcome> outcome = impatient.submit(set("1"));
            assertEquals(sent, courier.sent.size());
            impatient.tick();
            assertEquals(RaftFailures.TIMED_OUT, outcome.join());
        }
    }

    @Test
    void whoeverGetsNoOutcomeInTimeIsToldSo() {
        courier.leader = false;
        WriteQueue impatient = queue(Duration.ZERO, Duration.ofHours(1));
        CompletableFuture<CommandOutcome> outcome = impatient.submit(set("1"));
        assertFalse(outcome.isDone());
        impatient.tick();
        assertEquals(new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: request timed out", 0), outcome.join());
    }

    @Test
    void tooManySmallWritesAreRefusedAtOnce() {
        courier.leader = false;
        String value = "x".repeat(8_000);
        CompletableFuture<CommandOutcome> last = submit(value);
        for (int i = 0; i < 5_000 && !last.isDone(); i++) {
            last = submit(value);
        }
        assertEquals(new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: too many requests", 0), last.getNow(DONE));
    }

    @Test
    void whoeverWaitsWhenTheMemberStopsIsToldSo() {
        CompletableFuture<CommandOutcome> sent = submit("1");
        courier.leader = false;
        CompletableFuture<CommandOutcome> waiting = submit("2");
        queue.close();
        Failure stopped = new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: server stopped", 0);
        assertEquals(
                List.of(stopped, stopped, stopped),
                List.of(sent.join(), waiting.join(), submit("3").join()));
    }

    private WriteQueue queue(Duration patience, Duration election) {
        return new WriteQueue(courier, patience.toNanos(), election.toNanos(), Scheduler.SYSTEM);
    }

    private CompletableFuture<CommandOutcome> submit(String value) {
        return queue.submit(set(value));
    }

    private void submitOnly(String value) {
        var _ = submit(value);
    }

    private static Command set(String value) {
        return new Command.Set(Key.of("/a"), false, value, null, false);
    }

    private void answer(int batch) {
        WriteBatch sent = courier.sent.get(batch);
        queue.applied(sent.number(), sent.commands().stream().map(_ -> DONE).toList());
    }

    private List<CompletableFuture<Void>> commitUnappliedV3Batches() {
        List<CompletableFuture<Void>> results = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            submitV3();
            results.add(new CompletableFuture<>());
            queue.applied(courier.sent.get(i).number(), List.of(new V3Outcome(0, results.get(i))));
        }
        return results;
    }

    private void submitV3() {
        var _ = queue.submit(new Command.V3(new byte[1]));
    }
}
