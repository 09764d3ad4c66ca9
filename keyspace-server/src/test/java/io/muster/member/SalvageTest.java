package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.V3Writes.get;
import static io.muster.member.V3Writes.ok;
import static io.muster.member.V3Writes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Read;
import io.muster.member.DamagedMember.Outcome;
import io.muster.offline.Backup;
import io.muster.offline.NewCluster;
import io.muster.offline.QuorumRecovery;
import io.muster.storage.Directories;
import io.muster.storage.SnapshotContent;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `etcdctl recover` on the real files of a damaged member.
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SalvageTest {
    private static final int SEEDS = Integer.getInteger("salvage.seeds", 2);

    private DamagedMember member;

    @BeforeAll
    void write(@TempDir Path root) throws IOException {
        member = new DamagedMember(root);
    }

    @BeforeEach
    void reset() throws IOException {
        member.reset();
    }

    @AfterAll
    void stop() {
        member.cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {".blob", ".sst", "MANIFEST", "CURRENT", ".snap", ".log"})
    void recoverRefusesAFlippedBitAndChangesNothing(String kind) throws IOException {
        Path file = member.files(kind).getFirst();
        DamagedMember.flip(file, kind.equals(".blob") ? 500 : 3);
        Map<Path, Integer> before = member.checksums();

        try (var recovery = new QuorumRecovery(member.dataDir, null)) {
            var refusal = assertThrows(QuorumRecovery.DamagedSurvivor.class, () -> recovery.inspect(_ -> {}));
            assertTrue(String.valueOf(refusal.getMessage()).contains(kind), refusal.getMessage());
            var _ = recovery.salvage(refusal, _ -> {});
        }

        assertEquals(before, member.checksums());
    }

    @ParameterizedTest
    @ValueSource(strings = {".blob", ".log"})
    void aBackupNamesTheOriginalFileAndTheSalvage(String kind, @TempDir Path target) throws IOException {
        member.flipIn(
                kind,
                kind.equals(".log") ? "late value 1" : member.v3Value("large3").substring(100, 120));

        var refusal = assertThrows(
                UnusableDataDir.class,
                () -> Backup.copy(member.dataDir, null, target, _ -> {}, (backup, v3) -> NewCluster.alone(backup)
                        .begin(target, null, backup.image(), v3)));

        String message = String.valueOf(refusal.getMessage());
        assertTrue(message.contains(member.dataDir + "/member/") && message.endsWith("recover --salvage"), message);
    }

    @Test
    void recoverIgnoresAndRemovesTheMarkOfASoundMember() throws IOException {
        Path mark = Files.writeString(member.dataDir.resolve("member/damaged"), "a read has failed\n");

        try (var recovery = new QuorumRecovery(member.dataDir, null)) {
            recovery.force(recovery.inspect(_ -> {}), Instant.now());
        }

        assertFalse(Files.exists(mark));
    }

    @ParameterizedTest
    @ValueSource(strings = {".blob", ".sst", "MANIFEST", "CURRENT", ".snap", "identity", "history"})
    void aWholeLogMakesUpForAnyOtherFile(String kind) throws IOException {
        for (Path file : member.files(kind)) {
            Files.write(file, new byte[20]);
        }

        member.salvage().assertNoLoss();
    }

    @Test
    void damageThatASnapshotCoversOrThatHitsNoEntryLosesNothing() throws IOException {
        List<Path> segments = member.files(".log");
        DamagedMember.flip(segments.getFirst(), 300);
        DamagedMember.flip(segments.getLast(), 20);
        DamagedMember.flip(segments.getLast(), Files.size(segments.getLast()) - 1);

        member.salvage().assertNoLoss();
    }

    @Test
    void aDamagedEntryDropsTheLaterOnesAndNamesTheirKeys() throws IOException {
        member.flipIn(".log", "late value 1");
        Directories.delete(member.dataDir.resolve("member/v3"));

        Outcome outcome = member.salvage();

        outcome.assertLists("write of v3 key \"late1\" (read from damaged entry");
        outcome.assertLists("write of v3 key \"late2\"");
        outcome.assertLists("write of v2 key \"/late2\"");
        assertEquals(List.of("/late1", "/late2", "late1", "late2"), outcome.differing());
    }

    @Test
    void theV3StoreKeepsADamagedEntryThatItHasFlushed() throws IOException {
        member.flipIn(".log", "late value 1");

        assertEquals(List.of("/late1", "/late2"), member.salvage().differing());
    }

    @Test
    void aDamagedValueIsTheOnlyLossAndTheResultServesAndAcceptsAMember() throws IOException {
        member.pruneLog();
        member.flipIn(".blob", member.v3Value("large3").substring(100, 120));

        Outcome outcome = member.salvage();

        outcome.assertLists("lost:        v3 key \"large3\"");
        assertEquals(List.of("large3"), outcome.differing());
        TestCluster cluster = member.cluster;
        cluster.startMember(1);
        assertEquals("late value 2", get(cluster.member(1), "late2"));
        assertEquals("late", cluster.get(1, "/late2", Read.Consistency.LINEARIZABLE));
        assertTrue(put(cluster.member(1), "new", "value") > 1_000_000_000);
        await(cluster.member(1).v3().purged());
        SnapshotContent saved = await(cluster.member(1).state());
        saved.writeTo(OutputStream.nullOutputStream());
        saved.release();
        long joiner = cluster.join(1);
        assertEquals(V3Writes.fingerprint(cluster.member(1)), V3Writes.fingerprint(cluster.member(joiner)));
        assertEquals(
                List.of("root"),
                ok(cluster.member(joiner).v3().linearize()).auth().userNames());
        assertEquals(List.of(), cluster.halts());
        cluster.stop(joiner);
        cluster.stop(1);
    }

    @Test
    void aPutInTheLogIsNoSubstituteBecauseItMayHaveBeenRefused() throws IOException {
        member.pruneLog();
        member.flipIn(".blob", member.v3Value("recent").substring(100, 120));

        Outcome outcome = member.salvage();
        outcome.assertLists("lost:        v3 key \"recent\"");
        assertEquals(List.of("recent"), outcome.differing());
    }

    @Test
    void aLostFileOfValuesCostsOnlyItsOwn() throws IOException {
        member.pruneLog();
        Files.delete(member.tables("values").getFirst());

        Outcome outcome = member.salvage();
        assertTrue(outcome.differing().size() < DamagedMember.SMALL_KEYS / 4, outcome.report());
    }

    @ParameterizedTest
    @ValueSource(strings = {"MANIFEST", "CURRENT"})
    void theRowsSurviveTheLossOfTheirListOfFiles(String kind) throws IOException {
        member.pruneLog();
        Files.delete(member.files(kind).getFirst());

        Outcome outcome = member.salvage();

        assertEquals(List.of(), outcome.differing());
        assertEquals(kind.equals("MANIFEST"), outcome.hasLoss());
        assertEquals(outcome.hasLoss(), outcome.report().contains("the v3 users are [root]"), outcome.report());
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 55, 80})
    void aManifestThatHasLostItsEndHidesNoNewerFile(int percent) throws IOException {
        member.pruneLog();
        Path manifest = member.files("MANIFEST").getFirst();
        byte[] content = Files.readAllBytes(manifest);
        Files.write(manifest, Arrays.copyOf(content, content.length * percent / 100));

        assertEquals(List.of(), member.salvage().differing());
    }

    /// One table after the other. Only the values exist once.
    @ParameterizedTest
    @ValueSource(strings = {"meta", "latest", "versions", "revisions", "leases", "auth"})
    void theKeysSurviveTheLossOfATable(String table) throws IOException {
        member.pruneLog();
        for (Path file : member.tables(table)) {
            Files.delete(file);
        }

        Outcome outcome = member.salvage();

        assertEquals(List.of(), outcome.differing());
        if (table.equals("auth")) {
            outcome.assertLists("v3 users and roles, except the users []");
            outcome.assertLists("disabled for v3");
        } else if (table.equals("leases")) {
            outcome.assertLists("the TTL of v3 lease 7");
        } else {
            outcome.assertNoLoss();
        }
    }

    @Test
    void unreadableNamesAreListedAsANarrowRange() throws IOException {
        member.pruneLog();
        for (String table : List.of("latest", "revisions")) {
            Path largest = member.tables(table).getLast();
            DamagedMember.flip(largest, Files.size(largest) / 2);
        }

        Outcome outcome = member.salvage();

        outcome.assertLists("whose names are unreadable, after \"small");
        assertTrue(outcome.differing().size() < DamagedMember.SMALL_KEYS / 4, outcome.report());
    }

    /// [DamagedMember#salvage] checks that every difference is reported.
    @ParameterizedTest
    @ValueSource(strings = {".blob", ".sst", "MANIFEST", ".snap", ".log", ""})
    void randomDamageIsNeverSilent(String kind) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(31L * seed + kind.hashCode());
            member.reset();
            if (random.nextInt(4) > 0) {
                member.pruneLog();
            }
            for (int places = kind.isEmpty() ? 4 : 1; places > 0; places--) {
                member.damageAtRandom(
                        kind.isEmpty() ? List.of(".sst", ".blob", ".log", ".snap") : List.of(kind), random);
            }
            var _ = member.salvage();
        }
    }
}
