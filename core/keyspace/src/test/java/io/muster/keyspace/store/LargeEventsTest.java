package io.muster.keyspace.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.fixture.StoreImages;
import io.muster.keyspace.wire.SnapshotCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Values that are large together must not stay for as long as a thousand events last.
@Tag("integration")
class LargeEventsTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Watch.Listener NOBODY = new Watch.Listener() {
        @Override
        public void onEvent(Event event) {}

        @Override
        public void onClosed(String reason) {}
    };

    @Test
    void theHistoryIsBoundedByWhatItsEventsKeep() {
        Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
        for (int i = 0; i < 40; i++) {
            set(store, "/large", "x".repeat(1 << 20));
        }
        List<HistorySlot> history = store.image().history();
        long length = history.stream().mapToLong(HistorySlot::length).sum();
        assertTrue(length <= 16 << 20, "the history keeps " + length + " characters");
        assertEquals(40, history.getLast().index());

        var refused = assertInstanceOf(Watch.Refused.class, watch(store, 1));
        assertEquals(ErrorCode.EVENT_INDEX_CLEARED, refused.failure().code());
        assertInstanceOf(Watch.Answered.class, watch(store, history.getFirst().index()));
    }

    @Test
    void theNewestEventIsKeptHoweverLargeItIs() {
        Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
        set(store, "/a", "1");
        set(store, "/large", "x".repeat(17 << 20));
        assertEquals(
                List.of(2L),
                store.image().history().stream().map(HistorySlot::index).toList());
        assertInstanceOf(Watch.Answered.class, watch(store, 2));
    }

    @Test
    void aThousandSmallEventsAreKept() {
        Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
        for (int i = 0; i < 1_100; i++) {
            set(store, "/a", "x".repeat(8_000));
        }
        assertEquals(1_000, store.image().history().size());
    }

    /// What a member of an earlier build kept is cut to what one keeps that has seen the same events.
    @Test
    void aLongerHistoryInASnapshotEndsAlike() {
        Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
        List<HistorySlot> all = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            set(store, "/large", "x".repeat(1 << 20));
            all.add(store.image().history().getLast());
        }
        StoreImage image = store.image();
        StoreImage earlier =
                new StoreImage(image.index(), image.logTime(), image.root(), image.members(), all, image.access());
        Store restored = new Store(Store.DEFAULT_HISTORY_SIZE);
        restored.restore(SnapshotCodec.decode(StoreImages.encode(earlier)));
        assertArrayEquals(StoreImages.encode(image), StoreImages.encode(restored.image()));
        assertEquals(7, restored.image().history().size());
    }

    private static void set(Store store, String key, String value) {
        store.apply(new Entry(NOON, List.of(new Command.Set(Key.of(key), false, value, null, false))));
    }

    private static Watch watch(Store store, long since) {
        return store.watch(new WatchRequest(Key.ROOT, true, false, since), NOBODY);
    }
}
