package io.muster.traffic.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import io.muster.testing.TestJvm;
import io.muster.traffic.Sender;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final Sender ALICE = Sender.anonymous("10.0.0.1").as("alice");

    @TempDir
    private Path root;

    private final List<String> warnings = new ArrayList<>();
    private final AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
    private final InstantSource clock = () -> Instant.now().plus(ahead.get());

    @Test
    void rotationKeepsTheNewestLinesWithinTheTotal() throws IOException {
        Files.writeString(root.resolve("audit.log.1"), "");
        try (AuditLog log = start(64 << 10, 0)) {
            IntStream.range(0, 2000).forEach(i -> log.record(put("/" + i)));
        }

        assertTrue(Files.deleteIfExists(root.resolve("audit.log.1")), "logrotate's files stay");
        long total = 0;
        for (Path file : files()) {
            total += Files.size(file);
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        assertTrue(total > 40 << 10 && total <= 64 << 10, "total: " + total);
        List<String> keys = keys("/");
        assertEquals(
                IntStream.range(2000 - keys.size(), 2000).mapToObj(i -> "/" + i).toList(), keys);
        assertEquals(List.of(), warnings);
    }

    @Test
    void rotationKeepsTheNewestLinesAfterTheClockIsSetBack() throws IOException {
        for (int days : List.of(2, 0)) {
            ahead.set(Duration.ofDays(days));
            try (AuditLog log = start(64 << 10, 0)) {
                IntStream.range(0, days > 0 ? 1000 : 150).forEach(i -> log.record(put("/" + days + "/" + i)));
            }
        }
        assertEquals(150, keys("/0/").size());
    }

    @Test
    void sharesStandardOutputWithTheRestOfTheProcess() throws Exception {
        Process process = new ProcessBuilder(TestJvm.command(List.of(), ToStandardOutput.class))
                .redirectOutput(file().toFile())
                .start();
        assertEquals(0, process.waitFor());
        assertEquals(List.of("/kept"), keys("/"));
        assertTrue(Files.readAllLines(file()).contains("x".repeat(1000)));
    }

    static final class ToStandardOutput {
        private ToStandardOutput() {}

        static void main() throws IOException {
            var settings = new AuditSettings(Path.of("/dev/stdout"), false, 1 << 20, Path.of("none"), 0);
            AuditFile.check(settings);
            try (AuditLog log = AuditLog.start(settings, "m", 1, InstantSource.system())) {
                log.record(put("/kept"));
            }
            IO.println("x".repeat(1000));
        }
    }

    @Test
    void refusesASocketAtTheStart() throws IOException {
        try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(file()));
            assertThrows(IOException.class, () -> AuditFile.check(new AuditSettings(file(), false, 1 << 20, root, 0)));
        }
    }

    @Test
    void noPartOfAPasswordInAUrlAppears() throws IOException {
        AuditEvent event = put("/a");
        for (String password : List.of("x@SECRET", "SECRET/x", "SECRET x", "SECRET".repeat(100))) {
            event.detail("peerURLs", "http://u:" + password + "@host");
        }
        try (AuditLog log = start()) {
            log.record(event);
        }
        assertTrue(Files.readString(file()).contains('"' + "http://host,".repeat(3) + "http://host" + '"'));
    }

    @Test
    void followsAMoveAndATruncationAndReportsWhatTheyRemoved() throws IOException {
        try (AuditLog log = start()) {
            write(log, "/moved");
            Files.move(file(), root.resolve("audit.log.1"));
            write(log, "/truncated");
            Files.writeString(file(), "");
            write(log, "/last");
        }

        assertTrue(Files.readString(file()).startsWith("{"));
        assertEquals(List.of("/moved", "/last"), keys("/"));
        assertWarning("lines of member m are missing");
    }

    @Test
    void aTornLineOfACrashCostsNoOther() throws IOException {
        try (AuditLog log = start()) {
            log.record(put("/before"));
        }
        List<String> lines = Files.readAllLines(file());
        Files.write(file(), lines.subList(0, 2));
        Files.writeString(file(), lines.get(1).substring(0, 40), StandardOpenOption.APPEND);
        try (AuditLog log = start()) {
            log.record(put("/after"));
        }

        assertEquals(List.of("/before", "/after"), keys("/"));
        assertWarning("skipped 1 lines");
        assertWarning("has restarted without ending its log");
    }

    @Test
    void aFullDiskIsReportedAndItsLossesAreMarked() throws IOException {
        Files.createSymbolicLink(file(), Path.of("/dev/full"));
        try (AuditLog log = start()) {
            log.record(put("/lost"));
            Eventually.await("the losses", () -> log.lostLines() == 2);
            assertTrue(log.conditions().getFirst().problem().contains("cannot be written"));

            Files.delete(file());
            Eventually.await("the mark, without further requests", () -> log.writtenLines() == 1);
            assertTrue(log.conditions().getFirst().problem().contains("has lost 2 lines, the last at"));
            ahead.set(Duration.ofHours(2));
            assertEquals(List.of(), log.conditions());
            log.record(put("/kept"));
        }

        assertEquals(List.of("/kept"), keys("/"));
        assertWarning("member m has lost 2 lines");
    }

    @Test
    void aHungFileBlocksNobodyAndEveryLineIsWrittenOrCounted() throws Exception {
        assertEquals(0, new ProcessBuilder("mkfifo", file().toString()).start().waitFor());
        int all = 25_000;
        var text = new FutureTask<>(() -> Files.readAllBytes(file()));
        AuditLog log = start();
        try (log) {
            IntStream.range(0, all).forEach(i -> log.record(put("/" + i)));
            Eventually.await("the finding", () -> {
                ahead.updateAndGet(time -> time.plusSeconds(6));
                return log.conditions().getFirst().problem().contains("a write has not returned");
            });
            Thread.startVirtualThread(text);
            Eventually.await("all lines", () -> log.writtenLines() + log.lostLines() == all + 2);
        }

        var found = search(List.of(new AuditReader("pipe", new ByteArrayInputStream(text.get()))), prefix("/"));
        assertEquals(all, found.size() + log.lostLines());
        assertWarning("has lost " + log.lostLines() + " lines");
    }

    @Test
    void leavesTheRestOfTheDataDiskToTheMember() throws IOException {
        try (AuditLog log = start(1 << 20, Files.getFileStore(root).getTotalSpace())) {
            Eventually.await("the loss", () -> log.lostLines() > 0);
            assertTrue(log.conditions().getFirst().problem().contains("of the disk to the member's data"));
        }
        assertEquals(0, Files.size(file()));
    }

    @Test
    void anyKeyStaysTextAndIsFoundDespiteTheLimitsOfALine() throws IOException {
        String hostile = "/a\n\"}\u001b[2J\u009b\u0085\u007f\u202e\u2028ä\udcff";
        String huge = "/huge/" + "k".repeat(1 << 20);
        AuditEvent many = put("/first");
        IntStream.range(0, 5000).forEach(i -> many.add(new KeyUse(KeyUse.PUT, KeyInterval.ofKey("/many/" + i))));
        try (AuditLog log = start()) {
            log.record(put(hostile).ended(ALICE.as(hostile), AuditResult.OK, ""));
            log.record(put(huge));
            log.record(many);
        }

        for (String line : Files.readAllLines(file())) {
            assertTrue(line.length() < 16 << 10, "length: " + line.length());
            assertTrue(line.matches("[ -~ä\ufffd]+"), line);
        }
        assertEquals(hostile, find(AuditQuery.Keys.ofKey(hostile)).getFirst().exactKey());
        assertEquals(List.of(), find(AuditQuery.Keys.ofKey(hostile.replace('\udcff', '\udcfe'))));
        assertTrue(find(AuditQuery.Keys.ofKey(huge)).getFirst().inexact());
        assertTrue(find(AuditQuery.Keys.ofKey("/many/4999")).getFirst().inexact());
        assertFalse(find(AuditQuery.Keys.ofKey("/first")).getFirst().inexact());
        assertEquals(List.of(), find(AuditQuery.Keys.ofKey("/other")));
    }

    private Path file() {
        return root.resolve("audit.log");
    }

    private AuditLog start() {
        return start(1 << 30, 0);
    }

    private AuditLog start(long maxBytes, long minFreeBytes) {
        Path data = minFreeBytes > 0 ? root : root.resolve("elsewhere");
        return AuditLog.start(new AuditSettings(file(), false, maxBytes, data, minFreeBytes), "m", 1, clock);
    }

    private static AuditEvent put(String key) {
        return new AuditEvent("v3", "KV/Put", false)
                .add(new KeyUse(KeyUse.PUT, KeyInterval.ofKey(key)))
                .ended(ALICE, AuditResult.OK, "");
    }

    private void write(AuditLog log, String key) {
        log.record(put(key));
        Eventually.await(
                key, () -> Files.exists(file()) && Files.readString(file()).contains(key));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.toList();
        }
    }

    private static AuditQuery.Keys prefix(String prefix) {
        return AuditQuery.Keys.ofPrefix(prefix);
    }

    private List<String> keys(String prefix) throws IOException {
        return find(prefix(prefix)).stream().map(AuditLine.Keys::key).toList();
    }

    private List<AuditLine.Keys> find(AuditQuery.Keys keys) throws IOException {
        List<AuditReader> readers = new ArrayList<>();
        for (Path file : files()) {
            readers.add(new AuditReader(file.toString(), new ByteArrayInputStream(Files.readAllBytes(file))));
        }
        return search(readers, keys);
    }

    private List<AuditLine.Keys> search(List<AuditReader> readers, AuditQuery.Keys keys) {
        var search = new AuditSearch(readers, new AuditQuery(keys, "", Instant.MIN, Instant.MAX, false), warnings::add);
        List<AuditLine.Keys> found = new ArrayList<>();
        for (var match = search.next(); match != null; match = search.next()) {
            found.addAll(match.keys());
        }
        return found;
    }

    private void assertWarning(String part) {
        assertTrue(warnings.stream().anyMatch(warning -> warning.contains(part)), warnings::toString);
    }
}
