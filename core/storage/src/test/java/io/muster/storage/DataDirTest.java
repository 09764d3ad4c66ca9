package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirTest {
    private static final List<MemberInfo> FOUNDERS = List.of(
            new MemberInfo(0x8a, "infra 0", List.of("http://10.0.0.1:2380", "http://10.0.0.1:7001"), List.of()),
            new MemberInfo(0x8b, "", List.of("http://10.0.0.2:2380"), List.of()));
    private static final MemberIdentity OURS = new MemberIdentity(0xC1, 0x8a, FOUNDERS);

    @TempDir
    private Path root;

    @Test
    void aNewDirectoryRemembersWhoseItIs() {
        assertEquals(Optional.empty(), DataDir.inspect(root.resolve("new")));
        DataDir.open(root.resolve("new"), null, OURS).close();
        assertEquals(Optional.of(OURS), DataDir.inspect(root.resolve("new")));
    }

    @Test
    void theFoundersItRemembersWinOverThoseGiven() {
        DataDir.open(root, null, OURS).close();
        MemberIdentity changed = new MemberIdentity(0xC1, 0x8a, FOUNDERS.subList(0, 1));
        try (DataDir dataDir = DataDir.open(root, null, changed)) {
            assertEquals(FOUNDERS, dataDir.identity().members());
        }
    }

    @Test
    void anotherClustersDirectoryIsRefusedNamingBoth() {
        DataDir.open(root, null, OURS).close();
        assertEquals(
                "data directory " + root + " belongs to cluster c1, not to cluster c2;"
                        + " choose another with --data-dir, or remove it if that cluster is gone",
                refusal(new MemberIdentity(0xC2, 0x8a, FOUNDERS)));
    }

    @Test
    void anotherMembersDirectoryIsRefusedNamingBoth() {
        DataDir.open(root, null, OURS).close();
        assertEquals(
                "data directory " + root + " belongs to member 8a, not to member 8b;"
                        + " choose another with --data-dir, or start the member it belongs to",
                refusal(new MemberIdentity(0xC1, 0x8b, FOUNDERS)));
    }

    @Test
    void aDamagedHistoryIsRefusedWithARemedyThatKeepsTheData() throws IOException {
        try (DataDir dataDir = DataDir.open(root, null, OURS)) {
            Files.writeString(root.resolve("member/history"), "format=1\norig");
            String message = String.valueOf(
                    assertThrows(UnusableDataDir.class, dataDir::history).getMessage());
            assertTrue(message.contains("is damaged") && message.contains("etcdctl backup"), message);
        }
    }

    @Test
    void aDirectoryInUseIsRefused() {
        try (DataDir held = DataDir.open(root, null, OURS)) {
            assertEquals(OURS, held.identity());
            assertEquals(
                    "data directory " + root
                            + " is in use by a running member; stop that one, or choose another with --data-dir",
                    refusal(OURS));
        }
        DataDir.open(root, null, OURS).close();
    }

    @Test
    void theDirectoryOfAnEtcdIsRefused() throws IOException {
        Files.createDirectories(root.resolve("member/snap"));
        assertEquals(Optional.empty(), DataDir.inspect(root), "a folder alone is nobody's");
        Files.createFile(root.resolve("member/snap/db"));
        assertTrue(refusal(OURS).contains("was written by another etcd"));
    }

    @Test
    void aMissingIdentityIsNamed() throws IOException {
        DataDir.open(root, null, OURS).close();
        Files.createFile(root.resolve("member/wal/0000000000000001.log"));
        Files.createFile(root.resolve("member/snap/0000000000000001-0000000000000001.snap"));
        Files.delete(root.resolve("member/identity"));
        assertTrue(refusal(OURS).contains(root.resolve("member/identity") + " is missing"));
    }

    @Test
    void anUnreadableIdentityIsNamed() throws IOException {
        Files.writeString(root.resolve("identity"), "format=9\n");
        assertTrue(refusal(OURS).contains(root.resolve("identity") + ": format 9 was written by another release"));
    }

    private String refusal(MemberIdentity wanted) {
        return String.valueOf(assertThrows(UnusableDataDir.class, () -> DataDir.open(root, null, wanted))
                .getMessage());
    }
}
