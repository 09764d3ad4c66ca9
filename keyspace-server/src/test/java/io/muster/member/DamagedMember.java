package io.muster.member;

import static io.muster.member.V3Writes.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.StoredState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.offline.QuorumRecovery;
import io.muster.offline.salvage.LossReport;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.MemberIdentity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The files of a stopped member with both kinds of keys, a lease and v3 authentication, and what it has acknowledged.
/// The keys `late…` are only in the log.
final class DamagedMember {
    static final int SMALL_KEYS = 1000;

    private static final Identity ROOT = Identity.newBuilder().setRoot(true).build();
    private static final int SNAPSHOT_COUNT = 30;

    final TestCluster cluster;
    final Path dataDir;

    private final Path sound;
    // v2 keys start with a slash.
    private final Map<String, String> written = new TreeMap<>();
    private final List<String> damage = new ArrayList<>();

    /// @param differing the keys that are missing, have another value, or are back
    record Outcome(boolean hasLoss, String report, List<String> differing) {
        void assertNoLoss() {
            assertFalse(hasLoss, report);
        }

        void assertLists(String line) {
            assertTrue(hasLoss && report.contains(line), report);
        }
    }

    DamagedMember(Path root) throws IOException {
        cluster = TestCluster.startStable(root, 1, SNAPSHOT_COUNT);
        dataDir = cluster.dataDir(1);
        sound = root.resolve("sound");
        fill(new Random(1));
        cluster.stop(1);
        copy(dataDir, sound);
    }

