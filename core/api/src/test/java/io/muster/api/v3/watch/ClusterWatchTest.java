package io.muster.api.v3.watch;

import static io.muster.api.v3.TestClient.bytes;
import static io.muster.api.v3.watch.Watching.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.api.v3.TestClient;
import io.muster.api.v3.V3Cluster;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.LockResponse;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.UnlockRequest;
import io.muster.grpc.v3.UserAddOptions;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watches and locks on real members.
@Tag("integration")
class ClusterWatchTest {
    @Test
    void watchContinuesAfterItsMemberWasCutOff(@TempDir Path root) {
        try (var cluster = new V3Cluster(TestCluster.start(root, 3, 20), V3Settings.DEFAULT)) {
            long follower = cluster.members().awaitFollower();
            Watching watching = new Watching(cluster.client(follower)).create(key("a"));
            Watching strict = new Watching(cluster.client(follower).requiringLeader()).create(key("a"));
            cluster.members().isolate(follower);
            assertEquals(Optional.of(V3Error.NO_LEADER), strict.stream.awaitEnd());

            // Each revision is a put of this key, also of a request that timed out.
            TestClient writer = cluster.client(cluster.members().awaitLeader());
            var put = PutRequest.newBuilder().setKey(bytes("a")).build();
            for (int i = 0; i < 60; i++) {
                TestCluster.eventually(
                        "a put", () -> TestCluster.await(writer.start(put, Message.class)) instanceof Result.Ok);
            }
            cluster.members().rejoin(follower);
            for (long next = 2; next <= 61; ) {
                for (var event : watching.stream.next().getEventsList()) {
                    assertEquals(next++, V3Watch.revision(event));
                }
            }
        }
    }

    @Test
    void watchesAndLocksFollowPermissions(@TempDir Path directory) {
        try (var cluster = V3Cluster.start(directory, 1)) {
            TestClient guest = cluster.client(cluster.members().awaitLeader());
            Watching anonymous = new Watching(guest).create(key("job/k")).skip();
            addUser(guest, "root");
            addUser(guest, "ann");
            guest.call(AuthEnableRequest.getDefaultInstance(), Message.class);
            assertTrue(anonymous.stream.awaitEnd().orElseThrow().text().endsWith(V3Error.USER_EMPTY.text()));
            assertEquals(
                    "-1@1 created canceled: rpc error: code = Unauthenticated desc = etcdserver: invalid auth token",
                    new Watching(guest.withToken("wrong.1"))
                            .create(key("job/k"))
                            .next());

            TestClient root = guest.withCertificate("root");
            TestClient ann = guest.withCertificate("ann");
            assertEquals(
                    V3Error.PERMISSION_DENIED.text(), ann.error(lock("other")).text());
            Watching watching = new Watching(ann).create(key("job/k")).skip();
            var held = root.call(lock("job"), LockResponse.class);
            var waiter = ann.start(lock("job"), LockResponse.class);
            addUser(root, "unrelated");
            root.call(UnlockRequest.newBuilder().setKey(held.getKey()).build(), Message.class);
            assertInstanceOf(Result.Ok.class, TestCluster.await(waiter));
            root.put("job/k", "v");
            assertEquals("0@5 job/k=5", watching.next());

            root.call(AuthUserDeleteRequest.newBuilder().setName("ann").build(), Message.class);
            root.put("job/k", "secret");
            assertTrue(watching.stream.awaitEnd().orElseThrow().text().endsWith(V3Error.PERMISSION_DENIED.text()));
            assertTrue(watching.received().isEmpty());
        }
    }

    private static LockRequest lock(String name) {
        return LockRequest.newBuilder().setName(bytes(name)).build();
    }

    /// Adds a user with a role of the same name for the prefix `job/`.
    private static void addUser(TestClient admin, String name) {
        var permission = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes("job/"))
                .setRangeEnd(bytes("job0"));
        List.of(
                        AuthUserAddRequest.newBuilder()
                                .setName(name)
                                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                                .build(),
                        AuthRoleAddRequest.newBuilder().setName(name).build(),
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(name)
                                .setPerm(permission)
                                .build(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(name)
                                .setRole(name)
                                .build())
                .forEach(request -> admin.call(request, Message.class));
    }
}
