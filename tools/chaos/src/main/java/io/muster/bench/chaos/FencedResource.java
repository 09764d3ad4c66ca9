package io.muster.bench.chaos;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What a lock or an election guards, such as a disk. It refuses a smaller number than the largest it has seen.
final class FencedResource {
    private final List<String> command;
    private final Violations violations;
    private final Map<Long, String> holders = new HashMap<>();
    private long largest;

    /// @param command of `etcdctl`, which waits for the lock
    FencedResource(List<String> command, Violations violations) {
        this.command = List.copyOf(command);
        this.violations = violations;
    }

    List<String> command() {
        return command;
    }

    /// A write by who holds the lock, or believes so.
    ///
    /// @return false when it was refused
    synchronized boolean write(long number, String holder) {
        String other = holders.putIfAbsent(number, holder);
        if (other != null && !other.equals(holder)) {
            violations.add(
                    "one number, two holders: " + this + " gave " + number + " to " + other + " and to " + holder);
        }
        if (number < largest) {
            return false;
        }
        largest = number;
        return true;
    }

    /// The number of its holders so far.
    synchronized int handOvers() {
        return holders.size();
    }

    @Override
    public String toString() {
        return String.join(" ", command);
    }
}
