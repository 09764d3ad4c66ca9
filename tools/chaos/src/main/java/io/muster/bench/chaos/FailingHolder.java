package io.muster.bench.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Machines that fail while they hold a lock: they die, lose `etcdctl` alone, or sleep for longer than the lock lasts.
///
/// @param heir takes the same lock after each
record FailingHolder(LockUser heir, Random random, LockEvidence evidence) implements Workload {
    private static final String PROGRAM = "while echo \"$ETCD_LOCK_INDEX\"; do sleep 0.1; done";
    private static final Duration END_LIMIT = Duration.ofSeconds(30);

    private enum Failure {
        DEATH,
        LOST_ETCDCTL,
        SLEEP
    }

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        for (int n = 0; !ending.getAsBoolean(); n++) {
            hold("machine-" + n, Failure.values()[n % Failure.values().length]);
        }
    }

    private void hold(String holder, Failure failure) throws InterruptedException {
        long asked = System.nanoTime();
        AtomicBoolean failing = new AtomicBoolean();
        CompletableFuture<String> holds = new CompletableFuture<>();
        FencedResource resource = heir.resource();
        List<String> command = new ArrayList<>(resource.command());
        command.addAll(List.of("sh", "-c", PROGRAM));
        try (EtcdctlProcess machine = new EtcdctlProcess(heir.etcdctl(), command, number -> {
            if (failing.get()) {
                evidence.writtenLate(resource, Long.parseLong(number), holder);
            } else {
                evidence.written(resource, Long.parseLong(number), holder, asked);
            }
            holds.complete(number);
        })) {
            while (!holds.isDone() && machine.isAlive()) {
                Thread.sleep(20);
            }
            Thread.sleep(random.nextInt(2_000));
            if (!machine.isAlive()) {
                return; // there was no member to give the lock, or to renew it
            }
            failing.set(true);
            long failedAt = System.nanoTime();
            switch (failure) {
                case DEATH -> machine.signalAll("-KILL");
                case LOST_ETCDCTL -> machine.signal("-KILL");
                case SLEEP -> machine.signalAll("-STOP");
            }
            awaitHeir(holder, failedAt);
            machine.signalAll("-CONT");
            if (!machine.endsWithin(END_LIMIT)) {
                evidence.violations().add("no end without the lock: " + holder + " still runs");
            }
        }
    }

    private void awaitHeir(String holder, long failedAt) throws InterruptedException {
        while (!heir.take("heir of " + holder, Duration.ZERO)) {
            if (System.nanoTime() - failedAt > ChaosCluster.RECOVERY_LIMIT.toNanos()) {
                evidence.violations().add("never handed on: " + heir.resource() + " after the end of " + holder);
                return;
            }
            Thread.sleep(100);
        }
        evidence.replaced(failedAt);
    }
}
