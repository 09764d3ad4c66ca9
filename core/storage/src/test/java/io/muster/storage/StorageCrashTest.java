package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Ends a process again and again at moments of chance, with or without a loss of power and also by a force that fails,
/// and looks whether the log remembers everything that it had said it would keep, and nothing that never was. What one
/// process was told when it began counts as promised, too: it may have acted on it.
@Tag("integration")
class StorageCrashTest {
    private static final long RUNS = Long.getLong("crash.seeds", 400);
    private static final int CRASHES = 8;
    private static final int STEPS = 40;

    /// What a log may hold: the vote, where it begins, up to where it is known to be agreed on, and a number for each
    /// entry.
    private record State(LogRecord.Vote vote, long snapshot, long committed, TreeMap<Long, Long> entries) {
        State after(LogRecord record) {
            TreeMap<Long, Long> next = new TreeMap<>(entries);
            return switch (record) {
                case LogRecord.Vote newest -> new State(newest, snapshot, committed, next);
                case LogRecord.Entry entry -> {
                    next.put(entry.index(), ByteBuffer.wrap(entry.payload()).getLong());
                    yield new State(vote, snapshot, committed, next);
                }
                case LogRecord.Truncated truncated -> {
                    next.tailMap(truncated.fromIndex(), true).clear();
                    yield new State(vote, snapshot, committed, next);
                }
                case LogRecord.Committed newest -> new State(vote, snapshot, newest.index(), next);
                case LogRecord.Replaced replaced -> from(replaced.index());
                case LogRecord.Head _ -> throw new IllegalStateException("the log writes that itself");
            };
        }

        State from(long newest) {
            TreeMap<Long, Long> left = new TreeMap<>(entries);
            left.headMap(newest, true).clear();
            return new State(vote, newest, Math.max(committed, newest), left);
        }

        long last() {
            return entries.isEmpty() ? snapshot : entries.lastKey();
        }
    }

    @Test
    void nothingThatWasForcedIsLostAndNothingElseAppears() {
        for (long run = 0; run < RUNS; run++) {
            crashAgainAndAgain(Long.getLong("crash.seed", run));
        }
    }

    private static void crashAgainAndAgain(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        SimulatedDisk disk = new SimulatedDisk();
        MemberInfo self = new MemberInfo(7, "m7", List.of(), List.of());
        MemberFiles files = new SimulatedFiles(Path.of("/m7")).open(new MemberIdentity(0xC1, 7, List.of(self)));
        // Every state that the disk may hold: the last one that was forced, and those since.
        List<State> possible = new ArrayList<>(List.of(new State(new LogRecord.Vote(0, 0), 0, 0, new TreeMap<>())));
        for (int crash = 0; crash < CRASHES; crash++) {
            if (random.nextInt(3) == 0) {
                disk.failAtForce(random.nextInt(60));
            } else {
                disk.stopAtForce(random.nextInt(60));
            }
            try (Storage storage = Storage.open(files, disk, new SegmentSizes(4096, 16384), new Retention(2, 1))) {
                State found = recovered(storage);
                List<State> candidates = possible.stream()
                        .map(state -> state.from(found.snapshot()))
                        .toList();
                assertTrue(
                        candidates.contains(found),
                        () -> "seed " + seed + ": found " + found + ", possible were " + candidates);
                possible.clear();
                possible.add(found);
                write(storage, random, possible);
            } catch (IOException | UnusableDataDir end) {
                assertTrue(
                        String.valueOf(end.getMessage()).matches(".*(Input/output error|the process has ended)"),
                        () -> "seed " + seed + ": " + end);
            }
            if (random.nextBoolean()) {
                disk.crash(random);
            } else {
                disk.restart(random);
            }
        }
    }

    private static void write(Storage storage, RandomGenerator random, List<State> possible) throws IOException {
        State now = possible.getFirst();
        for (int step = random.nextInt(STEPS); step > 0; step--) {
            switch (random.nextInt(12)) {
                case 0 -> {
                    LogRecord vote = new LogRecord.Vote(now.vote().term() + 1, random.nextLong(3));
                    now = append(storage, now, vote, possible);
                    now = flushed(storage, now, possible);
                }
                case 1 -> {
                    if (now.last() > now.committed()) {
                        long from = now.committed() + 1 + random.nextLong(now.last() - now.committed());
                        now = append(storage, now, new LogRecord.Truncated(from), possible);
                    }
                }
                case 2 -> {
                    now = flushed(storage, now, possible);
                    if (now.last() > now.snapshot()) {
                        long index = now.snapshot() + 1 + random.nextLong(now.last() - now.snapshot());
                        save(storage, index, random);
                        now = now.from(index);
                        possible.clear();
                        possible.add(now);
                    }
                }
                case 3, 4 -> now = flushed(storage, now, possible);
                case 5 -> {
                    if (now.last() > now.committed()) {
                        long index = now.committed() + 1 + random.nextLong(now.last() - now.committed());
                        now = append(storage, now, new LogRecord.Committed(index), possible);
                    }
                }
                case 6 -> {
                    // received from another member: it may cover what is not forced here, or never came
                    long index = now.committed() + 1 + random.nextLong(now.last() - now.committed() + 3);
                    save(storage, index, random);
                    possible.replaceAll(state -> state.from(index));
                    now = append(storage, now, new LogRecord.Replaced(index, 1), possible);
                }
                default -> {
                    byte[] payload = new byte[8 + random.nextInt(1200)];
                    ByteBuffer.wrap(payload).putLong(random.nextLong());
                    now = append(storage, now, new LogRecord.Entry(now.last() + 1, 1, payload), possible);
                }
            }
        }
    }

    private static void save(Storage storage, long index, RandomGenerator random) throws IOException {
        SnapshotMeta.Group group = new SnapshotMeta.Group(0, List.of(7L), List.of(7L));
        byte[] state = new byte[random.nextInt(3000)];
        storage.save(new SnapshotMeta(index, 1, group), out -> out.write(state));
    }

    private static State append(Storage storage, State now, LogRecord record, List<State> possible) throws IOException {
        State next = now.after(record);
        possible.add(next);
        storage.log().append(record);
        return next;
    }

    private static State flushed(Storage storage, State now, List<State> possible) throws IOException {
        storage.log().flush();
        possible.clear();
        possible.add(now);
        return now;
    }

    private static State recovered(Storage storage) throws IOException {
        TreeMap<Long, Long> entries = new TreeMap<>();
        storage.replay(entry ->
                entries.put(entry.index(), ByteBuffer.wrap(entry.payload()).getLong()));
        long snapshot = storage.recovered()
                .snapshot()
                .map(found -> found.meta().index())
                .orElse(0L);
        long committed = Math.max(snapshot, storage.recovered().committed());
        return new State(storage.recovered().vote(), snapshot, committed, entries);
    }
}
