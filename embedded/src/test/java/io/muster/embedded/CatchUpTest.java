package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Revision;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class CatchUpTest {
    @Test
    void onlyAwaitReadyWaitsForTheV3Store() throws Exception {
        try (MusterCluster cluster = MusterCluster.builder().start();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            MusterMember member = cluster.leader();
            Requests.put(member, "1");
            Stall stall = new Stall();
            member.view().v3().subscribe(stall);
            try {
                Future<?> put = threads.submit(() -> Requests.put(member, "2"));
                stall.begun.get(1, TimeUnit.MINUTES);
                assertSame(member, cluster.leader());

                Future<?> ready = threads.submit(cluster::awaitReady);
                assertThrows(TimeoutException.class, () -> ready.get(300, TimeUnit.MILLISECONDS));
                stall.ended.complete(null);
                ready.get();
                put.get();
            } finally {
                stall.ended.complete(null);
            }
        }
    }

    /// Holds the thread that applies v3 entries, so that the store lags behind the log.
    private static final class Stall implements V3Log.Listener {
        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final CompletableFuture<Void> ended = new CompletableFuture<>();

        @Override
        public void applied(List<Revision> revisions, MvccState state) {
            begun.complete(null);
            ended.join();
        }

        @Override
        public void replaced(MvccState state) {}
    }
}
