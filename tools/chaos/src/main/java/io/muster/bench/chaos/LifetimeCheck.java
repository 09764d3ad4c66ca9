package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/// The check of keys with a time to live. After all faults, no member may still have an expired key, whatever
/// its clock showed. No key may expire early, unless a clock was wrong.
final class LifetimeCheck {
    private static final Duration EARLY_MAX = Duration.ofMillis(300);

    private static final int SHOWN = 3;

    private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
    private final Map<Long, Long> expired = new ConcurrentHashMap<>();
    private final Set<Long> judged = new HashSet<>();
    private final WrongClocks clocks;
    private final Violations violations;
    private boolean outlived;

    LifetimeCheck(WrongClocks clocks, Violations violations) {
        this.clocks = clocks;
        this.violations = violations;
    }

    /// Adds an acknowledged lease.
    void granted(Lease lease) {
        leases.put(lease.index(), lease);
    }

    /// Adds the expiry of the node that was last changed at this index.
    void expired(long index) {
        expired.putIfAbsent(index, System.nanoTime());
    }

    /// Checks leases that should have expired. It waits a little until every member has removed them. There must
    /// be no active fault.
    ///
    /// @param trees reads each member's expiring keys, by the member's name
    /// @param ahead also waits for leases that expire within this time
    /// @param limit how late they may be removed
    void checkExpired(Map<String, Callable<JsonNode>> trees, Duration ahead, Duration limit) {
        // One proof is enough. Otherwise each further call would wait in vain.
        if (outlived) {
            return;
        }
        long now = System.nanoTime() + ahead.toNanos();
        Map<Long, Lease> due = new HashMap<>();
        leases.forEach((index, lease) -> {
            if (lease.latest() < now && judged.add(index)) {
                due.put(index, lease);
            }
        });
        long end = now + limit.toNanos();
        trees.forEach((member, tree) -> {
            Duration left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
            try {
                Eventually.await("expired keys to be removed", left, () -> left(tree.call(), due), List::isEmpty);
            } catch (IllegalStateException e) {
                outlived = true;
                violations.add("keys outlive their time on " + member + ": " + e.getMessage());
            }
        });
    }

    /// Checks expiries against their leases, after the last event.
    void checkEarly() {
        expired.forEach((index, at) -> {
            Lease lease = leases.get(index);
            if (lease != null && at < lease.earliest() - EARLY_MAX.toNanos() && !clocks.between(lease.invoked(), at)) {
                violations.add("gone " + Duration.ofNanos(lease.earliest() - at) + " before its time: " + lease);
            }
        });
    }

    /// The number of checked leases.
    int judged() {
        return judged.size();
    }

    String counts() {
        return judged.size() + " times to live were over, " + expired.size() + " expiries were reported";
    }

    private static List<String> left(JsonNode tree, Map<Long, Lease> due) {
        List<String> left = new ArrayList<>();
        for (JsonNode node : tree.findParents("modifiedIndex")) {
            Lease lease = due.get(node.path("modifiedIndex").asLong());
            if (lease != null
                    && left.size() < SHOWN
                    && node.path("key").asText().equals(lease.key())) {
                left.add(lease + " still has " + node.path("ttl") + " s");
            }
        }
        return left;
    }
}
