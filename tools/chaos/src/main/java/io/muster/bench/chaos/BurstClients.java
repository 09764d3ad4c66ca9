package io.muster.bench.chaos;

import io.muster.bench.chaos.KeyClient.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// Clients that sometimes all write at once, so that one log entry holds many writes and may be cut in the
/// middle. They also store large values, so that a snapshot has several parts.
record BurstClients(List<MemberClient> members, Random random, Pace pace, Evidence evidence) implements Workload {
    private static final int CLIENTS = 100;
    private static final int PAUSE_MILLIS = 4_000;
    // A snapshot needs more than 1 MiB to have several parts. Members save snapshots at the same indexes, where they
    // can be compared, only up to 2 MiB. That includes the values in the last 1,000 events, so few may be large.
    private static final int LARGE_VALUES = 34;
    private static final String FILLING = "0123456789abcdef".repeat(2 << 10);
    private static final int INDEXES_PER_NEW_VALUE = 80;
    private static final int INDEXES_PER_CHANGE = 400;
    private static final int NUMBER = -2;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        for (int n = 1; !ending.getAsBoolean(); n++) {
            KeyClient member = new KeyClient(members.get(random.nextInt(members.size())), false);
            String value = evidence.unique("b" + n);
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                String key = Load.FOLDER + "/crowd/" + i;
                clients.add(Thread.startVirtualThread(() -> {
                    try {
                        set(member, key, value);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }));
            }
            for (Thread client : clients) {
                client.join();
            }
            for (int pause = random.nextInt(PAUSE_MILLIS); pause > 0 && !ending.getAsBoolean(); pause -= 100) {
                pace.pause(100);
            }
        }
    }

    /// The workload of large values.
    void storeLargeValues(BooleanSupplier ending) throws InterruptedException {
        long due = 0;
        int n = 0;
        for (int attempt = 0; !ending.getAsBoolean(); attempt++) {
            MemberClient member = members.get(attempt % members.size());
            if (member.get("/absent", "") instanceof MemberClient.Reply.Answer now && now.index() >= due) {
                String key = Load.FOLDER + "/large/" + n % LARGE_VALUES;
                boolean exists = member.get(key, "") instanceof MemberClient.Reply.Answer old && old.isDone();
                // Values that an earlier history left are changed only after the missing ones are stored.
                if (!exists || n >= LARGE_VALUES) {
                    set(new KeyClient(member, false), key, evidence.unique("l" + n + "-" + FILLING));
                    due = now.index() + (exists ? INDEXES_PER_CHANGE : INDEXES_PER_NEW_VALUE);
                }
                n++;
            }
            pace.pause(100);
        }
    }

    private void set(KeyClient member, String key, String value) throws InterruptedException {
        String fault = evidence.counts().active();
        long invoked = System.nanoTime();
        Outcome outcome = member.set(key, value);
        long returned = System.nanoTime();
        outcome.effect().ifPresent(effect -> {
            boolean isKnown = effect instanceof Effect.Known;
            if (isKnown) {
                evidence.counts().acknowledge(fault);
            }
            evidence.history().add(new Operation(NUMBER, key, invoked, isKnown ? returned : Operation.OPEN, effect));
        });
    }
}
