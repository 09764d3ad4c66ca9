package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The port's limits hold for gRPC, and count it together with HTTP/1.1.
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

    /// A member asks again when its connection has ended.
    @Test
    void whoWaitsIsToldWhenTheServiceStops() throws Exception {
        LocalService service = start("DISC_HOST", "");
        try (V3Keys keys = V3Keys.of(service.server().port());
                V3Watch watch = V3Watch.on(keys.channel())) {
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(SIZE)))
                    .build());
            assertTrue(watch.next(PATIENCE_SECONDS).getCreated());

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

    private static Status refusal(org.junit.jupiter.api.function.Executable call) {
        return assertThrows(StatusRuntimeException.class, call).getStatus();
    }

    private LocalService start(String variable, String value) throws Exception {
        return LocalService.start(Map.of(variable, value), "--data-dir", data.toString());
    }
}
