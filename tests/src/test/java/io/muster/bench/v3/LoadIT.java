package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Checks the counts of the load generator against the revisions of a real member.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("load")
class LoadIT {
    // Together they exceed the flow control windows in both directions.
    private static final int KEYS = 1750;
    private static final int VALUE_BYTES = 10_000;

    private final KeySet keys = new KeySet(KEYS, VALUE_BYTES);
    private StaticCluster cluster;
    private String url;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = StaticCluster.start(
                List.of(Image.current().program("keyspace-server").toString()), directory, 1);
        url = cluster.clientUrl(0);
        keys.fill(url, _ -> {});
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void listChecksEveryPage() throws IOException {
        assertEquals(4, Load.run(url, 1, () -> keys.lister(500), () -> true).succeeded());

        KeySet more = new KeySet(KEYS + 1, VALUE_BYTES);
        var failure =
                assertThrows(IllegalStateException.class, () -> Load.run(url, 1, () -> more.lister(1), () -> true));
        assertEquals("a page has 1 keys and a count of 1750, but 1751 keys remain", failure.getMessage());
    }

    @Test
    void onlyTransactionsThatPutAreCounted() throws IOException {
        // It does not know the revisions, so its first comparison of each key fails.
        KeySet stranger = new KeySet(10, VALUE_BYTES);
        long before = revision();

        Load.Result result = Load.run(url, 8, stranger::updater, calls(100));

        assertEquals(revision() - before, result.succeeded());
        assertEquals(100, result.succeeded() + result.failed());
        assertTrue(result.failed() >= 8, result::toString);
    }

    @Test
    void errorsAreNotCounted() throws IOException {
        AtomicInteger sent = new AtomicInteger();
        Load.Client everySecondWithoutKey = () -> PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(sent.incrementAndGet() % 2 == 0 ? "other" : ""))
                .build();

        Load.Result result = Load.run(url, 5, () -> everySecondWithoutKey, calls(40));

        assertEquals(List.of(20L, 20L), List.of(result.succeeded(), result.failed()));
    }

    @Test
    void everyWatchCountsEveryPut() throws IOException {
        try (GrpcLoop loop = new GrpcLoop()) {
            Watchers watchers = Watchers.open(loop, url, new Watchers.Layout(2, 3, 4), _ -> "/bench/");
            long before = revision();

            FanOut.Result result = FanOut.run(loop, url, keys, watchers, 24, 4, Duration.ofMillis(100));

            assertTrue(result.events() > 0);
            assertEquals(24 * (revision() - before), result.events());
        }
    }

    private static BooleanSupplier calls(int count) {
        AtomicInteger left = new AtomicInteger(count);
        return () -> left.getAndDecrement() > 0;
    }

    private long revision() {
        try (V3Channel channel = V3Channel.plain(url, Duration.ofMinutes(1))) {
            var reply = (V3Channel.Reply.Response)
                    channel.call(RangeRequest.newBuilder().setKey(KeySet.key(0)).build())
                            .join();
            return ((RangeResponse) reply.message()).getHeader().getRevision();
        }
    }
}
