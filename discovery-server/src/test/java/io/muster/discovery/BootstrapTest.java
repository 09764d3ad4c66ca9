package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.keyspace.server.bootstrap.DiscoveryJoin;
import io.muster.keyspace.server.bootstrap.JoinResult;
import io.muster.keyspace.server.bootstrap.JoinResult.Joined;
import io.muster.keyspace.server.bootstrap.JoinResult.Reason;
import io.muster.keyspace.server.bootstrap.JoinResult.Refused;
import io.muster.keyspace.server.bootstrap.RegistrationCheck;
import io.muster.keyspace.server.bootstrap.Sleeper;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.storage.RegistrationFile;
import io.muster.testing.Ports;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our own members find each other through our own service.
@Tag("integration")
class BootstrapTest {
    private static final Sleeper NO_PAUSE = _ -> {};

    private final WebClient http = BootstrapHttp.open(Optional.empty());
    private final List<String> notices = new CopyOnWriteArrayList<>();

    @TempDir
    private Path dataDirs;

    private LocalService service;

    @BeforeEach
    void start(@TempDir Path dataDir) throws Exception {
        service = LocalService.start("--data-dir", dataDir.toString());
    }

    @AfterEach
    void stop() {
        http.close();
        service.close();
    }

    @Test
    void threeMembersComeToTheSameClusterAndTheFourthIsRefused() throws Exception {
        String token = service.newToken(3);
        List<CompletableFuture<JoinResult>> members = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            members.add(member(token, "n" + i, i));
        }

        List<InitialCluster> clusters = new ArrayList<>();
        for (CompletableFuture<JoinResult> member : members) {
            clusters.add(assertInstanceOf(Joined.class, member.get(60, TimeUnit.SECONDS))
                    .cluster());
        }

        assertEquals(1, clusters.stream().distinct().count(), clusters.toString());
        assertEquals(3, clusters.getFirst().members().size());
        assertRefused(Reason.CLUSTER_FULL, member(token, "n4", 4));
        String listing = service.get(token.substring(token.lastIndexOf('/'))).body();
        clusters.getFirst()
                .members()
                .forEach(member -> assertTrue(listing.contains("/" + member.hexId() + "\""), listing));
    }

    @Test
    void memberThatComesBackWithoutItsDataIsRefused() throws Exception {
        String token = service.newToken(1);
        assertInstanceOf(Joined.class, member(token, "n1", 1).get(60, TimeUnit.SECONDS));

        assertRefused(Reason.DUPLICATE_ID, member(token, "n1", 1));
    }

    @Test
    void memberWhoseNameIsTakenIsRefusedAndHarmsNobody() throws Exception {
        String token = service.newToken(2);
        assertEquals(
                201,
                service.send(
                                "PUT",
                                token.substring(token.lastIndexOf('/')) + "/first?prevExist=false",
                                "value=same=http://127.0.0.1:24429")
                        .statusCode());

        Refused refused = assertRefused(Reason.REJECTED, member(token, "same", 1));

        assertTrue(refused.line().contains("the name same is taken by member first"), refused.line());
    }

    @Test
    void membersThatAServiceOfTheOriginalKindLetsTakeOneNameAreBothRefused(@TempDir Path dataDir) throws Exception {
        try (LocalService permissive = LocalService.start("--data-dir", dataDir.toString(), "--permissive")) {
            String token = permissive.newToken(2);
            CompletableFuture<JoinResult> first = member(token, "same", 1);
            CompletableFuture<JoinResult> second = member(token, "same", 2);

            assertRefused(Reason.DUPLICATE_NAME, first);
            assertRefused(Reason.DUPLICATE_NAME, second);
        }
    }

    @Test
    void unknownTokenIsRefused() throws Exception {
        Refused refused = assertRefused(Reason.UNKNOWN_TOKEN, member(service.url() + "/" + "f".repeat(32), "n1", 1));

        assertTrue(refused.line().startsWith("100: Key not found (/_etcd/registry/" + "f".repeat(32) + ") ["));
    }

    // A process of its own: its end closes every connection, even one that it was about to accept.
    @Test
    void waitGoesOnWhenTheServiceComesBackFromAKill(@TempDir Path dataDir) throws Exception {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        CompletableFuture<Void> gone = new CompletableFuture<>();
        CompletableFuture<RunningDiscovery> returned = new CompletableFuture<>();
        String token;
        CompletableFuture<JoinResult> first;
        try (RunningDiscovery before = RunningDiscovery.start(dataDir, "--addr", "127.0.0.1:" + Ports.free())) {
            token = newToken(before.url(), 2);
            Sleeper restart = _ -> {
                gone.join();
                returned.complete(restarted(before.port(), dataDir));
            };
            first = join(restart, token, "n1", 1, notice -> {
                if (notice.contains("waiting for 1 more")) {
                    waiting.complete(null);
                }
            });
            waiting.get(60, TimeUnit.SECONDS);
        }
        gone.complete(null);

        try (RunningDiscovery _ = returned.get(60, TimeUnit.SECONDS)) {
            CompletableFuture<JoinResult> second = member(token, "n2", 2);

            JoinResult joined = first.get(60, TimeUnit.SECONDS);
            assertEquals(joined, second.get(60, TimeUnit.SECONDS));
            assertEquals(
                    "n1=http://127.0.0.1:24421,n2=http://127.0.0.1:24422",
                    assertInstanceOf(Joined.class, joined).cluster().format());
        }
    }

    private String newToken(String url, int size) throws Exception {
        WebRequest request = WebRequest.get(URI.create(url + "/new?size=" + size));
        return new String(http.send(request).body(), StandardCharsets.UTF_8);
    }

    private static RunningDiscovery restarted(int port, Path dataDir) {
        return RunningDiscovery.start(dataDir, "--addr", "127.0.0.1:" + port);
    }

    private CompletableFuture<JoinResult> member(String token, String name, int number) {
        return join(NO_PAUSE, token, name, number, notices::add);
    }

    private CompletableFuture<JoinResult> join(
            Sleeper pauser, String token, String name, int number, Consumer<String> notice) {
        CompletableFuture<JoinResult> result = new CompletableFuture<>();
        Thread.ofVirtual().name(name).start(() -> {
            try {
                result.complete(DiscoveryJoin.join(
                        http,
                        pauser,
                        notice,
                        token,
                        name,
                        peer(number),
                        new RegistrationFile(dataDirs.resolve(UUID.randomUUID().toString())),
                        RegistrationCheck.NONE));
            } catch (InterruptedException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private static List<String> peer(int number) {
        return List.of("http://127.0.0.1:" + (24420 + number));
    }

    private static Refused assertRefused(Reason reason, CompletableFuture<JoinResult> member) throws Exception {
        Refused refused = assertInstanceOf(Refused.class, member.get(60, TimeUnit.SECONDS));
        assertEquals(reason, refused.reason(), refused.line());
        return refused;
    }
}
