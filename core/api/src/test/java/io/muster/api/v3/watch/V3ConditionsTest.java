package io.muster.api.v3.watch;

import static io.muster.api.v3.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.v3.call.Readers;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Service;
import io.muster.api.v3.kv.AutoCompactor;
import io.muster.api.v3.lease.V3LeaseService;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.PutRequest;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.condition.ConditionList;
import io.muster.member.MemberView;
import io.muster.member.v3.V3Log;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.V3Error;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// The timers of the v3 services report their lasting failures. Time passes only as the test says.
class V3ConditionsTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final ManualLog log = new ManualLog();
    private final ConditionList conditions = new ConditionList(scheduler::nanoTime);
    private final V3Context context =
            new V3Context(member(), faultyLog(), settings(), scheduler, readers(), new SimpleMeterRegistry());
    private boolean leads = true;
    private boolean writesFail;

    @Test
    void aCompactionThatKeepsFailingIsAWarningUntilOneSucceeds() {
        V3Service compactor = failingCompactor();

        writesFail = false;
        run(compactor, 2);

        assertEquals(List.of(), findings());
        assertTrue(log.state().compactRevision() > 1);
    }

    @Test
    void aDeposedLeaderReportsNoCompaction() {
        V3Service compactor = failingCompactor();

        leads = false;
        run(compactor, 1);

        assertEquals(List.of(), findings());
    }

    @Test
    void leasesThatCannotBeReadAreAnErrorUntilTheyAre() {
        var leases = new V3LeaseService(context);
        log.brokenViews = Integer.MAX_VALUE;
        run(leases, 5);
        assertEquals(List.of(), findings());
        run(leases, 10);
        assertEquals(List.of("error lease-expiry"), findings());

        log.brokenViews = 0;
        run(leases, 1);

        assertEquals(List.of(), findings());
    }

    @Test
    void aLeaderWhoseWritesFailWarnsThatLeasesDoNotExpire() {
        var leases = new V3LeaseService(context);
        writesFail = true;
        run(leases, 5);
        assertEquals(List.of(), findings());
        run(leases, 10);
        assertEquals(List.of("warning lease-expiry"), findings());

        writesFail = false;
        run(leases, 2);

        assertEquals(List.of(), findings());
    }

    private V3Service failingCompactor() {
        var put = V3Command.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(bytes("a")))
                .build();
        var _ = log.apply(List.of(put, put, put));
        var compactor = new AutoCompactor(context);
        writesFail = true;
        run(compactor, 10);
        assertEquals(List.of(), findings());
        run(compactor, 10);
        assertEquals(List.of("warning compaction"), findings());
        return compactor;
    }

    private void run(V3Service service, int seconds) {
        for (int second = 0; second < seconds; second++) {
            scheduler.advance(Duration.ofSeconds(1));
            while (!scheduler.loop.isEmpty()) {
                scheduler.loop.remove().run();
            }
            service.tick();
        }
    }

    private List<String> findings() {
        return conditions.current().stream()
                .map(found -> found.severity() + " " + found.check())
                .toList();
    }

    private MemberView member() {
        return proxy(MemberView.class, (_, method, _) -> switch (method.getName()) {
            case "id", "clusterId" -> 1L;
            case "status" -> new RaftStatus(leads ? MemberRole.LEADER : MemberRole.FOLLOWER, 2, 0, leads ? 1 : 2);
            case "conditions" -> conditions;
            case "access" -> Access.NONE;
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private V3Log faultyLog() {
        return proxy(V3Log.class, (_, method, arguments) -> {
            try {
                return switch (method.getName()) {
                    case "propose" ->
                        writesFail
                                ? CompletableFuture.completedFuture(V3Error.TIMEOUT.result())
                                : method.invoke(log, arguments);
                    case "stall" -> writesFail ? Duration.ofMinutes(1) : Duration.ZERO;
                    default -> method.invoke(log, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Readers readers() {
        return new Readers() {
            @Override
            public void execute(Runnable task) {
                task.run();
            }

            @Override
            public void worked(int rows) {}
        };
    }

    private static V3Settings settings() {
        V3Settings usual = V3Settings.DEFAULT;
        return new V3Settings(
                true,
                true,
                usual.maxRequestBytes(),
                usual.maxTxnOps(),
                usual.maxConcurrentStreams(),
                usual.keepalive(),
                usual.quotaBytes(),
                new V3Settings.AutoCompaction.Periodic(Duration.ofSeconds(1)),
                usual.progressNotifyInterval(),
                usual.maxLearners(),
                usual.authToken(),
                usual.authTokenTtl(),
                usual.bcryptCost(),
                usual.minLeaseTtl(),
                false);
    }
}
