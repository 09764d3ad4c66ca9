package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.TlsOptions;
import io.muster.embedded.FaultProxy;
import io.muster.etcdctl.migrate.Migration;
import io.muster.etcdctl.migrate.V2Keys;
import io.muster.etcdctl.migrate.V2Keys.Entry;
import io.muster.etcdctl.migrate.V2Keys.Expiry;
import io.muster.etcdctl.migrate.V2Source;
import io.muster.etcdctl.migrate.V3Calls;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.grpc.Code;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.TxnRequest;
import io.muster.keyspace.Key;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A migration to a real member, with other clients and lost responses at chosen moments.
@Tag("integration")
class MigrateFaultsTest {
    private static final Reply TIMEOUT = new Reply.Failed(Code.DEADLINE_EXCEEDED, "context deadline exceeded", true);
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @SuppressWarnings("NullAway.Init")
    private static BothKeyspaces member;

    private final String prefix = "/test" + TESTS.incrementAndGet() + "x";
    private final List<String> copy = List.of(prefix + "/a=1", prefix + "/b=2");
    private List<Long> earlierLeases = List.of();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        member = new BothKeyspaces(data);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @BeforeEach
    void fill() throws Exception {
        member.set(prefix + "/a", "value=1&ttl=9000");
        member.set(prefix + "/b", "value=2");
        earlierLeases = member.leases();
    }

    @Test
    void v2WritesDuringTheCopyMakeItStale() {
        CommandLine result = migrate(beforeCommit(() -> {
            member.set(prefix + "/a", "refresh=true&prevExist=true&ttl=8000");
            member.remove(prefix + "/b");
            member.set(prefix + "/_c", "value=3");
        }));

        assertFails(7, "stale: v2 clients changed %1$s/_c, %1$s/a, %1$s/b after index".formatted(prefix), result);
        assertEquals(copy, member.texts(prefix));
        member.ok("migrate --overwrite --prune " + prefix);
        assertEquals(List.of(prefix + "/_c=3", prefix + "/a=1"), member.texts(prefix));
    }

    @Test
    void v2WritesElsewhereDoNot() {
        assertCopied(migrate(beforeCommit(() -> member.set(prefix + "y", "value=3"))));
    }

    @Test
    void expiryInV2IsNoChangeButAnUnreadableV2IsReported() {
        V2Keys before = V2Keys.none(1);
        before.entries().put(Key.of(prefix + "/a"), new Entry("1", new Expiry(Key.ROOT, NOW.plusSeconds(9000))));
        V2Keys after = V2Keys.none(2);
        var source = new Scripted(before, after);
        source.secondReadAt = NOW.plusSeconds(9000);

        assertEquals(0, migrate(source, MigrateFaultsTest::send).exitCode());
        member.ok("del --prefix " + prefix);
        assertFails(7, "may be stale", migrate(new Scripted(before), MigrateFaultsTest::send));
    }

    @Test
    void concurrentV3WriteIsNotOverwritten() {
        CommandLine result = migrate(beforeCommit(() -> member.ok("put " + prefix + "/b mine")));

        assertFails(1, "v3 already has " + prefix + "/b", result);
        assertEquals(List.of(prefix + "/b=mine"), member.texts(prefix));
        assertEquals(earlierLeases, member.leases());
    }

    @Test
    void leaseThatExpiresEarlyCausesAnotherAttempt() {
        assertCopied(migrate(beforeCommit(() -> {
            long lease = newLeases().getFirst();
            send(LeaseRevokeRequest.newBuilder().setID(lease).build());
        })));
    }

    @Test
    void lostResponseOfTheCopyIsResolved() {
        assertCopied(migrate(once(MigrateFaultsTest::isCommit, request -> {
            send(request);
            return TIMEOUT;
        })));
        assertEquals(1, member.keys(prefix).getFirst().getVersion());
    }

    @Test
    void lostCopyIsRepeated() {
        assertCopied(migrate(once(MigrateFaultsTest::isCommit, _ -> TIMEOUT)));
    }

    @Test
    void unknownOutcomeKeepsTheLeases() {
        CommandLine result = migrate(request -> {
            Reply reply = send(request);
            return isCommit(request) ? TIMEOUT : reply;
        });

        assertFails(1, "Either all keys were copied or none", result);
        assertEquals(copy, member.texts(prefix));
    }

