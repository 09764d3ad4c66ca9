package io.muster.api.v3.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.api.v3.TestClient;
import io.muster.api.v3.V3Cluster;
import io.muster.api.v3.call.V3Context;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.LeaseTimeLeft;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.lease.Leases;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class V3LeaseServiceTest {
    @TempDir
    static Path root;

    private static @Nullable V3Cluster shared;

    @BeforeAll
    static void start() {
        shared = V3Cluster.start(root, 3);
    }

    @AfterAll
    static void stop() {
        cluster().close();
    }

    @Test
    void expiryDeletesAllKeysAtOneRevisionAndNotEarly() {
        TestClient client = cluster().client(cluster().members().awaitFollower());
        long start = System.nanoTime();
        long lease = client.grant(4);
        client.put("expiring/a", "1", lease);
        long revision = client.put("expiring/b", "2", lease);

        TestCluster.eventually("the expiry", () -> timeToLive(client, lease).getTTL() == -1);

        assertTrue(System.nanoTime() - start >= Duration.ofSeconds(4).toNanos());
        assertEquals(Optional.empty(), client.get("expiring/a"));
        assertEquals(Optional.empty(), client.get("expiring/b"));
        assertEquals(revision + 1, timeToLive(client, lease).getHeader().getRevision());
    }

    // etcd's issues 13932 and 20615
    @Test
    void newLeaseIsRenewedThroughAnyMemberAndRevokedLeaseThroughNone() {
        for (long id : cluster().members().ids()) {
            long lease = cluster().client(1).grant(600);
            assertEquals(600, keepAlive(cluster().client(id), lease));

            cluster()
                    .client(2)
                    .call(LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse.class);
            assertEquals(0, keepAlive(cluster().client(id), lease));
        }
    }

    @Test
    void keysAreListedAcrossChunks() {
        TestClient client = cluster().client(1);
        long lease = client.grant(600);
        List<String> keys = IntStream.range(0, 5)
                .mapToObj(i -> "long/" + i + "x".repeat(70_000))
                .toList();
        keys.forEach(key -> client.put(key, "", lease));

        var response = client.call(
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build(), LeaseTimeToLiveResponse.class);

        assertTrue(keys.equals(
                response.getKeysList().stream().map(key -> key.toStringUtf8()).toList()));
        client.call(LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse.class);
    }

    @Test
    void keepalivesDoNotWaitForHungDisks(@TempDir Path own) {
        CountDownLatch hung = new CountDownLatch(1);
        try (V3Cluster sick = V3Cluster.start(own, 3)) {
            try {
                long follower = sick.members().awaitFollower();
                TestClient client = sick.client(follower);
                sick.members().ids().forEach(id -> sick.client(id).put("used", "1"));
                // Only timers of leases that are newer than a member's first ticks are extended.
                long first = client.grant(2);
                TestCluster.eventually(
                        "the expiry", () -> timeToLive(client, first).getTTL() == -1);
                long longLease = client.grant(600);
                long shortLease = client.grant(60);

                sick.members().hangDisk(follower, hung);
                assertEquals(600, keepAlive(client, longLease));
                assertEquals(60, keepAlive(client, shortLease));

                sick.members().ids().forEach(id -> sick.members().hangDisk(id, hung));
                assertEquals(60, keepAlive(client, shortLease));
            } finally {
                hung.countDown();
            }
        }
    }

    // etcd's issue 17425
    @Test
    void deposedLeaderRevokesNothing() {
        TestCluster members = cluster().members();
        long deposed = members.awaitLeader();
        TestClient client = cluster().client(members.awaitFollower());
        long lease = client.grant(6);
        client.put("held", "1", lease);
        long start = System.nanoTime();

        members.isolate(deposed);
        members.awaitLeader();
        renewUntil(
                client,
                lease,
                () -> System.nanoTime() - start > Duration.ofSeconds(7).toNanos());
        members.rejoin(deposed);
        long revision = client.put("after", "1");
        renewUntil(client, lease, () -> members.member(deposed).v3().state().revision() >= revision);

        assertEquals(Optional.of("1"), cluster().client(deposed).get("held"));
        client.call(LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse.class);
    }

    @Test
    void expiryThatAKeepaliveHasOvertakenRevokesNothing() {
        TestClient client = cluster().client(1);
        V3Log log = cluster().members().member(1).v3();
        long lease = client.grant(600);
        long stamp;
        try (MvccView view = log.view()) {
            stamp = Objects.requireNonNull(Leases.find(view.tables(), lease)).getStamp();
        }
        keepAlive(client, lease);

        var late = LeaseCommand.newBuilder()
                .setTimeLeft(LeaseTimeLeft.newBuilder().setId(lease).setStamp(stamp));
        Result<Message> result = TestCluster.await(log.propose(V3Command.newBuilder()
                .setIdentity(V3Context.MEMBER)
                .setLease(late)
                .build()));

        assertEquals(V3Error.LEASE_NOT_FOUND.result(), result);
        assertEquals(600, timeToLive(client, lease).getGrantedTTL());
    }

    // etcd's issue 13508
    @Test
    void leaseExpiresWhileLeadershipKeepsMoving() {
        TestCluster members = cluster().members();
        long lease = cluster().client(1).grant(2);

        Eventually.polling("the expiry", Duration.ofMillis(700)).until(() -> {
            members.makeLeader(members.awaitFollower());
            return timeToLive(cluster().client(1), lease).getTTL() == -1;
        });
    }

    @Test
    void responsesOfManyKeepalivesKeepTheirOrder() {
        TestClient client = cluster().client(cluster().members().awaitFollower());
        long lease = client.grant(600);
        try (var stream = client.open(LeaseKeepAliveRequest.class, LeaseKeepAliveResponse.class)) {
            for (long i = 0; i < 600; i++) {
                stream.request(LeaseKeepAliveRequest.newBuilder()
                        .setID(i % 2 == 0 ? lease : i)
                        .build());
            }
            stream.halfClose();

            assertEquals(Optional.empty(), stream.awaitEnd());
            List<String> expected = IntStream.range(0, 600)
                    .mapToObj(i -> i % 2 == 0 ? lease + " 600" : i + " 0")
                    .toList();
            assertEquals(
                    expected,
                    stream.drain().stream()
                            .map(response -> response.getID() + " " + response.getTTL())
                            .toList());
        }
    }

    private static void renewUntil(TestClient client, long lease, BooleanSupplier done) {
        Eventually.polling("the end of the keepalives", Duration.ofMillis(200)).until(() -> {
            assertEquals(6, keepAlive(client, lease));
            return done.getAsBoolean();
        });
    }

    private static long keepAlive(TestClient client, long lease) {
        try (var stream = client.open(LeaseKeepAliveRequest.class, LeaseKeepAliveResponse.class)) {
            stream.request(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            return stream.next().getTTL();
        }
    }

    private static LeaseTimeToLiveResponse timeToLive(TestClient client, long lease) {
        return client.call(LeaseTimeToLiveRequest.newBuilder().setID(lease).build(), LeaseTimeToLiveResponse.class);
    }

    private static V3Cluster cluster() {
        return Objects.requireNonNull(shared);
    }
}
