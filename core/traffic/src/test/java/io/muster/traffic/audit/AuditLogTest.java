package io.muster.traffic.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretRing;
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
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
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

    @Test
    void repeatedDenialsAreCountedInOneLine() throws IOException {
        Instant now = Instant.now();
        var time = new AtomicReference<>(now);
        try (AuditLog log = AuditLog.start(
                new AuditSettings(file(), false, 1 << 20, root.resolve("elsewhere"), 0), "m", 1, time::get)) {
            IntStream.range(0, 1000).forEach(i -> log.record(denied("/" + i, Sender.anonymous("10.0.0.2"))));
            Eventually.await("the first", () -> log.writtenLines() == 2);
            time.set(now.plusSeconds(2));
            Eventually.await("the count", () -> log.writtenLines() == 3);
        }

        assertEquals(List.of(1L, 999L), lines("").stream().map(AuditLine::count).toList());
        assertTrue(find(AuditQuery.Keys.ofKey("/500")).getFirst().inexact());
    }

    @Test
    void aVariedFloodTakesNoRoomInTheQueueAndIsCountedInFull() throws Exception {
        assertEquals(0, new ProcessBuilder("mkfifo", file().toString()).start().waitFor());
        var text = new FutureTask<>(() -> Files.readAllBytes(file()));
        int all = 30_000;
        AuditLog log = start();
        try (log) {
            for (int i = 0; i < all; i++) {
                var sender = new Sender("", "", List.of(), "10.0.1." + i % 200, "", "10." + i, null);
                log.record(new AuditEvent("v2", "PUT /" + i, false)
                        .detail(AuditEvent.CLAIMED_USER, "u" + i)
                        .ended(sender, i % 2 == 0 ? AuditResult.DENIED : AuditResult.FAILED, ""));
            }
            log.record(put("/change"));
            Thread.startVirtualThread(text);
            Eventually.await("the reader", () -> log.writtenLines() > 0);
        }
        Files.delete(file());
        Files.write(file(), text.get());

        assertEquals(0, log.lostLines());
        assertEquals(List.of("/change"), keys("/"));
        assertEquals(all, lines("").stream().mapToLong(AuditLine::count).sum());
        assertTrue(log.writtenLines() < 1000, "lines: " + log.writtenLines());
    }

    @Test
    void denialsDisplaceOnlyDenialsAndLeaveNoGap() throws IOException {
        List<String> changes = new ArrayList<>();
        try (AuditLog log = start(64 << 10, 0)) {
            for (int round = 0; round < 5; round++) {
                changes.add("/change/" + round);
                log.record(put(changes.getLast()));
                for (int i = 0; i < 50; i++) {
                    log.record(denied("/" + "k".repeat(900), Sender.anonymous("10.0." + round + "." + i)));
                }
            }
        }

        assertTrue(files().stream().mapToLong(file -> file.toFile().length()).sum() <= 64 << 10);
        assertEquals(changes, keys("/change/"));
        assertEquals(List.of(), warnings);
        assertEquals("10.0.4.49", lines("").getLast().address());

        Files.delete(files().stream().sorted().skip(2).findFirst().orElseThrow());
        assertEquals(4, keys("/change/").size());
        assertWarning("lines of member m are missing");
    }

    @Test
    void aRevocationHasOneLineWithItsSenderAndItsKeys() throws IOException {
        try (AuditLog log = start()) {
            for (AuditResult result : List.of(AuditResult.OK, AuditResult.UNKNOWN)) {
                long lease = result == AuditResult.OK ? 1 : 2;
                AuditEvent request = new AuditEvent("v3", AuditLine.LEASE_REVOCATION, false);
                log.expectRevocation(request, lease);
                log.record(AuditEvent.applied("v3", AuditLine.LEASE_REVOCATION)
                        .revokes(lease)
                        .revision(lease)
                        .add(new KeyUse(KeyUse.DELETE, KeyInterval.ofKey("/" + lease))));
                log.record(
                        request.revision(result == AuditResult.OK ? lease : 0).ended(ALICE, result, ""));
            }
        }

        assertEquals(5, Files.readAllLines(file()).size());
        assertEquals(List.of("/1", "/2"), keys("/"));
        assertEquals(
                List.of("alice", "", "alice"),
                lines("").stream().map(AuditLine::user).toList());
    }

    @Test
    void aLineIdentifiesTheCertificateAndKeepsAClaimApart() throws IOException {
        SecretRing ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
        List<X509Certificate> both = Stream.of("edge", "billing")
                .map(name -> ring.issue(new CertifiedClient.User(name, 0), Instant.now(), Duration.ofDays(1))
                        .certificate())
                .toList();
        var claim = new Sender.Claim("billing", both.subList(1, 2));
        try (AuditLog log = start()) {
            log.record(put("/a")
                    .ended(new Sender("", "edge", both.subList(0, 1), "::1", "", "", claim), AuditResult.OK, ""));
            log.record(put("/other"));
        }

        assertEquals(lines("edge"), lines("billing"));
        AuditLine line = lines("billing").getLast();
        String issuer = both.getFirst().getIssuerX500Principal().getName();
        assertEquals(
                List.of("edge", issuer, both.getFirst().getSerialNumber().toString(16)),
                List.of(line.certificate(), line.issuer(), line.serial()));
        assertEquals(
                List.of("billing", issuer, both.getLast().getSerialNumber().toString(16)),
                List.of(line.claimedCertificate(), line.claimedIssuer(), line.claimedSerial()));
    }

    private static AuditEvent denied(String key, Sender sender) {
        return put(key).ended(sender, AuditResult.DENIED, "");
    }

    private List<AuditLine> lines(String user) throws IOException {
        var search = new AuditSearch(readers(), new AuditQuery(null, user, Instant.MIN, Instant.MAX, false), _ -> {});
        List<AuditLine> found = new ArrayList<>();
        for (var match = search.next(); match != null; match = search.next()) {
            found.add(match.line());
        }
        return found;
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
        return search(readers(), keys);
    }

    private List<AuditReader> readers() throws IOException {
        List<AuditReader> readers = new ArrayList<>();
        for (Path file : files()) {
            readers.add(new AuditReader(file.toString(), new ByteArrayInputStream(Files.readAllBytes(file))));
        }
        return readers;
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
