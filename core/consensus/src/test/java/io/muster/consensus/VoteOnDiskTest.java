package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.storage.LogRecord;
import io.muster.storage.MemberFiles;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.SegmentSizes;
import io.muster.storage.SimulatedDisk;
import io.muster.storage.SimulatedFiles;
import io.muster.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member votes, and then loses power, and by chance what it had not forced. If the vote were gone, it could give
/// another one in the same term, and the group could have two leaders.
class VoteOnDiskTest {
    private static final int TRIALS = 20;

    @TempDir
    private Path root;

    @Test
    void aVoteIsNotForgottenWhenThePowerFailsRightAfterIt() {
        for (int seed = 0; seed < TRIALS; seed++) {
            SimulatedDisk disk = new SimulatedDisk();
            withStorage(disk, storage -> {
                EngineStore store = store(storage);
                store.persistAndFlushTerm(MODELS.createRaftTermPersistentStateBuilder()
                        .setTerm(3)
                        .setVotedFor(SECOND)
                        .build());
                disk.stop();
            });
            disk.crash(chance(seed));
            String trial = "seed " + seed;
            withStorage(
                    disk,
                    storage -> assertEquals(
                            new LogRecord.Vote(3, 2), storage.recovered().vote(), trial));
        }
    }

    /// The disk did not take the vote, and the member halted before it gave it. The next process may find it all the
    /// same, and answer with it when it is asked again.
    @Test
    void aVoteThatIsFoundAfterAFailedForceIsNotForgottenLater() {
        int found = 0;
        for (int seed = 0; seed < TRIALS; seed++) {
            RandomGenerator random = chance(seed);
            SimulatedDisk disk = new SimulatedDisk();
            withStorage(disk, storage -> {
                disk.failAtForce(0);
                assertThrows(IOException.class, () -> {
                    storage.log().append(new LogRecord.Vote(3, 2));
                    storage.log().flush();
                });
            });
            disk.restart(random);
            LogRecord.Vote[] told = new LogRecord.Vote[1];
            withStorage(disk, storage -> told[0] = storage.recovered().vote());
            found += told[0].term() == 3 ? 1 : 0;
            disk.crash(random);
            String trial = "seed " + seed;
            withStorage(
                    disk, storage -> assertEquals(told[0], storage.recovered().vote(), trial));
        }
        assertTrue(found > 0, "it was never found");
    }

    private static RandomGenerator chance(int seed) {
        return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    private void withStorage(SimulatedDisk disk, Consumer<Storage> use) {
        MemberInfo self = new MemberInfo(7, "m7", List.of(), List.of());
        try (MemberFiles dataDir = new SimulatedFiles(root).open(new MemberIdentity(0xC1, 7, List.of(self)));
                Storage storage = Storage.open(dataDir, disk, new SegmentSizes(4096, 16384), Retention.DEFAULT)) {
            use.accept(storage);
        }
    }

    private static EngineStore store(Storage storage) {
        Consumer<Throwable> halt = fault -> {
            throw new AssertionError("halted", fault);
        };
        DiskWait wait = new DiskWait(new EngineClock(Duration.ofHours(1), System::nanoTime), System::nanoTime);
        return new EngineStore(storage, wait, halt, () -> 0);
    }
}
