package io.muster.dist;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The module diagram in `docs/develop/architecture.md`. Each of its lines reads `a, b ──► c, d`, with optional
/// remarks in parentheses.
record ModuleDiagram(Map<String, Set<String>> arrows) {
    static ModuleDiagram read(Path page) {
        try {
            Map<String, Set<String>> arrows = new TreeMap<>();
            for (String line : Files.readAllLines(page)) {
                String[] sides = line.replaceAll("\\(.*?\\)", "").split("─+►", -1);
                if (sides.length > 2) {
                    throw new IllegalArgumentException("use one arrow per line in " + page + ": " + line);
                }
                if (sides.length == 2) {
                    for (String from : names(sides[0])) {
                        arrows.computeIfAbsent(from, _ -> new TreeSet<>()).addAll(names(sides[1]));
                    }
                }
            }
            return new ModuleDiagram(arrows);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> names(String list) {
        return List.of(list.strip().split("\\s*,\\s*", -1));
    }

    /// The modules that one arrow leads to.
    Set<String> direct(String module) {
        return arrows.getOrDefault(module, Set.of());
    }

    /// The module itself and all that its arrows lead to, directly or not.
    Set<String> reachable(String module) {
        Set<String> found = new TreeSet<>();
        collect(module, found);
        return found;
    }

    private void collect(String module, Set<String> found) {
        if (found.add(module)) {
            direct(module).forEach(next -> collect(next, found));
        }
    }
}
