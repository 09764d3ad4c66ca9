package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.v3.PutResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("load")
class StopDuringResponseIT {
    /// As long as a stop waits for calls that transfer nothing.
    private static final Duration STALL = Duration.ofSeconds(2);

    @Test
    void rangeArrivesWholeFromAMemberThatStops(@TempDir Path directory) throws IOException {
        List<String> server = List.of(Image.current().program("keyspace-server").toString());
        var large = new NumberedKeys("/large/", 30, 1_000_000);
        try (StaticCluster stopping = StaticCluster.start(server, directory, 1)) {
            Calls.awaitServing(stopping.process(0), stopping.clientUrl(0));
            for (int i = 0; i < large.count(); i++) {
                Calls.call(stopping.clientUrl(0), large.put(i).build(), PutResponse.class);
            }
            AtomicInteger received = new AtomicInteger();
            RangeReader.range(stopping.clientUrl(0), large.range().build(), _ -> {
                if (received.incrementAndGet() == 1) {
                    ProcessHandle.of(stopping.process(0).pid()).orElseThrow().destroy();
                    LockSupport.parkNanos(STALL.toNanos());
                }
                // A slow reader, so that the socket is full when the call ends.
                LockSupport.parkNanos(STALL.toNanos() / 100);
            });
            assertEquals(large.count(), received.get());
        }
    }
}
