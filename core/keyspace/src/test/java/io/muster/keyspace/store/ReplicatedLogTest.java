package io.muster.keyspace.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.keyspace.fixture.StoreImages;
import io.muster.keyspace.wire.EntryCodec;
import io.muster.keyspace.wire.SnapshotCodec;
import io.muster.keyspace.wire.StoreDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// One log, several members: whatever each lived through, equal entries end in equal bytes. `-Dseed=N` replays a run.
class ReplicatedLogTest {
    private static final int HISTORY_SIZE = 20;

    @Test
    void membersThatAppliedTheSameEntriesHaveTheSameSnapshot() {
        long first = Long.getLong("seed", new Random().nextLong());
        for (long seed = first; seed < first + 60; seed++) {
            try {
                simulate(new Random(seed));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("replay with -Dseed=" + seed, e);
            }
        }
    }

    private static void simulate(Random random) {
        var commands = new RandomCommands(random);
        var leader = new Store(HISTORY_SIZE);
        List<Member> members = List.of(new Member(), new Member(), new Member());
        List<Logged> log = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            Entry entry = commands.entry(leader.index());
            leader.apply(entry);
            log.add(new Logged(entry.time(), EntryCodec.encodeBatch(entry.commands())));
            for (Member member : members) {
                switch (random.nextInt(20)) {
                    case 0 -> member.restart();
                    case 1 -> member.install(StoreImages.encode(leader.image()), log.size());
                    case 2, 3, 4 -> member.catchUp(log, random.nextInt(log.size() + 1));
                    default -> {}
                }
            }
        }
        byte[] expected = StoreImages.encode(leader.image());
        for (Member member : members) {
            member.catchUp(log, log.size());
            assertArrayEquals(expected, StoreImages.encode(member.store.image()));
            assertEquals(leader.nextExpiry(), member.store.nextExpiry());
            assertEquals(new StoreDigest(leader).compute(), new StoreDigest(member.store).compute());
            assertFalse(TreeDigest.isDamaged(member.store.root(), () -> false));
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Logged(Instant time, byte[] batch) {
        Entry decode() {
            return new Entry(time, EntryCodec.decodeBatch(batch, 0));
        }
    }

    /// A member that reads the log at its own pace, restarts from its own snapshots, and is helped with the leader's.
    private static final class Member {
        private Store store = new Store(HISTORY_SIZE);
        private int applied;

        void catchUp(List<Logged> log, int end) {
            while (applied < end) {
                store.apply(log.get(applied++).decode());
            }
        }

        void restart() {
            byte[] snapshot = StoreImages.encode(store.image());
            store = new Store(HISTORY_SIZE);
            store.restore(SnapshotCodec.decode(snapshot));
        }

        void install(byte[] snapshot, int end) {
            store.restore(SnapshotCodec.decode(snapshot));
            applied = end;
        }
    }
}
