package io.muster.keyspace.server.simulation;

import java.util.ArrayList;
import java.util.List;

/// What happened in a world, line by line.
final class Story {
    // A line may quote a large value.
    private static final int LINE_MAX = 1_000;

    private final List<String> lines = new ArrayList<>();

    void add(long nanos, String line) {
        lines.add("%8.3f s  %s"
                .formatted(nanos / 1e9, line.length() > LINE_MAX ? line.substring(0, LINE_MAX) + "..." : line));
    }

    List<String> lines() {
        return lines;
    }
}
