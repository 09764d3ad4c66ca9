package io.muster.api.v3.watch;

import static io.muster.api.v3.watch.Watching.key;
import static io.muster.api.v3.watch.Watching.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Slow clients and large revisions.
@Tag("integration")
class SlowWatchTest {
    private static final String LARGE = "x".repeat(100_000);
    private static final String HUGE = "x".repeat(1_000_000);

    private final ManualMember member = new ManualMember(256 << 20);
    private final TestClient client = member.client;
    private final Watching watching = new Watching(client);

    @Test
    void slowClientCostsBoundedMemoryAndDelaysNobody() {
        Watching fast = new Watching(client).create(key("a")).skip();
        watching.create(key("a")).skip().stream.setReady(false);
        put(40, LARGE);
        assertEquals(between(2, 41), revisions(fast.stream.drain()));
        assertEquals(11, member.metric("pending_events"));
        assertEquals(1, member.metric("slow_watcher"));
        assertEquals(0, member.log.views, "nothing is read for a client that does not read");

        watching.stream.setReady(true);
        member.run();
        List<WatchResponse> responses = watching.stream.drain();
        assertEquals(between(2, 41), revisions(responses));
        for (WatchResponse response : responses) {
            assertEquals(
                    revisions(List.of(response)).getLast(), response.getHeader().getRevision());
        }
        assertEquals(0, member.metric("pending_events") + member.metric("slow_watcher"));
        assertEquals(80, member.metric("events"));
    }

    @Test
    void queuedEventsWithShortKeysCountWithTheirObjects() {
        watching.create(key("a")).skip().stream.setReady(false);
        put(3000, "v");
        assertEquals(1, member.metric("slow_watcher"));

        watching.stream.setReady(true);
        member.run();
        assertEquals(between(2, 3001), revisions(watching.stream.drain()));
    }

    // etcd 17529
    @Test
    void slowWatchOvertakenByCompactionIsCancelled() {
        watching.create(key("a")).skip().stream.setReady(false);
        put(20, LARGE);
        member.compact(20);
        member.advance(Duration.ofSeconds(31));
        assertEquals(0, member.log.openViews());
        watching.stream.setReady(true);
        put(1, "after");
        List<WatchResponse> responses = watching.stream.drain();
        assertEquals(between(2, 12), revisions(responses));
        assertEquals("0@0 canceled compacted=20", Watching.text(responses.getLast()));
    }

    @Test
    void revisionsThatTheLoopDroppedComeFromTheStore() {
        watching.create(key("a")).skip();
        member.loopPaused = true;
        put(60, LARGE);
        member.loopPaused = false;
        member.run();
        assertEquals(between(2, 61), revisions(watching.stream.drain()));
        assertTrue(member.log.views > 0);
    }

    @Test
    void laggingWatchCatchesUpWithSteadyWrites() {
        member.log.bySnapshot(() -> put(3, "v"));
        member.readersPaused = true;
        watching.create(key("a").setStartRevision(1));
        // The write reaches the loop before the page that was read without it.
        member.scheduler.readers.remove().run();
        Runnable page = member.scheduler.loop.remove();
        put(1, "v");
        member.scheduler.loop.add(page);
        member.run();
        assertEquals(between(2, 5), revisions(watching.stream.drain()));
        assertEquals(0, member.metric("slow_watcher"));
    }

    @Test
    void idleWatchesShareOnePassOverASnapshot() {
        for (int i = 0; i < 100; i++) {
            watching.create(key("quiet" + i)).skip();
        }
        member.readersPaused = true;
        member.log.bySnapshot(() -> {
            put(15, LARGE);
            client.put("quiet7", "v");
            put(15, LARGE);
        });
        watching.requestProgress();
        watching.cancel(8);
        member.readersPaused = false;
        member.run();
        assertEquals(List.of("8@32 canceled", "7@32 quiet7=17", "-1@32"), watching.received());
        assertTrue(member.log.views < 20, member.log.views + " reads");
    }

    @Test
    void revisionThatMatchesTooManyRangesComesFromTheStore() {
        for (int i = 0; i < 1000; i++) {
            client.put("k" + i, "");
        }
        watching.create(range("j", "l")).skip();
        Watching many = new Watching(client);
        for (int i = 0; i < 1100; i++) {
            many.create(range("a" + i, "l"));
        }
        many.stream.setReady(false);
        // With this backlog, the puts are not delivered yet when the deletion is matched.
        member.loopPaused = true;
        for (int i = 0; i < 20; i++) {
            client.put("j", "");
        }
        member.delete("k", "l");
        member.loopPaused = false;
        member.run();

        List<Long> received = revisions(watching.stream.drain());
        assertEquals(between(1002, 1022), received.stream().distinct().toList());
        assertEquals(1020, received.size());
        assertEquals(1100, member.metric("slow_watcher"));
        assertEquals(0, member.metric("pending_events"));
    }

    @Test
    void laggingWatchesTakeTurns() {
        put(60, LARGE);
        member.readersPaused = true;
        List<Long> starts = List.of(2L, 22L, 42L);
        starts.forEach(start -> watching.create(key("a").setStartRevision(start)));
        watching.skip();
        member.readersPaused = false;
        member.run();

        List<WatchResponse> responses = watching.stream.drain();
        for (long id : List.of(0L, 1L, 2L)) {
            List<WatchResponse> own =
                    responses.stream().filter(each -> each.getWatchId() == id).toList();
            assertEquals(between(starts.get((int) id), 61), revisions(own), "watch " + id);
        }
        // Each needs at least seven pages, so none has finished before the others began.
        List<Long> ids = responses.stream().map(WatchResponse::getWatchId).toList();
        assertEquals(Set.of(0L, 1L, 2L), Set.copyOf(ids.subList(0, 7)), ids::toString);
    }