    private void fill(Random random) throws IOException {
        enableAuth();
        propose(V3Command.newBuilder()
                .setLease(LeaseCommand.newBuilder()
                        .setGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(3600))));
        V3Command.Builder leased = V3Writes.put("leased", "value").toBuilder();
        leased.getPutBuilder().setLease(7);
        propose(leased);
        written.put("leased", "value");
        TxnRequest.Builder small = TxnRequest.newBuilder();
        for (int i = 0; i < SMALL_KEYS; i++) {
            String value = text(random, 9);
            small.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(V3Writes.put("small" + i, value).getPut()));
            written.put("small" + i, value);
        }
        propose(V3Command.newBuilder().setTxn(small));
        // enough for several segments
        for (int i = 0; i < 12; i++) {
            put("large" + i, text(random, 3000));
        }
        for (int i = 0; i < 3 * SNAPSHOT_COUNT; i++) {
            String key = "small" + random.nextInt(40);
            switch (i % 3) {
                case 0 -> set("/" + key, text(random, 9));
                case 1 -> put(key, text(random, 9));
                default -> {
                    propose(V3Writes.delete(key).toBuilder());
                    written.remove(key);
                }
            }
        }
        put("recent", text(random, 900));
        awaitSnapshot();
        for (int i = 0; i < 3; i++) {
            put("late" + i, "late value " + i);
            set("/late" + i, "late");
        }
    }

    private void awaitSnapshot() {
        long index = cluster.member(1).status().index();
        TestCluster.eventually("a snapshot", () -> {
            set("/filler", "value");
            String[] names = Objects.requireNonNull(
                    dataDir.resolve("member/snap").toFile().list());
            return Stream.of(names)
                    .anyMatch(name -> name.endsWith(".snap") && Long.parseLong(name.substring(0, 16), 16) >= index);
        });
    }

    private void enableAuth() {
        Stream.of(
                        AuthCommand.newBuilder()
                                .setUserAdd(AuthUserAddRequest.newBuilder()
                                        .setName("root")
                                        .setHashedPassword("AAAA")),
                        AuthCommand.newBuilder()
                                .setRoleAdd(AuthRoleAddRequest.newBuilder().setName("root")),
                        AuthCommand.newBuilder()
                                .setUserGrantRole(AuthUserGrantRoleRequest.newBuilder()
                                        .setUser("root")
                                        .setRole("root")),
                        AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()))
                .forEach(command -> propose(V3Command.newBuilder().setAuth(command)));
    }

    private void propose(V3Command.Builder command) {
        ok(cluster.member(1).v3().propose(command.setIdentity(ROOT).build()));
    }

    private void put(String key, String value) {
        V3Writes.put(cluster.member(1), key, value);
        written.put(key, value);
    }

    private void set(String key, String value) {
        cluster.set(1, key, value);
        written.put(key, value);
    }

    private static String text(Random random, int bytes) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        return Base64.getEncoder().encodeToString(content);
    }

    String v3Value(String key) {
        return Objects.requireNonNull(written.get(key));
    }

    void reset() throws IOException {
        Directories.delete(dataDir);
        copy(sound, dataDir);
        damage.clear();
    }

    /// Deletes the segments through that of `large3`, as the member would in time.
    void pruneLog() throws IOException {
        for (Path segment : files(".log")) {
            boolean isLast = Files.readString(segment, ISO_8859_1).contains("large3");
            Files.delete(segment);
            if (isLast) {
                break;
            }
        }
        damage.add("pruned");
    }

    List<Path> files(String kind) throws IOException {
        try (Stream<Path> files = Files.walk(dataDir.resolve("member"))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> String.valueOf(file.getFileName()).contains(kind))
                    .filter(file ->
                            !kind.equals(".log") || file.resolveSibling("").endsWith("wal"))
                    .sorted()
                    .toList();
        }
    }

    /// The files of a table, smallest first. Their properties name it.
    List<Path> tables(String table) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : files(".sst")) {
            if (Files.readString(file, ISO_8859_1).contains("name" + table)) {
                found.add(file);
            }
        }
        assertFalse(found.isEmpty(), table);
        found.sort(Comparator.comparingLong(file -> file.toFile().length()));
        return found;
    }

    static void flip(Path file, long offset) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[(int) offset] ^= 4;
        Files.write(file, content);
    }

    void flipIn(String kind, String text) throws IOException {
        for (Path file : files(kind)) {
            int at = Files.readString(file, ISO_8859_1).indexOf(text);
            if (at >= 0) {
                flip(file, at);
                return;
            }
        }
        throw new AssertionError("no " + kind + " has " + text);
    }

    void damageAtRandom(List<String> kinds, Random random) throws IOException {
        List<Path> files = files(kinds.get(random.nextInt(kinds.size())));
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        byte[] content = Files.readAllBytes(file);
        int used = content.length;
        while (used > 1 && content[used - 1] == 0) {
            used--;
        }
        // The end of a file has the newest entries, or the index.
        int at = used - 1 - random.nextInt(Math.max(1, random.nextBoolean() ? used : Math.min(used, 1500)));
        int how = random.nextInt(6);
        damage.add(file.getFileName() + ": kind " + how + " at " + at);
        switch (how) {
            case 0 -> Files.delete(file);
            case 1 -> Files.write(file, Arrays.copyOf(content, Math.max(0, at)));
            case 2 -> {
                Arrays.fill(content, Math.max(0, at) & -512, Math.min(content.length, (at | 511) + 1), (byte) 0);
                Files.write(file, content);
            }
            default -> flip(file, Math.max(0, at));
        }
    }

    Map<Path, Integer> checksums() throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(dataDir)) {
            for (Path file : files.toList()) {
                sums.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return sums;
    }

    /// Runs `recover --salvage --yes`, and checks that the result is sound and that the report hides no difference.
    Outcome salvage() throws IOException {
        LossReport losses = new LossReport();
        try (var recovery = new QuorumRecovery(dataDir, null)) {
            try {
                recovery.force(recovery.inspect(_ -> {}), Instant.now());
            } catch (QuorumRecovery.DamagedSurvivor refusal) {
                losses = recovery.salvage(refusal, _ -> {}).losses();
                Path backup = recovery.replaceWithSalvaged(Instant.now()).getFirst();
                assertTrue(Files.exists(backup.resolve("member/identity")));
                assertTrue(Files.isDirectory(dataDir.resolve("member/snap/.touch")), "etcd must not start here");
            }
        }
        try (var recovery = new QuorumRecovery(dataDir, null)) {
            assertEquals(List.of(), recovery.inspect(_ -> {}).others());
        }
        String report = damage + "\n" + String.join("\n", losses.lines());
        Map<String, String> found = new TreeMap<>();
        boolean auth = readInto(found);
        assertTrue(auth || report.contains("disabled for v3"), report);
        TreeSet<String> differing = new TreeSet<>(written.keySet());
        differing.addAll(found.keySet());
        differing.removeIf(key -> Objects.equals(written.get(key), found.get(key)));
        for (String key : differing) {
            String api = key.startsWith("/") ? "v2" : "v3";
            assertTrue(
                    report.contains(api + " key \"" + key + "\"")
                            || report.contains("changes of any " + api + " keys")
                            || report.contains("whatever followed entry")
                            || (api.equals("v3") && !found.containsKey(key) && report.contains("further v3 keys")),
                    key + " differs: " + report);
        }
        return new Outcome(losses.hasLoss(), report, List.copyOf(differing));
    }

    /// Returns whether v3 authentication is enabled.
    private boolean readInto(Map<String, String> found) throws IOException {
        MemberIdentity identity = DataDir.inspect(dataDir).orElseThrow();
        Path copy = sound.resolveSibling("read");
        Directories.delete(copy);
        copy(dataDir.resolve("member"), Files.createDirectory(copy).resolve("member"));
        MemoryBackend rows = new MemoryBackend();
        StoredState.read(copy, identity, (image, v3) -> {
            Store v2 = new Store(1);
            v2.restore(image);
            for (String key : written.keySet()) {
                if (key.startsWith("/") && v2.look(Key.of(key)) instanceof Event event) {
                    found.put(key, Objects.requireNonNull(event.node().value()));
                }
            }
            if (v3 != null) {
                var dump = new ByteArrayOutputStream();
                v3.rows().writeTo(dump::write);
                BackendDump.load(new ByteArrayInputStream(dump.toByteArray()), rows);
            }
        });
        try (MvccView view = new MvccStore(rows).view()) {
            ByteString all = ByteString.copyFrom(new byte[1]);
            var request = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build();
            if (view.range(request, ROOT, ResponseMemory.UNLIMITED) instanceof Result.Ok<RangeResponse> range) {
                range.value()
                        .getKvsList()
                        .forEach(kv -> found.put(
                                kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
            }
            return view.state().auth().enabled();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
