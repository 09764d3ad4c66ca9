package io.muster.api.v3.watch;

import static io.muster.api.v3.watch.Watching.key;
import static io.muster.api.v3.watch.Watching.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Compactions that overtake a watch.
class CompactedWatchTest {
    private static final String HUGE = "x".repeat(1_000_000);

    private final ManualMember member = new ManualMember();
    private final TestClient client = member.client;
    private final Watching watching = new Watching(client);

    @Test
    void largeRevisionsArriveWithTheirPreviousValues() {
        watching.create(range("k", "l").setPrevKv(true));
        member.readersPaused = true;
        for (int round = 0; round < 2; round++) {
            putKeys();
            member.compact(member.delete("k", "l"));
            member.compact(client.put("z", "v"));
        }
        resume();

        List<Event> events = events(watching);
        assertEquals(40, events.size());
        assertEquals(20, withHugePrevious(events));
        member.advance(Duration.ofMillis(100));
        assertEquals(0, member.log.openViews());
    }

    @Test
    void compactionMayBeInTheEntryOfALargeRevision() {
        putKeys();
        watching.create(range("k", "l").setPrevKv(true));
        member.log.apply(List.of(
                V3Command.newBuilder()
                        .setDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(TestClient.bytes("k"))
                                .setRangeEnd(TestClient.bytes("l")))
                        .build(),
                compaction(12)));
        member.log.purged().join();
        resume();
        assertEquals(10, withHugePrevious(events(watching)));
    }

    @Test
    void readerMaySeeACompactionBeforeTheListener() {
        putKeys();
        watching.create(range("k", "l").setPrevKv(true));
        member.readersPaused = true;
        member.delete("k", "l");
        client.put("z", "v");
        member.log.beforeListeners = this::resume;
        member.log.apply(List.of(compaction(13)));
        assertEquals(10, withHugePrevious(events(watching)));
    }

    @Test
    void revisionsThatTheLoopDroppedArrive() {
        watching.create(key("a").setPrevKv(true));
        member.loopPaused = true;
        for (int i = 0; i < 12; i++) {
            member.compact(client.put("a", HUGE));
        }
        resume();

        List<Event> events = events(watching);
        assertEquals(LongStream.rangeClosed(2, 13).boxed().toList(), revisions(events));
        assertEquals(11, withHugePrevious(events));
    }

    @Test
    void revisionThatMatchesTooManyRangesArrives() {
        for (int i = 0; i < 1000; i++) {
            client.put("k" + i, "");
        }
        watching.create(key("k7"));
        Watching many = new Watching(client);
        for (int i = 0; i < 1100; i++) {
            many.create(range("a" + i, "l"));
        }
        member.readersPaused = true;
        member.delete("k", "l");
        many.stream.close();
        member.compact(client.put("z", "v"));
        resume();
        assertEquals(List.of(1002L), revisions(events(watching)));
    }

    @Test
    void eventsArriveWhileOthersKeepAllMemory() {
        for (int i = 0; i < 3; i++) {
            new Watching(client).create(key("own" + i)).stream.divert(_ -> {});
            client.put("own" + i, HUGE);
        }
        watching.create(key("a"));
        member.readersPaused = true;
        client.put("a", HUGE);
        assertEquals(1, member.metric("slow_watcher"));
        member.compact(client.put("a", "v"));
        resume();
        assertEquals(List.of(5L, 6L), revisions(events(watching)));
    }

    @Test
    void revisionsWaitForALargeResponseThatTakesMinutes() {
        V3Reply<WatchResponse> large = compactBehindLargeResponse();
        member.advance(Duration.ofMinutes(4));
        large.release().run();
        member.advance(Duration.ofSeconds(1));
        watching.stream.setReady(true);
        resume();

        List<Event> events = events(watching);
        assertEquals(List.of(13L, 14L, 15L, 16L), revisions(events));
        assertEquals(3, withHugePrevious(events));
    }

    @Test
    void historyIsNotKeptForever() {
        V3Reply<WatchResponse> large = compactBehindLargeResponse();
        member.advance(Duration.ofMinutes(6));
        large.release().run();
        watching.stream.setReady(true);
        resume();
        member.advance(Duration.ofMillis(100));
        assertEquals("0@0 canceled compacted=16", watching.received().getLast());
        assertEquals(0, member.log.openViews());
    }

    @Test
    void onlyTheLastCompactionsAreKept() {
        watching.create(key("a")).stream.setReady(false);
        member.readersPaused = true;
        for (int i = 0; i < 3; i++) {
            client.put("a", HUGE);
        }
        member.loopPaused = true;
        for (int i = 0; i < 1100; i++) {
            member.compact(client.put("z", "v"));
        }
        resume();
        assertTrue(member.log.openViews() <= 1024, member.log.openViews() + " views");
    }

    @Test
    void keptHistoryServesNoNewWatchAndEndsWithTheLastStream() {
        compactBehindLargeResponse().release().run();
        Watching late = new Watching(client)
                .create(key("k").setStartRevision(15))
                .create(key("k").setStartRevision(16).setPrevKv(true));
        assertEquals(
                List.of("0@16 created", "0@0 canceled compacted=16", "1@16 created", "1@16 k=16"), late.received());

        late.stream.close();
        watching.stream.close();
        member.advance(Duration.ofMillis(100));
        assertEquals(0, member.log.openViews());
    }

    @Test
    void syncedWatchesKeepNoView() {
        watching.create(key("a"));
        member.compact(client.put("a", "v"));
        assertEquals(0, member.log.openViews());
    }

    /// Returns the response of revision 12, which the transport is still sending after a compaction at 16.
    private V3Reply<WatchResponse> compactBehindLargeResponse() {
        putKeys();
        watching.create(range("k", "l").setPrevKv(true));
        List<V3Reply<WatchResponse>> sending = new ArrayList<>();
        watching.stream.divert(reply -> {
            sending.add(reply);
            watching.stream.setReady(false);
        });
        member.delete("k", "l");
        watching.stream.restoreTransport();
        for (int i = 0; i < 4; i++) {
            member.compact(client.put("k", HUGE));
        }
        return sending.getFirst();
    }

    private void putKeys() {
        for (int i = 0; i < 10; i++) {
            client.put("k" + i, HUGE);
        }
    }

    private void resume() {
        member.loopPaused = false;
        member.readersPaused = false;
        member.run();
    }

    private static V3Command compaction(long revision) {
        return V3Command.newBuilder()
                .setCompact(CompactionRequest.newBuilder().setRevision(revision))
                .build();
    }

    private static List<Event> events(Watching watching) {
        List<WatchResponse> responses = watching.stream.drain();
        assertTrue(responses.stream().noneMatch(WatchResponse::getCanceled), "the watch was cancelled");
        return responses.stream()
                .flatMap(response -> response.getEventsList().stream())
                .toList();
    }

    private static List<Long> revisions(List<Event> events) {
        return events.stream().map(V3Watch::revision).toList();
    }

    private static long withHugePrevious(List<Event> events) {
        return events.stream()
                .filter(event -> event.getPrevKv().getValue().size() == HUGE.length())
                .count();
    }
}
