package io.muster.keyspace.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.SnapshotCodec;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class RestoredIndexTest {
    private static final Instant SAVED = Instant.parse("2030-01-01T00:00:00Z");
    private static final Command WRITE = new Command.Set(Key.of("/a"), false, "1", null, false);

    @Test
    void indexIncreasesWithEachRestoreWhicheverImageIsUsed() {
        StoreImage oldest = original();
        StoreImage first = restored(oldest, SAVED.plusSeconds(10));
        StoreImage second = restored(first, SAVED.plusSeconds(20));
        StoreImage third = restored(oldest, SAVED.plusSeconds(30));
        assertTrue(oldest.index() < first.index() && first.index() < second.index() && second.index() < third.index());
        assertEquals(third.index() - 1, third.cluster().restoredIndex());
    }

    @Test
    void onlyTheFirstEntryBumps() {
        Store store = load(restored(original(), SAVED));
        long index = store.index();
        store.apply(new Entry(SAVED.plusSeconds(60), List.of(WRITE)));
        assertEquals(index + 1, store.index());
    }

    @Test
    void clockThatIsNotSetGivesTheFixedBump() {
        assertEquals(7 + RestoredIndex.FIXED_BUMP, RestoredIndex.after(7, Instant.EPOCH));
    }

    @Test
    void indexFromAClockThatWasAheadGivesTheFixedBump() {
        long ahead = RestoredIndex.after(7, SAVED.plusSeconds(86_400));
        assertEquals(ahead + RestoredIndex.FIXED_BUMP, RestoredIndex.after(ahead, SAVED));
    }

    @Test
    void indexAboveTheMaximumCanBeKept() {
        StoreImage image = restored(RestoredIndex.bump(original(), RestoredIndex.MAX - 1), SAVED);
        assertEquals(image.index(), RestoredIndex.bump(image, 0).index());
    }

    @Test
    void explicitBumpIsExactAndRecorded() {
        Store store = load(RestoredIndex.bump(original(), 50));
        store.apply(new Entry(SAVED, List.of(WRITE)));
        assertEquals(52, store.index());
        assertEquals(51, store.cluster().restoredIndex());
    }

    @Test
    void causeNamesTheHighestIndex() {
        assertEquals(RestoredIndex.MAX, RestoredIndex.inCause(RestoredIndex.cause(RestoredIndex.MAX)));
    }

    @Test
    void everyKindOfRestoreKeepsWhetherKeysHaveChanged() {
        List<UnaryOperator<StoreImage>> restores = List.of(
                image -> applied(RestoredIndex.bump(image), new Command.Expire()),
                image -> RestoredIndex.bump(image, 50),
                image -> applied(image, new Command.BumpIndex()));
        StoreImage emptied = applied(original(), new Command.Delete(Key.of("/a"), false, false));
        StoreImage unused = applied(new Store(10).image(), new Command.SetVersions(Map.of(1L, 2)));
        for (UnaryOperator<StoreImage> restore : restores) {
            Store store = load(restore.apply(restore.apply(emptied)));
            assertTrue(store.survey(SAVED).hasChanges());
            assertEquals(List.of(), store.survey(SAVED).changes(Key.ROOT));
            var request = new WatchRequest(Key.ROOT, true, false, store.index());
            assertInstanceOf(Watch.Refused.class, store.watch(request, new Unheard()));
            assertFalse(load(restore.apply(unused)).survey(SAVED).hasChanges());
        }
    }

    @Test
    void changesOfMembersDoNotDisplaceThatFact() {
        StoreImage image = original();
        for (int i = 0; i < 12; i++) {
            image = applied(image, new Command.Adopt(image.members(), image.access()));
        }
        assertEquals(List.of(), load(image).survey(SAVED).changes(Key.ROOT));
        assertTrue(load(image).survey(SAVED).hasChanges());
    }

    private static final class Unheard implements Watch.Listener {
        @Override
        public void onEvent(Event event) {}

        @Override
        public void onClosed(String reason) {}
    }

    private static StoreImage applied(StoreImage image, Command command) {
        Store store = load(image);
        store.apply(new Entry(SAVED, List.of(command)));
        return store.image();
    }

    private static StoreImage original() {
        Store store = new Store(10);
        store.apply(new Entry(SAVED, List.of(new Command.SetVersions(Map.of(1L, 2)), WRITE)));
        return store.image();
    }

    private static StoreImage restored(StoreImage image, Instant time) {
        Store store = load(RestoredIndex.bump(image));
        store.apply(new Entry(time, List.of(WRITE)));
        return store.image();
    }

    private static Store load(StoreImage image) {
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.encode(image, bytes::write);
        Store store = new Store(10);
        store.restore(SnapshotCodec.decode(bytes.toByteArray()));
        return store;
    }
}