    @Test
    void rejectedCopyLeavesNothing() {
        Reply full = new Reply.Failed(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded", false);

        assertFails(1, "space exceeded", migrate(once(MigrateFaultsTest::isCommit, _ -> full)));
        assertNothingLeft();
    }

    @Test
    void leaseWhoseGrantTimedOutIsRevoked() {
        CommandLine result = migrate(once(LeaseGrantRequest.class::isInstance, request -> {
            send(request);
            return TIMEOUT;
        }));

        assertFails(1, "cannot grant a lease", result);
        assertNothingLeft();
    }

    @Test
    void interruptLeavesNothing() {
        Thread command = Thread.currentThread();
        CommandLine result = migrate(once(LeaseGrantRequest.class::isInstance, request -> {
            command.interrupt();
            return send(request);
        }));

        assertFails(5, "interrupted", result);
        assertNothingLeft();
    }

    @Test
    void tenThousandKeysGetOneRevision() {
        V2Keys keys = V2Keys.none(1);
        for (int i = 0; i < 10_000; i++) {
            Key key = Key.of(prefix + "/%05d".formatted(i));
            Expiry expiry = i % 50 == 0 ? new Expiry(key, NOW.plusSeconds(9000)) : null;
            keys.entries().put(key, new Entry("v".repeat(130 - key.path().length()), expiry));
        }

        assertEquals(
                0, migrate(new Scripted(keys, keys), MigrateFaultsTest::send).exitCode());

        List<KeyValue> copied = member.keys(prefix);
        assertEquals(10_000, copied.size());
        assertEquals(1, copied.stream().map(KeyValue::getModRevision).distinct().count());
        assertEquals(200, newLeases().size());
        assertFails(1, "and 9995 more", migrate(new Scripted(keys), MigrateFaultsTest::send));
    }

    @Test
    void dryRunRaisesNoAlarm(@TempDir Path data) throws Exception {
        try (BothKeyspaces small = new BothKeyspaces(data, "--quota-backend-bytes=10000")) {
            small.set("/a", "value=" + "x".repeat(20_000));
            small.ok("migrate --dry-run /a");
            assertEquals("", small.ok("alarm list"));
        }
    }

    @Test
    void ttlsFollowTheMembersClock() throws Exception {
        try (FaultProxy ahead = FaultProxy.start()) {
            Duration timeout = Duration.ofSeconds(60);
            CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", ahead.url()), "", List.of("set", "--ttl=9000", "/a", "1"));
            var source = new MigrateSource(
                    new Cluster(
                            List.of(Endpoint.parse(ahead.url())),
                            timeout,
                            new TlsOptions("", "", ""),
                            timeout,
                            null,
                            Cluster.Trace.NONE),
                    true);

            V2Keys keys = source.read(Key.of("/a"));
            ahead.answer("GET /v2/keys/a", 200, """
                    {"action":"get","node":{"key":"/a","value":"1","expiration":"2100-01-01T02:30:00Z","ttl":9000,
                    "modifiedIndex":2,"createdIndex":2}}""", Map.of("X-Etcd-Index", "2"));

            Instant time = source.clock(keys).instant();

            assertEquals(
                    0,
                    Duration.between(Instant.parse("2100-01-01T00:00:00Z"), time)
                            .toHours());
        }
    }

    /// Returns the given states in turn, and then fails.
    private static final class Scripted implements V2Source {
        private final List<V2Keys> states;
        private int reads;
        private Instant secondReadAt = NOW;

        Scripted(V2Keys... states) {
            this.states = List.of(states);
        }

        @Override
        public V2Keys read(Key prefix) throws CommandFailure {
            if (reads == states.size()) {
                throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error: no quorum");
            }
            return states.get(reads++);
        }

        @Override
        public InstantSource clock(V2Keys keys) {
            return () -> reads < 2 ? NOW : secondReadAt;
        }
    }

    private static Reply send(Message request) {
        return switch (member.grpc.call(request).join()) {
            case V3Channel.Reply.Response(var message) -> new Reply.Response(message);
            case V3Channel.Reply.Status(var code, var text) -> new Reply.Failed(Code.valueOf(code), text, false);
        };
    }

    private static boolean isCommit(Message request) {
        return request instanceof TxnRequest txn && txn.getCompare(0).getModRevision() > 0;
    }

    /// Handles the first request of a kind differently.
    private static V3Calls once(Predicate<Message> kind, V3Calls instead) {
        var pending = new AtomicBoolean(true);
        return request -> kind.test(request) && pending.getAndSet(false) ? instead.call(request) : send(request);
    }

    private static V3Calls beforeCommit(Executable otherClient) {
        return once(MigrateFaultsTest::isCommit, request -> {
            assertDoesNotThrow(otherClient);
            return send(request);
        });
    }

    private CommandLine migrate(V3Calls v3) {
        return migrate(new MigrateSource(member.http, false), v3);
    }

    private CommandLine migrate(V2Source v2, V3Calls v3) {
        var printed = new ByteArrayOutputStream();
        var stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(InputStream.nullInputStream(), stream, stream, Palette.ofProcess());
        var options = new Migration.Options(Key.of(prefix), false, false, false, false);
        try {
            ExitCode code = new Migration(v2, v3, options, new V3Host(Map.of(), terminal, false)).run();
            return new CommandLine(code.number(), printed.toString(StandardCharsets.UTF_8), "");
        } catch (CommandFailure e) {
            return new CommandLine(e.code().number(), printed.toString(StandardCharsets.UTF_8), e.lines());
        }
    }

    private List<Long> newLeases() {
        return member.leases().stream()
                .filter(lease -> !earlierLeases.contains(lease))
                .toList();
    }

    private void assertCopied(CommandLine result) {
        assertEquals(0, result.exitCode(), result.err());
        assertEquals(copy, member.texts(prefix));
        KeyValue first = member.keys(prefix).getFirst();
        assertEquals(List.of(first.getLease()), newLeases());
        assertTrue(result.out().endsWith(" at revision " + first.getModRevision() + "\n"), result.out());
    }

    private void assertNothingLeft() {
        assertEquals(List.of(), member.texts(prefix));
        assertEquals(earlierLeases, member.leases());
    }

    private static void assertFails(int exitCode, String message, CommandLine result) {
        assertEquals(exitCode, result.exitCode(), result.err());
        assertTrue(result.err().contains(message), result.err());
    }
}
