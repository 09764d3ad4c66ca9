package io.muster.offline.salvage;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What a salvage has found, one line each.
public final class LossReport {
    private final Set<String> damaged = new LinkedHashSet<>();
    private final Set<String> lost = new LinkedHashSet<>();
    private final Set<String> doubtful = new LinkedHashSet<>();

    void damaged(String finding) {
        damaged.add(finding);
    }

    void lost(String what) {
        lost.add(what);
    }

    /// Data that is kept, but may differ from what clients were told.
    void doubtful(String what) {
        doubtful.add(what);
    }

    public boolean hasLoss() {
        return !lost.isEmpty() || !doubtful.isEmpty();
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        damaged.forEach(line -> lines.add("damaged:     " + line));
        lost.forEach(line -> lines.add("lost:        " + line));
        doubtful.forEach(line -> lines.add("check:       " + line));
        if (!hasLoss()) {
            lines.add("lost:        nothing; other files of this member have the same data");
        }
        return lines;
    }
}
