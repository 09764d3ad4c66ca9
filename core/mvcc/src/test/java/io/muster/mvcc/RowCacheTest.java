package io.muster.mvcc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowCacheTest {
    private static final int KEYS = 600;

    private final RowCache cache = new RowCache(256 << 10, 64);

    @Test
    void returnsTheLastValueOrNothingWhileTheRingWraps() {
        Random random = new Random(43);
        Map<Integer, byte @Nullable []> last = new HashMap<>();
        int hits = 0;
        int steps = 50_000;
        for (int step = 0; step < steps; step++) {
            int written = random.nextInt(KEYS);
            int size = random.nextInt(50) == 0 ? RowCache.MAX_ROW_BYTES - random.nextInt(12) : random.nextInt(300) - 20;
            byte[] value = size < 0 ? null : new byte[size];
            if (value != null) {
                random.nextBytes(value);
            }
            last.put(written, value);
            cache.put(key(written), value, step);

            int read = random.nextInt(KEYS);
            RowCache.Row row = cache.get(key(read), step);
            if (row != null) {
                hits++;
                assertArrayEquals(last.get(read), row.value(), "step " + step);
            }
        }
        assertTrue(hits > steps / 2 && hits < steps * 0.95, hits + " hits");
    }

    @Test
    void growsOnlyForRowsThatAreRead() {
        RowCache large = new RowCache(16 << 20, 64);
        IntFunction<byte[]> value = number -> Arrays.copyOf(key(number), 1000);
        int rows = 8000;
        for (int i = 0; i < 3 * rows; i++) {
            large.put(key(i), value.apply(i), 0);
        }
        assertNull(large.get(key(2 * rows), 0));

        for (int i = 0; i < rows; i++) {
            large.missed(1000);
            large.put(key(i), value.apply(i), 0);
        }
        for (int i = 0; i < rows; i++) {
            assertArrayEquals(
                    value.apply(i), Objects.requireNonNull(large.get(key(i), 0)).value());
        }
    }

    @Test
    void hidesARowFromEarlierStates() {
        cache.put(key(1), key(2), 7);

        assertNull(cache.get(key(1), 6));
        assertNotNull(cache.get(key(1), 7));
    }

    private static byte[] key(int number) {
        return ("key" + number).getBytes(StandardCharsets.US_ASCII);
    }
}
