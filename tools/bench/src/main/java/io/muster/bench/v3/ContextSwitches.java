package io.muster.bench.v3;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The voluntary context switches of a process so far. Linux shows them only for living threads, so they are kept by
/// thread: a thread that ends must not subtract its earlier switches from a period. Source: `proc(5)`.
record ContextSwitches(Map<Path, Long> byThread) {
    private static final Pattern VOLUNTARY = Pattern.compile("(?m)^voluntary_ctxt_switches:\\s+(\\d+)");

    static ContextSwitches of(long pid) throws IOException {
        return read(Path.of("/proc/" + pid + "/task"));
    }

    static ContextSwitches read(Path tasks) throws IOException {
        Map<Path, Long> counts = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (Path thread : threads) {
                try {
                    Matcher line = VOLUNTARY.matcher(Files.readString(thread.resolve("status")));
                    if (line.find()) {
                        counts.put(thread, Long.parseLong(line.group(1)));
                    }
                } catch (IOException _) {
                    // The thread has ended since it was listed.
                }
            }
        }
        if (counts.isEmpty()) {
            throw new IllegalStateException(tasks + " shows no context switches");
        }
        return new ContextSwitches(counts);
    }

    /// The switches after an earlier reading, without those of threads that have ended.
    long since(ContextSwitches earlier) {
        return byThread.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - earlier.byThread.getOrDefault(thread.getKey(), 0L))
                .sum();
    }
}
