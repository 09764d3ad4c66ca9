package io.muster.bench.chaos;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The check that each pushed value is taken, and by one taker alone who succeeds with it.
final class QueueCheck {
    private final Violations violations;
    private final Set<String> pushed = ConcurrentHashMap.newKeySet();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final Map<String, String> takers = new ConcurrentHashMap<>();

    QueueCheck(Violations violations) {
        this.violations = violations;
    }

    /// A value whose push was acknowledged.
    void pushed(String value) {
        pushed.add(value);
    }

    /// A value that somebody got.
    void seen(String value) {
        seen.add(value);
    }

    /// A value with which a taker succeeded.
    void taken(String value, String taker) {
        String other = takers.putIfAbsent(value, taker);
        if (other != null) {
            violations.add("taken twice: " + value + " by " + other + " and by " + taker);
        }
    }

    /// Checks that nothing is missing, when the queue is empty.
    void judge() {
        for (String value : pushed) {
            if (!seen.contains(value)) {
                violations.add("pushed, but never taken: " + value);
            }
        }
    }

    /// The number of values that wait, more or less.
    int left() {
        return pushed.size() - takers.size();
    }

    int taken() {
        return takers.size();
    }

    String told() {
        return pushed.size() + " values were pushed, " + takers.size() + " were taken";
    }
}
