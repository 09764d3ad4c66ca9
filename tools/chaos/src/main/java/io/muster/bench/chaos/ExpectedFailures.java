package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The failures that active faults cause: members that may end by themselves, and their messages. Every other
/// end, and every other message at level ERROR, is a violation. For one thread.
final class ExpectedFailures {
    private final Map<Integer, List<String>> words = new HashMap<>();
    private final Set<Integer> ends = new TreeSet<>();

    /// Expects a member to end by itself with this message.
    void end(int member, String reason) {
        ends.add(member);
        mayBeSaid(member, reason);
    }

    /// Allows a member to log this message and continue.
    void mayBeSaid(int member, String complaint) {
        words.computeIfAbsent(member, _ -> new ArrayList<>()).add(complaint);
    }

    /// The members that should end.
    Set<Integer> ends() {
        return ends;
    }

    boolean maySay(int member, String entry) {
        return words.getOrDefault(member, List.of()).stream().anyMatch(entry::contains);
    }

    /// Ends all expectations, since the faults are over.
    void clear() {
        words.clear();
        ends.clear();
    }
}
