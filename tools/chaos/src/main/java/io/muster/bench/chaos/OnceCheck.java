package io.muster.bench.chaos;

import java.util.HashMap;
import java.util.Map;

/// The check that no request was applied twice. No client writes the same value to a key twice, and none repeats
/// a request. A value that was written twice therefore comes from a request that was applied twice.
final class OnceCheck {
    private OnceCheck() {}

    /// @param events in the order of their indices
    static void of(Iterable<WatchedEvent> events, Violations violations) {
        Map<String, WatchedEvent> written = new HashMap<>();
        for (WatchedEvent event : events) {
            if (event.value() != null) {
                // Names from the store differ each time, so their directory counts.
                String key = event.key().startsWith(WorkQueue.FOLDER) ? WorkQueue.FOLDER : event.key();
                WatchedEvent other = written.putIfAbsent(key + " " + event.value(), event);
                if (other != null) {
                    violations.add("one request, two effects:\n  " + other.text() + "\n  " + event.text());
                }
            }
        }
    }
}
