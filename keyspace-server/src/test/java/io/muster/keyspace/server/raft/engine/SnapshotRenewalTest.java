package io.muster.keyspace.server.raft.engine;

import static io.muster.keyspace.server.raft.engine.BenchNode.SECOND;
import static io.muster.keyspace.server.raft.engine.BenchNode.entry;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.microraft.model.log.LogEntry;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.FileDisk;
import io.muster.keyspace.server.log.MemberIdentity;
import io.muster.keyspace.server.log.Retention;
import io.muster.keyspace.server.log.SegmentSizes;
import io.muster.keyspace.server.log.SnapshotMeta;
import io.muster.keyspace.server.log.Storage;
import io.muster.keyspace.server.loop.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots are taken every 100 entries. The disk loses some of them.
class SnapshotRenewalTest {
    private static final EngineSettings SETTINGS = ScriptedMember.quiet(100);
    private static final ScriptedLeader LEADER = new ScriptedLeader(SECOND, 1);
    private static final byte[] STATE = {1, 2, 3};

    private final List<Long> taken = new ArrayList<>();
    private final List<SnapshotPart> parts = new ArrayList<>();

    @TempDir
    private Path root;

    private Storage storage;
    private SnapshotSaver saver;
    private BenchNode bench;
    private SnapshotRenewal renewal;

    @BeforeEach
    void start() {
        MemberInfo self = new MemberInfo(1, "m1", List.of(), List.of());
        DataDir dataDir = DataDir.open(root, null, new MemberIdentity(0xC1, 1, List.of(self)));
        storage = Storage.open(dataDir, new FileDisk(), SegmentSizes.DEFAULT, Retention.DEFAULT);
        Consumer<Throwable> halt = fault -> {
            throw new AssertionError(fault);
        };
        saver = new SnapshotSaver(storage, Scheduler.SYSTEM, halt);
        bench = BenchNode.founded(new Saving(), SETTINGS.snapshotEntries());
        DiskWait wait = new DiskWait(
                new EngineClock(SETTINGS.heartbeat(), System::nanoTime), Duration.ofHours(1), System::nanoTime);
        EngineStore store = new EngineStore(storage, saver, wait, halt, () -> 0);
        renewal = new SnapshotRenewal(bench.inner(), store, storage.snapshots(), SETTINGS);
    }

    @AfterEach
    void stop() {
        saver.close();
        storage.close();
    }

    @Test
    void aSoundSnapshotIsKept() throws IOException {
        apply(1, 150);
        assertArrayEquals(STATE, parts.getLast().bytes());
        tick();
        assertEquals(List.of(100L), taken);
    }

    @Test
    void anotherOneIsTakenAsSoonAsItKeepsItsDistance() throws IOException {
        apply(1, 100);
        loseNewest();
        apply(101, 109);
        tick();
        assertEquals(List.of(100L), taken);
        apply(110, 110);
        tick();
        assertEquals(List.of(100L, 110L), taken);
        assertArrayEquals(STATE, parts.getLast().bytes());
    }

    @Test
    void aDiskThatSpoilsOneAfterTheOtherGetsNoMoreThanUsual() throws IOException {
        apply(1, 150);
        loseNewest();
        tick();
        loseNewest();
        apply(151, 180);
        tick();
        assertEquals(List.of(100L, 150L), taken);
        apply(181, 200);
        tick();
        assertEquals(List.of(100L, 150L, 200L), taken);
        assertArrayEquals(STATE, parts.getLast().bytes());
    }

    private void tick() {
        renewal.tick();
        bench.tasks.runAll();
    }

    private void apply(long first, long last) {
        LogEntry[] entries = LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, 1))
                .toArray(LogEntry[]::new);
        bench.receive(LEADER.append(first - 1, first == 1 ? 0 : 1, last, entries));
    }

    // It is found out when a part is to be sent.
    private void loseNewest() throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("member/snap"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".snap"))
                    .max(Path::compareTo)
                    .orElseThrow());
        }
        assertNull(parts.getLast().bytes());
    }

    private final class Saving extends BenchNode.Forgetful {
        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            SnapshotMeta meta = new SnapshotMeta(index, 1, new SnapshotMeta.Group(0, List.of(1L), List.of(1L)));
            try {
                SnapshotSource source = SnapshotSource.of(storage.save(meta, out -> out.write(STATE)));
                SnapshotPart.of(source, STATE.length, 1 << 20).forEach(part -> {
                    parts.add(part);
                    chunks.accept(part);
                });
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            taken.add(index);
        }
    }
}
