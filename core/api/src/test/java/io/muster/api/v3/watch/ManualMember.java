package io.muster.api.v3.watch;

import static io.muster.api.v3.TestClient.bytes;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.v3.TestClient;
import io.muster.api.v3.call.Readers;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.kv.V3KvService;
import io.muster.api.v3.lease.V3LeaseService;
import io.muster.api.v3.recipes.KeyQueues;
import io.muster.api.v3.recipes.V3ElectionService;
import io.muster.api.v3.recipes.V3LockService;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.condition.ConditionList;
import io.muster.member.MemberView;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.api.Result;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/// The services that use watches, all in the test's thread. Each call runs until nothing is left to do, unless the test
/// has paused the loop or the readers.
public final class ManualMember implements V3Dispatcher {
    public final ManualLog log = new ManualLog();
    public final TestClient client = new TestClient(this);
    final ManualScheduler scheduler = new ManualScheduler();
    Access v2Access = Access.NONE;
    boolean loopPaused;
    boolean readersPaused;

    /// The rows that were read from the store, with one more for each KiB.
    long rowsRead;

    /// What a transport would wait for before it passes on another request.
    CompletableFuture<Void> lastTake = CompletableFuture.allOf();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final V3WatchService watches;
    private final List<V3Method<?, ?>> methods;

    public ManualMember() {
        this(256 << 20);
    }

    public ManualMember(long heapBytes) {
        var context = new V3Context(view(), log, V3Settings.DEFAULT, scheduler, readers(), meters);
        var kv = new V3KvService(context);
        var leases = new V3LeaseService(context);
        watches = new V3WatchService(
                context,
                (_, _) -> CompletableFuture.completedFuture(Result.of(Identity.getDefaultInstance())),
                heapBytes);
        var queues = new KeyQueues(context, kv, leases, watches);
        methods = Stream.of(
                        kv,
                        leases,
                        watches,
                        new V3LockService(context, kv, queues),
                        new V3ElectionService(context, kv, watches, queues))
                .<V3Method<?, ?>>flatMap(service -> service.methods().stream())
                .toList();
    }

    /// Runs tasks until none is left.
    public void run() {
        while (true) {
            if (!loopPaused && !scheduler.loop.isEmpty()) {
                scheduler.loop.remove().run();
            } else if (!readersPaused && !scheduler.readers.isEmpty()) {
                scheduler.readers.remove().run();
            } else {
                return;
            }
        }
    }

    public void advance(Duration time) {
        scheduler.advance(time);
        watches.tick();
        run();
    }

    /// Deletes a key, or with a `rangeEnd` a range, and returns the store's revision.
    public long delete(String key, String rangeEnd) {
        var request = DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(rangeEnd));
        return client.call(request.build(), DeleteRangeResponse.class)
                .getHeader()
                .getRevision();
    }

    public void compact(long revision) {
        client.call(
                CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build(),
                CompactionResponse.class);
    }

    /// The value of `etcd_debugging_mvcc_NAME_total`.
    public long metric(String name) {
        return (long)
                meters.get("etcd_debugging_mvcc_" + name + "_total").gauge().value();
    }

    @Override
    public <A> CompletableFuture<Result<A>> inspect(V3Client client, Function<Inspector, Result<A>> query) {
        throw new UnsupportedOperationException("this member has no console");
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return methods;
    }

    @Override
    public <Q extends Message, A extends Message> CompletableFuture<Result<V3Reply<A>>> call(
            V3Method.Unary<Q, A> method, Q request, V3Client caller) {
        var result = method.handler().apply(request, new V3Call(caller, Identity.getDefaultInstance()));
        run();
        return result;
    }

    @Override
    public <Q extends Message, A extends Message> V3Requests<Q> open(
            V3Method.Streaming<Q, A> method, V3Responses<A> responses, V3Client caller) {
        V3Requests<Q> requests = method.handler().apply(responses, new V3Call(caller, Identity.getDefaultInstance()));
        run();
        return new V3Requests<>() {
            @Override
            public CompletionStage<Void> take(Q message) {
                lastTake = requests.take(message).toCompletableFuture();
                run();
                return CompletableFuture.allOf();
            }

            @Override
            public void halfClosed() {
                requests.halfClosed();
                run();
            }
        };
    }

    private Readers readers() {
        return new Readers() {
            @Override
            public void execute(Runnable task) {
                scheduler.readers.add(task);
            }

            @Override
            public void worked(int rows) {
                rowsRead += rows;
            }
        };
    }

    private MemberView view() {
        return (MemberView) Proxy.newProxyInstance(
                MemberView.class.getClassLoader(),
                new Class<?>[] {MemberView.class},
                (_, method, _) -> switch (method.getName()) {
                    case "id", "clusterId" -> 1L;
                    case "status" -> new RaftStatus(MemberRole.FOLLOWER, 2, 0, log.hasLeader ? 2 : 0);
                    case "conditions" -> new ConditionList(scheduler::nanoTime);
                    case "access" -> v2Access;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
