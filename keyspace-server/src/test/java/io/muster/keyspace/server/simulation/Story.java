package io.muster.keyspace.server.simulation;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// What happened in a world, line by line.
final class Story {
    // A line may quote a large value.
    private static final int LINE_MAX = 1_000;
    private static final Pattern HASH = Pattern.compile("-?[0-9]{12,}");

    private final List<String> lines = new ArrayList<>();
    private final Map<String, String> names = new HashMap<>();

    void add(long nanos, String line) {
        lines.add("%8.3f s  %s"
                .formatted(nanos / 1e9, line.length() > LINE_MAX ? line.substring(0, LINE_MAX) + "..." : line));
    }

    /// Shows a name in place of a member ID that is a hash.
    void abbreviate(long id, String name) {
        names.putIfAbsent(Long.toString(id), name);
    }

    /// Computed when they are read, because most stories never are.
    List<String> lines() {
        return new AbstractList<>() {
            @Override
            public String get(int index) {
                return HASH.matcher(lines.get(index)).replaceAll(id -> names.getOrDefault(id.group(), id.group()));
            }

            @Override
            public int size() {
                return lines.size();
            }
        };
    }
}
