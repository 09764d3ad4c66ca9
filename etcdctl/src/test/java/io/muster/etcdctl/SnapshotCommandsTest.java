package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.wire.SnapshotCodec;
import io.muster.keyspace.wire.SnapshotFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCommandsTest {
    private final List<HttpServer> servers = new ArrayList<>();
    private final Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
    private final byte[] snapshot;

    @TempDir
    private Path root;

    SnapshotCommandsTest() {
        store.apply(new Entry(
                Instant.EPOCH, List.of(new Command.Set(Key.of("/d/a"), false, "v".repeat(200_000), null, false))));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotFile.write(to -> SnapshotCodec.encode(store.image(), to), bytes::write);
        snapshot = bytes.toByteArray();
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void downloadStartsOverWithTheNextMemberWhenItBreaks() throws IOException {
        // The first member announces more than 4 GiB.
        String endpoints = serve(new byte[snapshot.length * 2], 5L << 30) + "," + serve(snapshot, 0);
        CommandLine export = CommandLine.run(
                Map.of(), "", List.of("--no-sync", "--endpoints=" + endpoints, "export", "--with-hidden", "/d"));
        assertEquals(0, export.exitCode(), export.err());
        assertTrue(export.out().contains("v".repeat(200_000)));
    }

    @Test
    void savedFileIsTheDownloadAndHasAStatus() throws IOException {
        Path file = root.resolve("keys.db");
        CommandLine save =
                etcdctl("--endpoints=" + serve(snapshot, snapshot.length), "snapshot", "save", file.toString());
        assertEquals(0, save.exitCode(), save.err());
        assertArrayEquals(snapshot, Files.readAllBytes(file));

        String status =
                etcdctl("snapshot", "status", file.toString(), "-w", "json").out();
        assertTrue(status.contains("\"revision\":1,\"totalKey\":2,\"totalSize\":" + snapshot.length), status);
    }

    @Test
    void damagedDownloadKeepsTheEarlierFile() throws IOException {
        Path file = Files.writeString(root.resolve("keys.db"), "earlier");
        String endpoint = serve(Arrays.copyOf(snapshot, snapshot.length - 1), 0);
        CommandLine save = etcdctl("--endpoints=" + endpoint, "snapshot", "save", file.toString());
        assertEquals(1, save.exitCode());
        assertTrue(save.err().contains("is damaged or cut short"), save.err());
        assertEquals("earlier", Files.readString(file));
        assertFalse(Files.exists(root.resolve("keys.db.part")));
    }

    @Test
    void quorumLostDuringTheDownloadSavesNothingIfItIsRequired() throws IOException {
        Path file = root.resolve("keys.db");
        String endpoint = serve(snapshot, 0);
        servers.getFirst().createContext("/v2/keys", exchange -> {
            exchange.sendResponseHeaders(500, -1);
            exchange.close();
        });

        CommandLine save = etcdctl("--endpoints=" + endpoint, "snapshot", "save", "--require-quorum", file.toString());

        assertEquals(1, save.exitCode());
        assertTrue(save.err().contains("did not confirm a quorum"), save.err());
        assertFalse(Files.exists(file));
    }

    @Test
    void longWorkOnAFileShowsProgress() throws IOException {
        List<String> lines = new ArrayList<>();
        AtomicLong seconds = new AtomicLong();
        FileProgress progress = new FileProgress("keys.db", lines::add, () -> seconds.get() * 1_000_000_000);
        try (FileChannel channel = FileChannel.open(
                root.resolve("keys.db"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            BytesInFile bytes = new BytesInFile(channel, progress);
            bytes.write(snapshot, 0, 1000);
            seconds.set(10);
            bytes.write(snapshot, 0, 1000);
            bytes.write(snapshot, 0, 1000);
            seconds.set(20);
            assertEquals(1, bytes.read(1500, new byte[1], 0, 1));
        }
        assertEquals(List.of("keys.db: received 2.0 kB", "keys.db: reading at 1.5 kB of 3.0 kB"), lines);
    }

    /// @param announced the value of `Content-Length`; 0 for chunks
    private String serve(byte[] body, long announced) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v2/snapshot", exchange -> {
            exchange.sendResponseHeaders(200, announced);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static CommandLine etcdctl(String... args) {
        List<String> patient = new ArrayList<>(List.of(args));
        patient.addFirst("--dial-timeout=60s");
        return CommandLine.run(Map.of("ETCDCTL_API", "3"), "", patient);
    }
}
