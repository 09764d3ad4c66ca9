package io.muster.bench.chaos;

import io.muster.bench.chaos.EtcdctlCalls.Done;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Somebody who takes a lock or leads, uses what that guards, and gives it back, again and again.
record LockUser(String name, EtcdctlCalls etcdctl, FencedResource resource, Random random, LockEvidence evidence)
        implements Workload {
    private static final int LONG_ONE_OF = 100;
    private static final int LONGEST_MILLIS = 3_000;
    private static final Duration PAUSE = Duration.ofMillis(20);

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        for (int n = 0; !ending.getAsBoolean(); n++) {
            int millis = random.nextInt(LONG_ONE_OF) == 0 ? random.nextInt(LONGEST_MILLIS) : 0;
            if (!take(name + "-" + n, Duration.ofMillis(millis))) {
                Thread.sleep(PAUSE);
            }
        }
    }

    /// Waits for a lock, and holds it for a while.
    ///
    /// @return false when there was no member to give it
    boolean take(String holder, Duration length) throws InterruptedException {
        Thread owner = Thread.currentThread();
        AtomicBoolean held = new AtomicBoolean(true);
        List<Thread> uses = new ArrayList<>();
        String fault = evidence.counts().active();
        long asked = System.nanoTime();
        List<String> command = new ArrayList<>(resource.command());
        if (command.getFirst().equals("elect")) {
            command.add(holder);
        }
        Done done = etcdctl.run(
                key -> {
                    long number = Long.parseLong(key.substring(key.lastIndexOf('/') + 1));
                    evidence.counts().acknowledge(fault);
                    evidence.written(resource, number, holder, asked);
                    uses.add(Thread.startVirtualThread(() -> {
                        use(number, holder, length, held);
                        // as Ctrl-C does
                        owner.interrupt();
                    }));
                },
                command);
        held.set(false);
        for (Thread use : uses) {
            awaitEnd(use);
        }
        // it may have come after the loss of the lock
        var _ = Thread.interrupted();
        return done.succeeded();
    }

    // After a lost lock, the interrupt that ends each use arrives during this wait.
    private static void awaitEnd(Thread use) {
        try {
            use.join();
        } catch (InterruptedException _) {
            awaitEnd(use);
        }
    }

    private void use(long number, String holder, Duration length, AtomicBoolean held) {
        long begun = System.nanoTime();
        try {
            while (held.get() && System.nanoTime() - begun < length.toNanos()) {
                evidence.written(resource, number, holder, begun);
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