    @Test
    void onlyWatchesThatAllowItGetFragments() {
        putKeys(5);
        watching.create(range("k", "l").setPrevKv(true).setFragment(true))
                .create(range("k", "l").setPrevKv(true))
                .skip();
        member.delete("k", "l");
        assertEquals(
                List.of(
                        "1@7 -ka=7<2 -kb=7<3 -kc=7<4 -kd=7<5 -ke=7<6",
                        "0@7 -ka=7<2 -kb=7<3 ...",
                        "0@7 -kc=7<4 -kd=7<5 ...",
                        "0@7 -ke=7<6"),
                watching.received());
    }

    @Test
    void revisionOfAnySizeArrivesInOneResponse() {
        putKeys(40);
        Watching all =
                new Watching(client).create(range("k", "l").setPrevKv(true)).skip();
        watching.create(range("kc", "ke").setPrevKv(true)).create(key("kb")).skip();
        List<V3Reply<WatchResponse>> replies = new ArrayList<>();
        all.stream.divert(replies::add);
        member.delete("k", "l");
        client.put("kb", "v");

        assertEquals(List.of("1@42 -kb=42", "0@42 -kc=42<4 -kd=42<5", "1@43 kb=43"), watching.received());
        Outline<WatchResponse> outline = replies.getFirst().outline();
        assertInstanceOf(Outline.Listed.class, outline);
        WatchResponse response = replies.getFirst().takeWhole();
        assertEquals(Collections.nCopies(40, 42L), revisions(List.of(response)));
        assertEquals(response.getSerializedSize(), outline.size());
        assertEquals("0@43 kb=43", Watching.text(replies.get(1).takeWhole()));
    }

    @Test
    void nothingComesBetweenTheFragmentsOfAHugeRevision() {
        startHugeRevision();
        watching.create(key("a")).cancel(0);
        watching.stream.setReady(true);
        member.run();

        List<WatchResponse> responses = watching.stream.drain();
        assertEquals("0@22 canceled", Watching.text(responses.removeLast()));
        assertEquals("1@22 created", Watching.text(responses.removeLast()));
        assertEquals(20, revisions(responses).size());
        assertEquals(10, responses.size());
        assertFalse(responses.removeLast().getFragment());
        assertTrue(responses.stream().allMatch(part -> part.getFragment() && part.getWatchId() == 0));
    }

    @Test
    void stalledClientCannotKeepAViewForever() {
        startHugeRevision();
        member.advance(Duration.ofMinutes(6));
        assertFalse(watching.stream.hasEnded());
        member.advance(Duration.ofMinutes(6));
        assertEquals(
                V3Error.Code.UNAVAILABLE,
                watching.stream.awaitEnd().orElseThrow().code());
        assertEquals(0, member.metric("pending_events"));
    }

    @Test
    void watchersOfALargeValueShareOnePart() {
        List<V3Reply<WatchResponse>> replies = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            new Watching(client).create(key("a")).stream.divert(replies::add);
        }
        for (int round = 0; round < 10; round++) {
            put(1, HUGE);
            assertEquals(150, replies.size());
            assertEquals(
                    1,
                    replies.stream()
                            .map(reply -> assertInstanceOf(Outline.Shared.class, reply.outline())
                                    .part())
                            .distinct()
                            .count());
            replies.forEach(reply -> reply.release().run());
            replies.clear();
        }
        assertEquals(0, member.log.views);
    }

    @Test
    void clientsThatKeepAllMemoryStarveNobody() {
        List<V3Reply<WatchResponse>> kept = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Watching stalled = new Watching(client).create(key("own" + i));
            stalled.stream.divert(reply -> {
                kept.add(reply);
                stalled.stream.setReady(false);
            });
            client.put("own" + i, HUGE);
        }
        long inMemory = kept.stream()
                .filter(reply -> reply.outline() instanceof Outline.Shared)
                .count();
        assertTrue(inMemory > 0 && inMemory < 5, inMemory + " values in memory");

        watching.create(key("a")).skip();
        put(5, HUGE);
        put(5, "v");
        assertEquals(between(12, 21), revisions(watching.stream.drain()));
        assertEquals(0, member.metric("slow_watcher"));
    }

    /// Leaves all fragments of a revision for watch 0 in the outbox.
    private void startHugeRevision() {
        putKeys(20);
        watching.create(range("k", "l").setPrevKv(true).setFragment(true)).skip();
        member.readersPaused = true;
        member.delete("k", "l");
        watching.stream.setReady(false);
        member.readersPaused = false;
        member.run();
        assertEquals(20, member.metric("pending_events"));
    }

    private void put(int times, String value) {
        for (int i = 0; i < times; i++) {
            client.put("a", value);
        }
    }

    private void putKeys(int count) {
        for (int i = 0; i < count; i++) {
            client.put("k" + (char) ('a' + i), HUGE);
        }
    }

    private static List<Long> between(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private static List<Long> revisions(List<WatchResponse> responses) {
        return responses.stream()
                .flatMap(response -> response.getEventsList().stream())
                .map(V3Watch::revision)
                .toList();
    }
}
