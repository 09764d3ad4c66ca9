package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.testing.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// jetcd, with its own copy of the protocol, against three members.
@Tag("ci")
class JetcdIT {
    @TempDir
    static Path data;

    private static @Nullable StaticCluster cluster;
    private static @Nullable Client shared;

    @BeforeAll
    static void start() {
        cluster = StaticCluster.start(
                List.of(Image.current().program("etcd").toString(), "--bcrypt-cost=4", "--election-timeout=3000"),
                data,
                3);
        shared = builder().build();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(shared).ifPresent(Client::close);
        Optional.ofNullable(cluster).ifPresent(StaticCluster::close);
    }

    @Test
    void readsHistoryAndRunsTransactions() throws Exception {
        KV kv = client().getKVClient();
        long first = await(kv.put(bytes("kv/a"), bytes("1"))).getHeader().getRevision();
        var unchanged = new Cmp(bytes("kv/a"), Cmp.Op.EQUAL, CmpTarget.modRevision(first));
        var update = Op.put(bytes("kv/a"), bytes("2"), PutOption.DEFAULT);

        assertTrue(await(kv.txn()
                        .If(unchanged)
                        .Then(update, Op.put(bytes("kv/b"), bytes("3"), PutOption.DEFAULT))
                        .commit())
                .isSucceeded());
        assertFalse(await(kv.txn().If(unchanged).Then(update).commit()).isSucceeded());
        assertEquals(List.of("2", "3"), values(client(), "kv/", 0));
        assertEquals(List.of("1"), values(client(), "kv/", first));

        await(kv.compact(first + 1));
        var compacted = assertThrows(ExecutionException.class, () -> values(client(), "kv/", first));
        assertTrue(compacted.toString().contains("required revision has been compacted"), compacted::toString);
    }

    @Test
    void watchSeesPastEventsAndTheExpiryOfALease() throws Exception {
        long lease = await(client().getLeaseClient().grant(60)).getID();
        long revision = await(client().getKVClient()
                        .put(
                                bytes("watched"),
                                bytes("1"),
                                PutOption.builder().withLeaseId(lease).build()))
                .getHeader()
                .getRevision();
        assertEquals(60, await(client().getLeaseClient().keepAliveOnce(lease)).getTTL());
        List<String> seen = new CopyOnWriteArrayList<>();
        var options =
                WatchOption.builder().withRevision(revision).withPrevKV(true).build();

        try (var _ = client().getWatchClient().watch(bytes("watched"), options, response -> response.getEvents()
                .forEach(event -> seen.add(event.getEventType() + " after "
                        + text(event.getPrevKV().getValue()))))) {
            long brief = await(client().getLeaseClient().grant(5)).getID();
            await(client().getKVClient()
                    .put(
                            bytes("watched"),
                            bytes("2"),
                            PutOption.builder().withLeaseId(brief).build()));
            Eventually.await("three events", Duration.ofSeconds(60), () -> seen.size() == 3);
        }

        assertEquals(List.of("PUT after ", "PUT after 1", "DELETE after 2"), seen);
    }

    @Test
    void lockGoesToTheWaiterWhenItsHolderLosesItsLease() throws Exception {
        long holder = await(client().getLeaseClient().grant(600)).getID();
        long waiter = await(client().getLeaseClient().grant(600)).getID();
        await(client().getLockClient().lock(bytes("lock"), holder));
        var waiting = client().getLockClient().lock(bytes("lock"), waiter);
        Eventually.await("the waiter's key", () -> values(client(), "lock/", 0).size() == 2);
        assertFalse(waiting.isDone());

        await(client().getLeaseClient().revoke(holder));

        assertEquals("lock/" + Long.toHexString(waiter), text(await(waiting).getKey()));
    }

    @Test
    void electsALeaderThatProclaimsAndResigns() throws Exception {
        Election elections = client().getElectionClient();
        var leader = await(elections.campaign(
                        bytes("office"),
                        await(client().getLeaseClient().grant(600)).getID(),
                        bytes("first")))
                .getLeader();
        var next = elections.campaign(
                bytes("office"), await(client().getLeaseClient().grant(600)).getID(), bytes("second"));
        await(elections.proclaim(leader, bytes("still first")));
        assertEquals(
                "still first",
                text(await(elections.leader(bytes("office"))).getKv().getValue()));

        await(elections.resign(leader));
        await(next);

        assertEquals(
                "second", text(await(elections.leader(bytes("office"))).getKv().getValue()));
    }

    @Test
    void describesTheCluster() throws Exception {
        var members = await(client().getClusterClient().listMember()).getMembers();
        var status =
                await(client().getMaintenanceClient().statusMember(cluster().clientUrl(0)));

        assertEquals(3, members.size());
        assertTrue(members.stream().anyMatch(member -> member.getId() == status.getLeader()));
        assertEquals("3.5.30", status.getVersion());
    }

