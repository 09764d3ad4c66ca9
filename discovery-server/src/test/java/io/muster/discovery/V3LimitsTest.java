package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.grpc.v3.WatchCancelRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The port's limits hold for gRPC, and count it together with HTTP/1.1.
@Tag("integration")
class V3LimitsTest {
    private static final int PATIENCE_SECONDS = 20;
    private static final String SIZE = "/_etcd/registry/own/_config/size";

    @TempDir
    private Path data;

    @Test
    void connectionTooManyIsToldSo() throws Exception {
        assertSecondConnectionIsRefused("DISC_MAX_CONNECTIONS", "--max-connections=1;");
    }

    @Test
    void addressWithTooManyConnectionsIsToldSo() throws Exception {
        assertSecondConnectionIsRefused("DISC_MAX_CONNECTIONS_PER_ADDRESS", "--max-connections-per-address=1;");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISC_MAX_CONNECTIONS", "DISC_MAX_CONNECTIONS_PER_ADDRESS"})
    void clientOnAnExcessConnectionReconnectsWhenThereIsRoom(String limit) throws Exception {
        try (LocalService service = start(limit, "1");
                V3Keys second = V3Keys.of(service.server().port())) {
            try (V3Keys first = V3Keys.of(service.server().port())) {
                first.put(SIZE, "3");
                assertEquals(
                        Status.Code.RESOURCE_EXHAUSTED,
                        refusal(() -> second.get(SIZE)).getCode());
            }

            var _ = Eventually.await(
                    "a response", Duration.ofMinutes(1), () -> second.get(SIZE), found -> found.getCount() == 1);
        }
    }

    @Test
    void newTokensAreCountedWhicheverWayTheyAreMade() throws Exception {
        try (LocalService service = start("DISC_MAX_NEW_TOKENS", "2");
                V3Keys keys = V3Keys.of(service.server().port())) {
            keys.put(SIZE, "3");
            assertEquals(200, service.get("/new").statusCode());

            Status refused = refusal(() -> keys.put("/_etcd/registry/other/_config/size", "3"));

            assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getCode());
            assertTrue(String.valueOf(refused.getDescription()).contains("--max-new-tokens"), refused.toString());
            assertEquals(429, service.get("/new").statusCode());
            assertEquals(1, keys.get(SIZE).getCount());
        }
    }

    @Test
    void eachWatchCountsAsAnOpenRequest() throws Exception {
        try (LocalService service = start("DISC_MAX_OPEN_REQUESTS", "3");
                V3Keys keys = V3Keys.of(service.server().port());
                V3Watch watch = V3Watch.on(keys.channel())) {
            for (int i = 0; i < 3; i++) {
                assertFalse(create(watch).getCanceled());
            }

            assertTrue(create(watch).getCancelReason().contains("more than 3 open requests"));
            assertEquals(429, service.get("/new").statusCode());
            assertPausesAndIsUnavailable(keys, "more than 3 open requests");

            watch.send(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0))
                    .build());
            assertTrue(watch.next(PATIENCE_SECONDS).getCanceled());
            assertFalse(create(watch).getCanceled());
        }
    }

    @Test
    void endedCallReleasesItsWatches() throws Exception {
        try (LocalService service = start("DISC_HOST", "");
                V3Keys keys = V3Keys.of(service.server().port())) {
            try (V3Watch watch = V3Watch.on(keys.channel())) {
                assertFalse(create(watch).getCanceled());
                assertFalse(create(watch).getCanceled());
                assertTrue(service.get("/metrics").body().contains("muster_discovery_open_waits 2\n"));
            }

            var _ = Eventually.await(
                    "no watches",
                    Duration.ofMinutes(1),
                    () -> service.get("/metrics").body(),
                    metrics -> metrics.contains("muster_discovery_open_waits 0\n")
                            && metrics.contains("muster_limit_used{limit=\"grpc-call-bytes\"} 0\n"));
        }
    }

    @Test
    void watchIsNotCancelledWhileTheStorageIsUnreachable() throws Exception {
        String storage = "127.0.0.1:" + Ports.free();
        try (LocalService service = LocalService.start("--etcd", "http://" + storage);
                V3Keys keys = V3Keys.of(service.server().port())) {
            assertPausesAndIsUnavailable(keys, storage);
        }
    }

    /// A member asks again when its connection has ended.
    @Test
    void whoWaitsIsToldWhenTheServiceStops() throws Exception {
        LocalService service = start("DISC_HOST", "");
        try (V3Keys keys = V3Keys.of(service.server().port());
                V3Watch watch = V3Watch.on(keys.channel())) {
            assertTrue(create(watch).getCreated());

            service.close();

            assertThrows(V3Watch.Over.class, () -> watch.next(PATIENCE_SECONDS));
        }
    }

    private void assertSecondConnectionIsRefused(String variable, String words) throws Exception {
        try (LocalService service = start(variable, "1");
                V3Keys first = V3Keys.of(service.server().port())) {
            first.put(SIZE, "3");
            try (V3Keys second = V3Keys.of(service.server().port())) {
                Status refused = refusal(() -> second.get(SIZE));

                assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getCode(), refused.toString());
                assertTrue(String.valueOf(refused.getDescription()).contains(words), refused.toString());
            }
            assertEquals(1, first.get(SIZE).getCount());
        }
    }

    // etcd 3.6 replaces a watch at once after a cancellation or any other status.
    private static void assertPausesAndIsUnavailable(V3Keys keys, String cause) {
        long start = System.nanoTime();
        try (V3Watch watch = V3Watch.on(keys.channel())) {
            assertThrows(V3Watch.Over.class, () -> {
                assertFalse(create(watch).getCanceled());
                fail("a second response: " + watch.next(PATIENCE_SECONDS).getCancelReason());
            });

            Status end = Objects.requireNonNull(watch.end().get());
            assertEquals(Status.Code.UNAVAILABLE, end.getCode());
            assertTrue(String.valueOf(end.getDescription()).contains(cause), end.toString());
            assertTrue(System.nanoTime() - start >= Duration.ofSeconds(1).toNanos());
        }
    }

    private static WatchResponse create(V3Watch watch) throws V3Watch.Over {
        watch.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(SIZE)))
                .build());
        return watch.next(PATIENCE_SECONDS);
    }

    private static Status refusal(org.junit.jupiter.api.function.Executable call) {
        return assertThrows(StatusRuntimeException.class, call).getStatus();
    }

    private LocalService start(String variable, String value) throws Exception {
        return LocalService.start(Map.of(variable, value), "--data-dir", data.toString());
    }
}
