package io.muster.member.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.wire.EntryCodec;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.v3.V3Entry;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EntrySplitterTest {
    private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
    private static final Command V3 = new Command.V3(new byte[] {1, 2});

    private final EntrySplitter entries = new EntrySplitter(new Store(10));

    @Test
    void theV3ClockIgnoresCorrectionsOfTheLogsClock() {
        assertEquals(NOON, apply(1, NOON, V3).time());
        Instant earlier = NOON.minusSeconds(3600);
        entries.apply(2, new Entry(earlier, List.of(new Command.SetClock(earlier))));
        V3Entry later = apply(3, earlier.plusSeconds(5), V3);
        assertEquals(NOON.plusSeconds(5), later.time());
        assertEquals(1, later.previous());
    }

    @Test
    void anIndexBumpConcernsOnlyAStoreThatIsInUse() {
        entries.apply(1, new Entry(NOON, List.of(new Command.BumpIndex())));
        assertEquals(V3Mark.NONE, entries.mark());
        assertEquals(0, apply(2, NOON, V3).leastRevision());
        assertTrue(apply(3, NOON, new Command.BumpIndex()).leastRevision() > RestoredIndex.FIXED_BUMP);
    }

    @Test
    void batchesWithV3CommandsHaveTheirOwnFormats() {
        byte[] encoded = EntryCodec.encodeBatch(List.of(new Command.BumpIndex(), V3));
        assertEquals(6, encoded[0]);
        assertArrayEquals(
                new byte[] {1, 2},
                ((Command.V3) EntryCodec.decodeBatch(encoded, 0).getLast()).encoded());
        assertTrue(EntryCodec.setsClock(EntryCodec.encodeBatch(List.of(V3, new Command.SetClock(NOON)))[0]));
    }

    private V3Entry apply(long index, Instant time, Command command) {
        return Objects.requireNonNull(
                entries.apply(index, new Entry(time, List.of(command))).v3());
    }
}
