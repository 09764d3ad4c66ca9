package io.muster.api.v3.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.api.clients.Caller;
import io.muster.api.v3.V3Cluster;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Responses;
import io.muster.common.admission.ConnectionShares;
import io.muster.common.admission.MemoryPool;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.http.server.ClientLimits;
import io.muster.http.server.PortUsage;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.traffic.audit.Audit;
import io.muster.traffic.audit.AuditEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls every method that a member has.
@Tag("integration")
class CallAuditTest {
    private static final Set<String> UNAUDITED = Set.of(
            // They return keys, leases, members or users.
            "KV/Range",
            "KV/RangeStream",
            "Watch/Watch",
            "Election/Leader",
            "Election/Observe",
            "Lease/LeaseTimeToLive",
            "Lease/LeaseLeases",
            "Cluster/MemberList",
            "Auth/AuthStatus",
            "Auth/UserGet",
            "Auth/UserList",
            "Auth/RoleGet",
            "Auth/RoleList",
            // They describe the member.
            "Health/Check",
            "Health/Watch",
            "Maintenance/Status",
            "Maintenance/Hash",
            "Maintenance/HashKV",
            // It only keeps things as they are.
            "Lease/LeaseKeepAlive",
            // Their empty request is a read. AuditTest sends those that write.
            "KV/Txn",
            "Maintenance/Alarm");

    private static final Message DELETE_LOCKS = DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/"))
            .setRangeEnd(ByteString.copyFromUtf8("0"))
            .build();

    @TempDir
    private Path root;

    private final List<AuditEvent> changes = new CopyOnWriteArrayList<>();

    private final Audit audit = new Audit() {
        @Override
        public boolean logsReads() {
            return false;
        }

        @Override
        public void record(AuditEvent event) {
            if (!event.isRead()) {
                changes.add(event);
            }
        }
    };

    @Test
    void everyMethodIsAuditedUnlessItChangesNothing() throws Exception {
        try (V3Cluster cluster = V3Cluster.start(root, 1)) {
            cluster.client(1).put("ready", "");
            var source = new V3Port.Source(
                    V3Settings.DEFAULT, () -> cluster.dispatcher(1), () -> false, MemoryPool.ofProcess(), audit);
            var port = new V3Port(source, new PortUsage(ClientLimits.DEFAULT, cluster.meters(1)), cluster.meters(1));

            Set<String> unaudited = new TreeSet<>();
            for (V3Method<?, ?> method : port.calls().methods()) {
                changes.clear();
                call(port, method);
                // A campaign would wait for the lock.
                cluster.client(1).call(DELETE_LOCKS, Message.class);
                assertTrue(changes.size() <= 1, method.name());
                if (changes.isEmpty()) {
                    unaudited.add(method.name().replaceFirst(".*\\.", ""));
                }
            }
            assertEquals(new TreeSet<>(UNAUDITED), unaudited);
        }
    }

    private static <Q extends Message, A extends Message> void call(V3Port port, V3Method<Q, A> method)
            throws Exception {
        var ended = new CompletableFuture<Void>();
        var responded = new CompletableFuture<Boolean>();
        try (var memory = port.responseMemory(ConnectionShares.NONE)) {
            var client = new RemoteClient(
                    new ByteArrayEndPoint(),
                    Caller.anonymous(""),
                    false,
                    _ -> null,
                    ConnectionShares.NONE,
                    memory,
                    port.throttle(),
                    ended);
            switch (method) {
                case V3Method.Unary<Q, A> unary -> {
                    if (port.calls().call(unary, unary.request(), client).get(1, TimeUnit.MINUTES)
                            instanceof Result.Ok<V3Reply<A>> ok) {
                        ok.value().release().run();
                    }
                }
                case V3Method.Streaming<Q, A> stream -> {
                    var requests = port.calls().open(stream, new FirstResponse<>(responded), client);
                    var _ = requests.take(stream.request()).thenRun(requests::halfClosed);
                    // These respond only to a request with content.
                    if (!stream.name().matches(".*\\.(Watch/Watch|Election/Observe)")) {
                        responded.get(1, TimeUnit.MINUTES);
                    }
                }
            }
        } finally {
            ended.complete(null);
        }
    }

    private record FirstResponse<A extends Message>(CompletableFuture<Boolean> responded) implements V3Responses<A> {
        @Override
        public void send(V3Reply<A> reply) {
            reply.release().run();
            responded.complete(true);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onReady(Runnable task) {}

        @Override
        public void complete() {
            responded.complete(true);
        }

        @Override
        public void fail(V3Error error) {
            responded.complete(false);
        }
    }
}
