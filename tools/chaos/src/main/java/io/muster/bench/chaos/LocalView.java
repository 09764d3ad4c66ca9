package io.muster.bench.chaos;

import io.muster.bench.chaos.MemberClient.Reply;
import java.util.HashMap;
import java.util.Map;

/// One client's view of one member. Local reads may be old. While the member's process lives, they never go
/// back, and include the client's own writes through it. For one thread.
final class LocalView {
    private final String member;
    private final Violations violations;
    private final Map<String, Long> changes = new HashMap<>();
    private int process = -1;
    private long index;

    LocalView(String member, Violations violations) {
        this.member = member;
        this.violations = violations;
    }

    /// Checks the answer to a local read or a write.
    ///
    /// @param during the number of the process before and after; a restarted one may have lost data that it had
    ///     not yet forced to disk
    void saw(int during, String key, Reply.Answer answer) {
        if (during != process) {
            process = during;
            index = 0;
            changes.clear();
        }
        if (answer.index() < index) {
            violations.add("a local read of " + key + " on " + member + " goes back from index " + index + " to "
                    + answer.index() + ": " + answer.body());
        }
        index = Math.max(index, answer.index());
        if (answer.isDone()) {
            long last = changes.getOrDefault(key, 0L);
            if (answer.modifiedIndex() < last) {
                violations.add("a local read of " + key + " on " + member + " goes back from its change at " + last
                        + ": " + answer.body());
            }
            changes.put(key, Math.max(last, answer.modifiedIndex()));
            index = Math.max(index, answer.modifiedIndex());
        }
    }
}
