package io.muster.member.users;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.LockKeys;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class V2UseTest {
    private static final int HISTORY_SIZE = 4;
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final Store store = new Store(HISTORY_SIZE);

    @ParameterizedTest
    @ValueSource(strings = {"/locks/job", "/locks/a/_b", "/elections/front"})
    void companionIsNoUseWhileHeldOrAfterwards(String directory) {
        Key companion = LockKeys.companion(Key.of(directory), 1);
        apply(new Command.Create(companion, false, "", TTL));
        assertFalse(isUsed(store.image()));
        for (int i = 0; i < HISTORY_SIZE; i++) {
            apply(new Command.Update(companion, false, "", TTL, true));
        }
        assertFalse(isUsed(store.image()));

        store.apply(new Entry(NOW.plus(TTL.multipliedBy(2)), List.of(new Command.Expire())));

        assertFalse(isUsed(store.image()));
        assertFalse(isUsed(RestoredIndex.bump(store.image(), 50)));
    }

    @Test
    void removalOfACompanionsDirectoriesIsNoUse() {
        Key companion = LockKeys.companion(Key.of("/locks/job"), 1);
        apply(new Command.Create(companion, false, "", TTL));
        for (Key key = companion; !key.isRoot(); key = key.parent()) {
            apply(new Command.Delete(key, true, false));
        }

        assertFalse(V2Use.hasKeys(store.survey(NOW)));
        assertFalse(isUsed(store.image()));
    }

    @Test
    void releasedV2LockRemainsAUseWhenCompanionsFillTheHistory() {
        Key entry = Key.of("/locks/job/00000000000000000001");
        apply(new Command.Create(entry, false, "", TTL));
        apply(new Command.Delete(entry, false, false));
        for (int id = 0; id < HISTORY_SIZE; id++) {
            apply(new Command.Create(LockKeys.companion(entry.parent(), id), false, "", TTL));
        }

        assertTrue(isUsed(store.image()));
        assertTrue(isUsed(RestoredIndex.bump(store.image(), 50)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/locks", "/locks/job/_own", "/elections/a/b", "/app/0-v3-1"})
    void otherKeyIsAUseEvenWithoutAHistory(String key) {
        apply(new Command.Create(Key.of(key), false, "", null));
        StoreImage image = store.image();

        assertTrue(isUsed(new StoreImage(
                image.index(), NOW, image.root(), image.members(), List.of(), image.access(), image.cluster())));
    }

    private void apply(Command command) {
        store.apply(new Entry(NOW, List.of(command)));
    }

    private static boolean isUsed(StoreImage image) {
        Store loaded = new Store(HISTORY_SIZE);
        loaded.restore(image);
        return V2Use.hasHadKeys(loaded.survey(NOW));
    }
}
