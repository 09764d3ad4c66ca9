package io.muster.bench.state;

import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Keys with distinct values that can be generated again, to verify a member.
record LargeKeys(int megabytes) {
    static final int VALUE_BYTES = 32 << 10;

    long bytes() {
        return (long) megabytes << 20;
    }

    int count() {
        return Math.toIntExact(bytes() / VALUE_BYTES);
    }

    /// A heap with room for the keys, the log and the reserve below which writes are rejected.
    String heapOptions() {
        return "-Xmx%dm -Xmn192m".formatted(megabytes * 17L / 10 + 512);
    }

    void write(V2Client leader) {
        IntStream.range(0, count()).parallel().forEach(number -> set(leader, key(number), value(number)));
    }

    /// Repeats a write until it is acknowledged.
    static void set(V2Client leader, String key, String value) {
        String path = key + "?noValueOnSuccess=true";
        try {
            if (leader.set(path, value).ok()) {
                return;
            }
        } catch (IOException e) {
            // Repeated below, where a lasting failure is reported.
        }
        var _ = Eventually.await(
                "a write of " + key, StateBench.STEP_LIMIT, () -> leader.set(path, value), V2Client.Reply::ok);
    }

    /// Compares every value in a member's own state.
    void verify(V2Client member) {
        IntStream.range(0, count())
                .parallel()
                .forEach(number -> StateBench.require(
                        get(member, key(number)).equals(value(number)),
                        key(number) + " is missing or wrong on " + member.base()));
    }

    /// The value of a key; empty when it cannot be read.
    static String get(V2Client member, String keyAndQuery) {
        try {
            return member.get("/v2/keys" + keyAndQuery).json().at("/node/value").asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String value(int number) {
        byte[] random = new byte[VALUE_BYTES / 2];
        new SplittableRandom(number).nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private static String key(int number) {
        return "/large/" + number / 1000 + "/" + number;
    }
}
