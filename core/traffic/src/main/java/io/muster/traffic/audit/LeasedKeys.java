package io.muster.traffic.audit;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The leases that wanted keys have, as far as the lines so far show. The end of a lease does not name its keys.
final class LeasedKeys {
    private static final long MAX_BYTES = 16 << 20;
    private static final int ENTRY_BYTES = 600;

    private final NavigableMap<String, KeyUse> byKey = new TreeMap<>();
    private final Map<String, NavigableMap<String, KeyUse>> byLease = new HashMap<>();
    private long bytes;
    private boolean overflowed;

    /// Follows a change of v3 keys.
    ///
    /// @param certain whether it has taken effect for certain
    void apply(KeyUse use, boolean certain) {
        if (use.action().equals(KeyUse.READ) || use.lease().equals(KeyUse.SAME_LEASE)) {
            return;
        }
        String start = use.keys().start();
        String end = use.keys().end();
        if (certain && !use.inexact() && (end == null || start.compareTo(end) < 0)) {
            forget((end == null ? byKey.tailMap(start) : byKey.subMap(start, end)).values());
        }
        if (use.lease().isEmpty() || byKey.containsKey(start)) {
            return;
        }
        if (bytes > MAX_BYTES) {
            overflowed = true;
            return;
        }
        bytes += ENTRY_BYTES + use.keys().bytes();
        byKey.put(start, use);
        byLease.computeIfAbsent(use.lease(), _ -> new TreeMap<>()).put(start, use);
    }

    /// The deletions that the end of a lease causes.
    List<KeyUse> end(String lease, boolean certain) {
        List<KeyUse> puts =
                byLease.containsKey(lease) ? List.copyOf(byLease.get(lease).values()) : List.of();
        if (certain) {
            forget(puts);
        }
        return puts.stream()
                .map(put -> new KeyUse(KeyUse.DELETE, put.keys(), false, put.inexact(), null, lease, null))
                .toList();
    }

    boolean hasOverflowed() {
        return overflowed;
    }

    private void forget(Collection<KeyUse> puts) {
        for (KeyUse put : List.copyOf(puts)) {
            bytes -= ENTRY_BYTES + put.keys().bytes();
            byKey.remove(put.keys().start());
            byLease.computeIfPresent(put.lease(), (_, keys) -> {
                keys.remove(put.keys().start());
                return keys.isEmpty() ? null : keys;
            });
        }
    }
}
