package io.muster.bench.overload;

import io.muster.bench.V2Client;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// A client that writes, reads, watches and deletes its own keys. Its values have all sizes up to the limit. It
/// remembers every acknowledged value.
final class AnySizeClient {
    private static final int KEYS = 40;
    private static final int LARGEST = 16 << 20;

    private final V2Client client;
    private final String directory;
    private final Random random;

    private final Map<String, Value> acknowledged = new HashMap<>();

    // A write with an unknown outcome may take effect later, so its key is not reused.
    private final int[] generations = new int[KEYS];
    private int largest = LARGEST;
    private int largestTaken;
    private int writes;
    private int refused;
    private int unknown;

    /// The short form of a value that may be large.
    private record Value(char letter, int size) {
        String text() {
            return String.valueOf(letter).repeat(size);
        }
    }

    AnySizeClient(V2Client client, int number) {
        this.client = client;
        this.directory = "/any-size/" + number;
        this.random = new Random(number);
    }

    void work(Duration time) {
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < time.toNanos()) {
            int number = random.nextInt(KEYS);
            String key = directory + "/" + number + "-" + generations[number];
            int unknownBefore = unknown;
            switch (writes == 0 ? 9 : random.nextInt(10)) {
                case 0 -> delete(key);
                case 1, 2 -> check(key);
                case 3 -> ask("/v2/keys" + directory + "?recursive=true");
                case 4 -> ask("/v2/keys" + directory + "?recursive=true&wait=true&waitIndex=1");
                default -> write(key);
            }
            if (unknown > unknownBefore) {
                acknowledged.remove(key);
                generations[number]++;
            }
        }
    }

    /// Reads all acknowledged values.
    ///
    /// @throws IllegalStateException when a value differs
    void check() {
        for (String key : acknowledged.keySet()) {
            check(key);
        }
    }

    @Override
    public String toString() {
        return directory + ": " + writes + " writes acknowledged, the largest of " + largestTaken + " bytes, " + refused
                + " requests refused, " + unknown + " without outcome";
    }

    private void write(String key) {
        Value value = new Value((char) ('a' + random.nextInt(26)), size());
        V2Client.Reply reply = answered(() -> client.set(key, value.text()));
        if (reply == null) {
            return;
        }
        if (reply.ok()) {
            writes++;
            largestTaken = Math.max(largestTaken, value.size());
            acknowledged.put(key, value);
        } else if (reply.status() == 413) {
            largest = Math.min(largest, value.size() * 3 / 4);
        } else if (isFull(reply)) {
            // The error message recommends this.
            delete(key);
        } else if (reply.status() == 500) {
            unknown++;
        }
    }

    // Small and large sizes are equally frequent.
    private int size() {
        return (int) Math.exp(random.nextDouble() * Math.log(largest));
    }

    private void delete(String key) {
        int status = client.delete("/v2/keys" + key);
        acknowledged.remove(key);
        if (status == 0) {
            unknown++;
        }
    }

    private void check(String key) {
        Value value = acknowledged.get(key);
        if (value == null) {
            return;
        }
        V2Client.Reply reply = ask("/v2/keys" + key + "?quorum=true");
        if (reply != null && (reply.ok() || reply.status() == 404)) {
            String found = reply.json().path("node").path("value").asText();
            if (!found.equals(value.text())) {
                throw new IllegalStateException(
                        key + " lost " + value + ", has " + found.length() + " characters: " + reply.status());
            }
        }
    }

    private V2Client.@Nullable Reply ask(String path) {
        return answered(() -> client.get(path));
    }

    private interface Request {
        V2Client.Reply send() throws IOException;
    }

    // Null without an answer. A later check notices a member that has ended.
    private V2Client.@Nullable Reply answered(Request request) {
        try {
            V2Client.Reply reply = request.send();
            refused += reply.ok() || reply.status() == 404 ? 0 : 1;
            return reply;
        } catch (IOException e) {
            unknown++;
            return null;
        }
    }

    private static boolean isFull(V2Client.Reply reply) {
        return reply.body().contains("no memory left");
    }
}
