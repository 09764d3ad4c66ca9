package io.muster.mvcc.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RangeIndexTest {
    private final Random random = new Random(1);
    private final RangeIndex<Integer> index = new RangeIndex<>(random::nextLong);

    private record Entry(int id, KeyRange range, RangeIndex.Group<Integer> group) {}

    @Test
    void findsWhatAScanFinds() {
        List<Entry> entries = new ArrayList<>();
        for (int id = 0; id < 3000; id++) {
            if (random.nextInt(200) < entries.size()) {
                Entry gone = entries.remove(random.nextInt(entries.size()));
                index.remove(gone.group(), gone.id());
            } else {
                KeyRange range = random.nextBoolean() ? KeyRange.single(key()) : KeyRange.of(key(), key());
                entries.add(new Entry(
                        id, range, index.add(new Interest(range, false, false, random.nextBoolean(), false), id)));
            }
            ByteString key = key();
            assertEquals(
                    entries.stream()
                            .filter(entry -> entry.range().contains(key))
                            .map(Entry::id)
                            .toList(),
                    find(key));
        }
    }

    // An unbalanced tree would overflow the stack.
    @Test
    void staysBalancedWithAscendingKeys() {
        for (int id = 100_000; id < 150_000; id++) {
            KeyRange key = KeyRange.single(ByteString.copyFromUtf8("k" + id));
            index.add(new Interest(key, false, false, false, false), id);
        }
        assertEquals(List.of(149_999), find(ByteString.copyFromUtf8("k149999")));
    }

    private List<Integer> find(ByteString key) {
        List<Integer> found = new ArrayList<>();
        index.visit(key, group -> found.addAll(group.members()));
        return found.stream().sorted().toList();
    }

    private ByteString key() {
        byte[] key = new byte[1 + random.nextInt(2)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (51 * random.nextInt(6));
        }
        return ByteString.copyFrom(key);
    }
}
