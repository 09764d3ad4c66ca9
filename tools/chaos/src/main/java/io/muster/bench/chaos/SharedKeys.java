package io.muster.bench.chaos;

import io.muster.bench.chaos.KeyClient.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// A client that reads, writes, compares and deletes a few keys shared by all clients. It records every answer.
///
/// @param number the client's number, which makes its values unique
record SharedKeys(int number, KeyClient client, Random random, Pace pace, Evidence evidence) implements Workload {
    /// The number of these keys.
    static final int COUNT = 8;

    private static final int LONGEST_PAUSE_MILLIS = 40;

    /// A client's last knowledge of a key.
    ///
    /// @param index the index of the last change; 0 when unknown
    private record Seen(String value, long index) {
        private static final Seen NOTHING = new Seen("none", 0);
    }

    static String key(int number) {
        return Load.FOLDER + "/k" + number;
    }

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        Map<String, Seen> lastSeen = new HashMap<>();
        String key = key(0);
        for (long n = 0; !ending.getAsBoolean(); n++) {
            Seen seen = lastSeen.getOrDefault(key, Seen.NOTHING);
            // After its own write, a client's comparison of indices often succeeds.
            boolean again = seen.index() > 0 && random.nextInt(4) == 0;
            if (!again) {
                key = key(random.nextInt(COUNT));
                seen = lastSeen.getOrDefault(key, Seen.NOTHING);
            }
            String value = evidence.unique("c" + number + "-" + n);
            String fault = evidence.counts().active();
            long invoked = System.nanoTime();
            Outcome outcome =
                    again ? client.swap(key, seen.index(), seen.value(), value) : any(key, seen.value(), value);
            long returned = System.nanoTime();
            outcome.refusal().ifPresent(evidence.history()::add);
            if (outcome.effect().orElse(null) instanceof Effect.Known known) {
                evidence.counts().acknowledge(fault);
                evidence.history().add(new Operation(number, key, invoked, returned, known));
                lastSeen.put(key, known.after() == null ? Seen.NOTHING : new Seen(known.after(), known.index()));
            } else {
                String at = key;
                outcome.effect().ifPresent(effect -> evidence.history()
                        .add(new Operation(number, at, invoked, Operation.OPEN, effect)));
            }
            pace.pause(random.nextInt(LONGEST_PAUSE_MILLIS));
        }
    }

    private Outcome any(String key, String expected, String value) throws InterruptedException {
        int dice = random.nextInt(100);
        return dice < 35
                ? client.get(key)
                : dice < 58
                        ? client.set(key, value)
                        : dice < 78
                                ? client.swap(key, expected, value)
                                : dice < 83
                                        ? client.create(key, value)
                                        : dice < 88
                                                ? client.update(key, value)
                                                : dice < 94 ? client.delete(key) : client.delete(key, expected);
    }
}
