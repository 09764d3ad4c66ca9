package io.muster.mvcc.check;

import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import org.junit.jupiter.api.Test;

class WatchStreamCheckTest {
    private static final WatchResponse CREATED = reply(2).setCreated(true).build();

    private final WrittenHistory history =
            new WrittenHistory().write(1, "a=1").write(2, "a=2", "b=2").write(3, "b=3");

    @Test
    void wholeRevisionsInOrderAreAccepted() {
        watch(2, CREATED, events(2), progress(2), events(3, 4), progress(4));
        watch(0, CREATED, events(3));
        history.assertViolations();
    }

    @Test
    void filteredEventsAreCoveredByProgress() {
        WatchCreateRequest deletes = RandomRequests.watchAll(2).toBuilder()
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .build();
        history.watch(9, deletes, CREATED, progress(4)).assertViolations();
        history.watch(9, deletes, CREATED, events(2)).assertViolations("a watch event differs from the history");
    }

    @Test
    void gapsAndSplitRevisionsAreFound() {
        watch(2, CREATED, events(2), events(4));
        watch(2, CREATED, events(3));
        watch(3, CREATED, events(3).toBuilder().removeEvents(1).build());
        history.assertViolations("a watch skips events", "a watch skips events", "a watch skips events");
    }

    @Test
    void repeatedReorderedAndOldEventsAreFound() {
        watch(2, CREATED, events(2), events(2));
        watch(2, CREATED, events(3, 2));
        watch(0, CREATED, events(2));
        String kind = "watch events are repeated or out of order";
        history.assertViolations(kind, kind, kind);
    }

    @Test
    void untruthfulProgressIsFound() {
        watch(2, CREATED, events(2), progress(3));
        watch(2, CREATED, reply(2).build());
        watch(2, CREATED, events(2, 3), progress(2));
        watch(4, CREATED, progress(2));
        history.assertViolations(
                "watch progress overtakes events",
                "watch progress overtakes events",
                "watch progress goes back",
                "watch progress goes back");
    }

    @Test
    void onlyCompactionRemovesThePreviousValue() {
        WatchResponse.Builder bare = events(4).toBuilder();
        bare.getEventsBuilder(0).clearPrevKv();
        watch(4, CREATED, bare.build());
        history.compact(4, 3).assertViolations("a watch event differs from the history");
        history.compact(5, 4).assertViolations();
    }

    @Test
    void onlyCompactionBeyondItsPositionCancelsAWatch() {
        WatchResponse canceled =
                reply(4).setCanceled(true).setCompactRevision(3).build();
        watch(2, CREATED, canceled);
        history.assertViolations("a watch was canceled without a reason");
        history.compact(4, 3).assertViolations();
        watch(3, CREATED, canceled);
        watch(2, CREATED, canceled, events(2));
        history.assertViolations(
                "a watch was canceled without a reason", "a watch response belongs to no active watch");
    }

    private void watch(long start, WatchResponse... responses) {
        history.watch(9, RandomRequests.watchAll(start), responses);
    }

    private WatchResponse events(long... revisions) {
        WatchResponse.Builder response = reply(4);
        for (long revision : revisions) {
            response.addAllEvents(history.eventsAt(revision));
        }
        return response.build();
    }

    private static WatchResponse progress(long revision) {
        return reply(revision).setWatchId(WatchLog.ALL_WATCHES).build();
    }

    private static WatchResponse.Builder reply(long revision) {
        return WatchResponse.newBuilder()
                .setWatchId(1)
                .setHeader(ResponseHeader.newBuilder().setRevision(revision));
    }
}
