package io.muster.bench.chaos;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// Users of a queue. Some takers fail with a value: their output is closed, or their machine dies.
record QueueUser(String name, EtcdctlCalls etcdctl, Random random, QueueCheck check) {
    static final String QUEUE = "work";

    // who takes a value lists all
    private static final int LEFT_MAX = 20;
    private static final int PUSH_PAUSE_MILLIS = 60;
    private static final int DEATH_PAUSE_MILLIS = 5_000;
    private static final int FAILS_ONE_OF = 10;

    void push(BooleanSupplier ending) throws InterruptedException {
        for (int n = 0; !ending.getAsBoolean(); n++) {
            String value = name + "-" + n;
            if (check.left() < LEFT_MAX
                    && etcdctl.run(_ -> {}, List.of("queue", "push", QUEUE, value))
                            .succeeded()) {
                check.pushed(value);
            }
            Thread.sleep(random.nextInt(PUSH_PAUSE_MILLIS));
        }
    }

    void pop(BooleanSupplier ending) throws InterruptedException {
        while (!ending.getAsBoolean()) {
            pop(random.nextInt(FAILS_ONE_OF) == 0);
            Thread.sleep(1);
        }
    }

    /// Takes one value.
    void pop(boolean fails) {
        List<String> got = new ArrayList<>();
        boolean succeeded = etcdctl.run(
                        value -> {
                            check.seen(value);
                            got.add(value);
                            if (fails) {
                                throw new IOException("nobody reads");
                            }
                        },
                        List.of("queue", "pop", "--ttl", "3", QUEUE))
                .succeeded();
        if (succeeded) {
            check.taken(got.getFirst(), name);
        }
    }

    /// Real processes, killed while their program works.
    void die(BooleanSupplier ending) throws InterruptedException {
        while (!ending.getAsBoolean()) {
            List<String> command = List.of(
                    "queue", "pop", "--ttl", "3", QUEUE, "sh", "-c", "echo \"$ETCD_QUEUE_VALUE\"; exec sleep 60");
            List<String> got = Collections.synchronizedList(new ArrayList<>());
            try (EtcdctlProcess taker = new EtcdctlProcess(etcdctl, command, got::add)) {
                while (got.isEmpty() && taker.isAlive() && !ending.getAsBoolean()) {
                    Thread.sleep(20);
                }
            }
            // a process takes much of the processors' time
            for (int pause = 0; pause < DEATH_PAUSE_MILLIS && !ending.getAsBoolean(); pause += 100) {
                Thread.sleep(100);
            }
        }
    }
}