    @Test
    void userReachesOnlyTheKeysOfItsRole() throws Exception {
        Auth auth = client().getAuthClient();
        for (String name : List.of("root", "app")) {
            await(auth.userAdd(bytes(name), bytes("secret")));
            await(auth.roleAdd(bytes(name)));
            await(auth.userGrantRole(bytes(name), bytes(name)));
        }
        await(auth.roleGrantPermission(bytes("app"), bytes("app/"), bytes("app0"), Permission.Type.READWRITE));
        await(auth.authEnable());
        try (Client root =
                        builder().user(bytes("root")).password(bytes("secret")).build();
                Client app =
                        builder().user(bytes("app")).password(bytes("secret")).build()) {
            try {
                await(app.getKVClient().put(bytes("app/a"), bytes("1")));
                assertEquals(List.of("1"), values(app, "app/", 0));
                var denied = assertThrows(ExecutionException.class, () -> values(app, "kv/", 0));
                assertTrue(denied.toString().contains("permission denied"), denied::toString);
                assertThrows(ExecutionException.class, () -> values(client(), "app/", 0));
            } finally {
                await(root.getAuthClient().authDisable());
            }
        }
        for (int i = 0; i < cluster().size(); i++) {
            try (Client member =
                    Client.builder().endpoints(cluster().clientUrl(i)).build()) {
                Eventually.await(
                        "auth to be off", () -> values(member, "app/", 0).size() == 1);
            }
        }
    }

    @Test
    void watchContinuesAfterANewOneWithAnExpiredToken(@TempDir Path directory) throws Exception {
        Path key = Files.writeString(directory.resolve("key"), "shared");
        List<String> server = List.of(
                Image.current().program("etcd").toString(),
                "--bcrypt-cost=4",
                "--auth-token=jwt,sign-method=HS256,ttl=5s,priv-key=" + key);
        try (StaticCluster single = StaticCluster.start(server, directory, 1);
                Client guest = Client.builder().endpoints(single.clientUrl(0)).build();
                Client idle = rootOf(single)) {
            await(guest.getAuthClient().userAdd(bytes("root"), bytes("secret")));
            await(guest.getAuthClient().userGrantRole(bytes("root"), bytes("root")));
            await(guest.getAuthClient().authEnable());
            Watched first = new Watched(idle);
            List<Throwable> earlier = List.copyOf(first.errors);

            Watched refused = Eventually.await(
                    "an expired token", Duration.ofMinutes(1), () -> new Watched(idle), Watched::hadInvalidToken);
            try (Client writer = rootOf(single)) {
                await(writer.getKVClient().put(bytes("k"), bytes("1")));
            }

            assertEquals("1", await(first.value));
            assertEquals(earlier, first.errors);
            assertEquals("1", await(refused.value));
        }
    }

    /// A watch of the key `k` that the member has created. jetcd repeats a refused one with a new token.
    private static final class Watched {
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        final CompletableFuture<String> value = new CompletableFuture<>();

        Watched(Client client) throws Exception {
            CompletableFuture<Boolean> created = new CompletableFuture<>();
            var options = WatchOption.builder().withCreateNotify(true).build();
            Consumer<WatchResponse> received = response -> {
                created.complete(true);
                response.getEvents()
                        .forEach(
                                event -> value.complete(text(event.getKeyValue().getValue())));
            };
            var _ = client.getWatchClient().watch(bytes("k"), options, received, (Throwable e) -> errors.add(e));
            await(created);
        }

        boolean hadInvalidToken() {
            return errors.toString().contains("invalid auth token");
        }
    }

    private static Client rootOf(StaticCluster single) {
        return Client.builder()
                .endpoints(single.clientUrl(0))
                .user(bytes("root"))
                .password(bytes("secret"))
                .build();
    }

    private static List<String> values(Client client, String prefix, long revision) throws Exception {
        var options = GetOption.builder().isPrefix(true).withRevision(revision).build();
        return await(client.getKVClient().get(bytes(prefix), options)).getKvs().stream()
                .map(found -> text(found.getValue()))
                .toList();
    }

    private static ClientBuilder builder() {
        return Client.builder()
                .endpoints(IntStream.range(0, 3).mapToObj(cluster()::clientUrl).toArray(String[]::new));
    }

    private static StaticCluster cluster() {
        return Objects.requireNonNull(cluster);
    }

    private static Client client() {
        return Objects.requireNonNull(shared);
    }

    private static <T> T await(CompletableFuture<T> call) throws Exception {
        return call.get(1, TimeUnit.MINUTES);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static String text(ByteSequence bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
