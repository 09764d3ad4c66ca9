package io.muster.bench.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Workloads that run until they are stopped, each in a virtual thread.
final class Workloads implements AutoCloseable {
    private final Violations violations;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean ending;

    Workloads(Violations violations) {
        this.violations = violations;
    }

    void begin(Workload workload) {
        threads.add(Thread.ofVirtual().start(() -> {
            try {
                workload.work(() -> ending);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                violations.add("a client got an invalid answer: " + e);
            }
        }));
    }

    /// Lets all finish what they do.
    @Override
    public void close() {
        int hanging = endWithin(ChaosCluster.RECOVERY_LIMIT);
        if (hanging > 0) {
            violations.add(hanging + " clients wait for ever");
        }
    }

    /// Interrupts those that do not finish in time.
    ///
    /// @return their number
    int endWithin(Duration limit) {
        ending = true;
        int interrupted = 0;
        long end = System.nanoTime() + limit.toNanos();
        try {
            for (Thread thread : threads) {
                if (!thread.join(Duration.ofNanos(Math.max(1, end - System.nanoTime())))) {
                    interrupted++;
                    System.err.println("a client is waiting at " + List.of(thread.getStackTrace()));
                    thread.interrupt();
                    thread.join();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return interrupted;
    }
}
