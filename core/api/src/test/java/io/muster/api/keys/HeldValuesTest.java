package io.muster.api.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Read;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.keyspace.store.LocalKeyspace;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class HeldValuesTest {
    private static final String VALUE = "x".repeat(200_000);

    private final Keyspace keyspace = new LocalKeyspace(new ManualClock());
    private final Set<Integer> disconnected = new TreeSet<>();
    private long nanos;
    private final HeldValues values = new HeldValues(keyspace, 2L * VALUE.length(), () -> nanos);

    @Test
    void slowReadersOfTheOldestOutdatedValuesAreDisconnected() {
        Event done = writeAndRead("/k");
        Runnable finished = () -> disconnected.add(-1);
        values.hold(done, finished);
        values.release(done, finished);
        for (int i = 0; i < 5; i++) {
            hold(i, "/k", Duration.ofSeconds(1));
        }

        assertEquals(List.of(0, 1), List.copyOf(disconnected));
    }

    @Test
    void currentValuesAndPromptReadersDoNotCount() {
        for (int i = 0; i < 5; i++) {
            hold(i, "/k" + i, Duration.ofSeconds(1));
        }
        for (int i = 5; i < 10; i++) {
            hold(i, "/k", Duration.ZERO);
        }

        assertEquals(Set.of(), disconnected);
    }

    private void hold(int reader, String key, Duration time) {
        values.hold(writeAndRead(key), () -> disconnected.add(reader));
        nanos += time.toNanos();
    }

    private Event writeAndRead(String path) {
        Key key = Key.of(path);
        keyspace.submit(new Command.Set(key, false, VALUE, null, false)).join();
        return (Event) keyspace.get(new Read(key, false, false, Read.Consistency.LOCAL))
                .join();
    }
}
