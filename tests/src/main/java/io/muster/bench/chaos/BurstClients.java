package io.muster.bench.chaos;

import io.muster.bench.chaos.KeyClient.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// Clients that sometimes all write at once, so that one log entry holds many writes and may be cut in the
/// middle. They also store large values, so that a snapshot has several parts from the start.
record BurstClients(List<MemberClient> members, Random random, Evidence evidence) implements Workload {
    private static final int CLIENTS = 100;
    private static final int PAUSE_MILLIS = 4_000;
    private static final int LARGE_VALUES = 24;
    private static final String FILLING = "0123456789abcdef".repeat(4 << 10);
    private static final int NUMBER = -2;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        for (int i = 0; i < LARGE_VALUES; i++) {
            setLarge(i, 0);
        }
        for (int n = 1; !ending.getAsBoolean(); n++) {
            KeyClient member = new KeyClient(members.get(random.nextInt(members.size())), false);
            String value = "b" + n;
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
            setLarge(random.nextInt(LARGE_VALUES), n);
            for (int pause = random.nextInt(PAUSE_MILLIS); pause > 0 && !ending.getAsBoolean(); pause -= 100) {
                Thread.sleep(100);
            }
        }
    }

    private void setLarge(int number, int version) throws InterruptedException {
        KeyClient member = new KeyClient(members.get(random.nextInt(members.size())), false);
        set(member, Load.FOLDER + "/large/" + number, "l" + version + "-" + FILLING);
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
