package io.muster.api.v3.watch;

import static io.muster.api.v3.watch.Watching.key;
import static io.muster.api.v3.watch.Watching.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.WatchCreateRequest.FilterType;
import io.muster.keyspace.access.Access;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class V3WatchServiceTest {
    private static final Duration INTERVAL = Duration.ofMinutes(11);

    private final ManualMember member = new ManualMember();
    private final TestClient client = member.client;
    private final Watching watching = new Watching(client);

    private void expect(String... responses) {
        member.run();
        assertEquals(List.of(responses), watching.received());
    }

    @Test
    void deliversEventsOfKeysAndRanges() {
        watching.create(key("a")).create(range("b", "d")).create(range("c", "\0"));
        expect("0@1 created", "1@1 created", "2@1 created");
        List.of("a", "a\0", "b", "d").forEach(key -> client.put(key, "v"));
        expect("0@2 a=2", "1@4 b=4", "2@5 d=5");
        client.put("bb", "v");
        member.delete("b", "c");
        expect("1@6 bb=6", "1@7 -b=7 -bb=7");
    }

    @Test
    void waitingRevisionsShareAResponseOnlyIfManyWatchesGetThem() {
        Watching crowd = new Watching(client);
        IntStream.range(0, 100).forEach(_ -> crowd.create(key("popular")));
        crowd.skip();
        watching.create(key("a")).skip();
        member.loopPaused = true;
        List.of("a", "a", "popular", "popular").forEach(key -> client.put(key, "v"));
        member.loopPaused = false;
        expect("0@2 a=2", "0@3 a=3");
        assertEquals(
                IntStream.range(0, 100)
                        .mapToObj(id -> id + "@5 popular=4 popular=5")
                        .toList(),
                crowd.received());
    }

    @Test
    void emptyKeyIsTheSmallestKey() {
        watching.create(key("")).create(range("", "\0")).skip();
        client.put("a", "v");
        expect("1@2 a=2");
    }

    @Test
    void optionsApplyToLiveAndStoredEvents() {
        var puts = key("a").setPrevKv(true).addFilters(FilterType.NODELETE);
        var deletes = key("a").addFilters(FilterType.NOPUT);
        watching.create(puts).create(deletes).skip();
        client.put("a", "1");
        client.put("a", "2");
        member.delete("a", "");
        expect("0@2 a=2", "0@3 a=3<2", "1@4 -a=4");
        // After a snapshot, no recent revision is in memory.
        member.log.bySnapshot(() -> client.put("other", "v"));
        member.run();
        watching.create(puts.setStartRevision(2)).create(deletes.setStartRevision(2));
        expect("2@5 created", "2@5 a=2 a=3<2", "3@5 created", "3@5 -a=4");
    }

    @Test
    void firstWatchWithPrevKvGetsItForRevisionsThatWereAppliedWithout() {
        watching.create(key("other")).skip();
        client.put("a", "1");
        client.put("a", "2");
        member.run();
        member.loopPaused = true;
        watching.create(key("a").setPrevKv(true).setStartRevision(3));
        client.put("a", "3");
        member.loopPaused = false;
        expect("1@4 created", "1@3 a=3<2", "1@4 a=4<3");
        client.put("a", "4");
        expect("1@5 a=5<4");
    }

    @Test
    void idsAreChosenByClientOrServer() {
        watching.create(key("a").setWatchId(1)).create(key("a")).create(key("a"));
        watching.cancel(0);
        watching.cancel(77);
        watching.create(key("a"));
        client.put("a", "v");
        expect(
                "1@1 created",
                "0@1 created",
                "2@1 created",
                "0@1 canceled",
                "3@1 created",
                "1@2 a=2",
                "2@2 a=2",
                "3@2 a=2");
    }

    // etcd 14563
    @Test
    void refusalsDoNotEndWatchZero() {
        watching.create(key("a")).create(key("x").setWatchId(5)).skip();
        watching.create(range("b", "a")).create(key("a").setWatchId(5)).create(key("a").setStartRevision(-1));
        client.put("a", "v");
        expect(
                "-1@1 created canceled: mvcc: watcher range is empty",
                "-1@1 created canceled: mvcc: duplicate watch ID provided on the WatchStream",
                "-1@1 created canceled: etcdserver: mvcc: required revision has been compacted",
                "0@2 a=2");
        watching.create(key("a").setWatchId(-1));
        assertTrue(watching.next().startsWith("-1@2 created canceled: watch ID -1 is reserved"));
    }

    // Jepsen's report on etcd 3.4.3
    @Test
    void startRevisionZeroMeansNow() {
        member.loopPaused = true;
        watching.create(key("a"));
        client.put("a", "before the watch was created");
        member.loopPaused = false;
        watching.requestProgress();
        client.put("a", "after");
        expect("0@2 created", "-1@2", "0@3 a=3");
    }

    // etcd 20221
    @Test
    void futureWatchGetsNeitherOlderEventsNorProgress() {
        watching.create(key("a").setStartRevision(5).setProgressNotify(true)).skip();
        client.put("a", "v");
        member.log.bySnapshot(() -> client.put("a", "v"));
        watching.requestProgress();
        member.advance(INTERVAL);
        client.put("a", "v");
        expect();
        client.put("a", "v");
        watching.requestProgress();
        expect("0@5 a=5", "-1@5");
    }

    // etcd 15220
    @Test
    void progressFollowsQueuedAndStoredEvents() {
        client.put("a", "v");
        watching.create(key("b")).skip();
        watching.stream.setReady(false);
        client.put("b", "v");
        watching.create(key("a").setStartRevision(1).setProgressNotify(true)).requestProgress();
        member.advance(INTERVAL);
        expect();
        assertFalse(member.lastTake.isDone(), "requests wait while the client does not read");
        watching.stream.setReady(true);
        expect("0@3 b=3", "1@3 created", "1@3 a=2", "-1@3");
        assertTrue(member.lastTake.isDone());
    }

    @Test
    void progressCoversWritesThatTheLoopHasNotSeen() {
        watching.create(key("a")).skip();
        member.loopPaused = true;
        watching.requestProgress();
        client.put("a", "v");
        member.loopPaused = false;
        expect("0@2 a=2", "-1@2");
    }

    // etcd 17566
    @Test
    void progressComesForAWatchWithoutEvents() {
        watching.create(key("quiet").setProgressNotify(true))
                .create(key("busy").setProgressNotify(true))
                .create(key("quiet"))
                .skip();
        client.put("busy", "v");
        watching.requestProgress();
        member.advance(Duration.ofMinutes(9));
        expect("1@2 busy=2", "-1@2");
        member.advance(Duration.ofMinutes(2));
        expect("0@2");
        member.advance(INTERVAL);
        expect("0@2", "1@2");
    }

    // etcd 15271, 17247
    @Test
    void snapshotNeitherRepeatsNorSkipsEvents() {
        watching.create(key("a")).skip();
        client.put("a", "v");
        member.loopPaused = true;
        client.put("a", "v");
        member.log.bySnapshot(() -> client.put("a", "v"));
        client.put("a", "v");
        member.loopPaused = false;
        member.run();
        client.put("a", "v");
        expect("0@2 a=2", "0@3 a=3", "0@5 a=4 a=5", "0@6 a=6");
    }

    @Test
    void snapshotWithoutTheMissedHistoryCancels() {
        watching.create(key("a")).skip();
        member.log.bySnapshot(() -> {
            client.put("a", "v");
            member.compact(client.put("a", "v"));
        });
        expect("0@0 canceled compacted=3");
    }

    @Test
    void startBelowTheCompactionIsCreatedAndThenCancelled() {
        client.put("a", "v");
        member.compact(client.put("a", "v"));
        watching.create(key("a").setStartRevision(2));
        client.put("a", "v");
        watching.cancel(0);
        watching.cancel(0);
        expect("0@3 created", "0@0 canceled compacted=3", "0@4 canceled");
    }

    // etcd 18089, 19179
    @Test
    void deletionAtTheCompactionRevisionIsDelivered() {
        client.put("a", "v");
        long deleted = member.delete("a", "");
        watching.stream.setReady(false);
        watching.create(key("a").setStartRevision(deleted));
        member.compact(deleted);
        watching.stream.setReady(true);
        expect("0@3 created", "0@3 -a=3");
        watching.create(key("a").setStartRevision(deleted).setPrevKv(true));
        expect("1@3 created", "1@3 -a=3");
    }

    @Test
    void quietWatchSurvivesCompaction() {
        watching.create(key("quiet")).skip();
        watching.stream.setReady(false);
        client.put("other", "v");
        member.compact(client.put("other", "v"));
        client.put("quiet", "v");
        watching.stream.setReady(true);
        expect("0@4 quiet=4");
    }

    @Test
    void enablingV2AuthEndsBusyLaggingAndIdleStreams() {
        member.log.bySnapshot(() -> client.put("old", "v"));
        member.readersPaused = true;
        List<Watching> streams = List.of(
                watching.create(key("a")).skip(),
                new Watching(client).create(key("old").setStartRevision(1)).skip(),
                new Watching(client).create(key("idle")).skip());
        member.v2Access = Access.of(true, List.of(), List.of());
        member.log
                .propose(V3Command.newBuilder()
                        .setPut(PutRequest.newBuilder().setKey(TestClient.bytes("a")))
                        .build())
                .join();
        member.readersPaused = false;
        expect();
        member.advance(Duration.ofMillis(100));
        for (Watching ended : streams) {
            assertEquals(List.of(), ended.received());
            assertEquals(
                    V3Error.Code.UNAVAILABLE,
                    ended.stream.awaitEnd().orElseThrow().code());
        }
    }

    @Test
    void halfClosedStreamContinues() {
        watching.create(key("a")).skip().stream.halfClose();
        client.put("a", "v");
        expect("0@2 a=2");
    }

    @Test
    void streamThatRequiresALeaderOutlastsOnlyAnElection() {
        Watching strict = new Watching(client.requiringLeader()).create(key("a"));
        watching.create(key("a")).skip();
        member.log.hasLeader = false;
        member.advance(Duration.ofSeconds(2));
        assertEquals(2, member.metric("watch_stream"));
        member.advance(Duration.ofSeconds(2));
        assertEquals(Optional.of(V3Error.NO_LEADER), strict.stream.awaitEnd());
        client.put("a", "v");
        expect("0@2 a=2");
    }

    @Test
    void failedReadIsRepeatedAndThenEndsTheStream() {
        member.log.bySnapshot(() -> client.put("a", "v"));
        member.log.brokenViews = 1;
        watching.create(key("a").setStartRevision(1));
        expect("0@2 created", "0@2 a=2");
        member.log.brokenViews = 3;
        watching.create(key("a").setStartRevision(1));
        assertEquals(
                V3Error.Code.UNAVAILABLE,
                watching.stream.awaitEnd().orElseThrow().code());
    }

    @Test
    void limitsRefuseWatchesUntilOthersEnd() {
        ManualMember small = new ManualMember(16 << 10);
        Watching first =
                new Watching(small.client).create(key("a")).create(key("b")).skip();
        assertTrue(
                first.create(key("c")).next().contains("canceled: this stream has reached its limit of 2 v3 watches"));
        assertEquals(
                "0@1 created",
                new Watching(small.client).create(key("long".repeat(40))).next());
        Watching third = new Watching(small.client).create(key("a"));
        assertTrue(third.next().contains("canceled: this server has reached its limit of 4 v3 watches"));
        first.stream.close();
        assertEquals("0@1 created", third.create(key("a")).next());
        assertEquals(2, small.metric("watcher"));
        assertEquals(2, small.metric("watch_stream"));
    }
}
