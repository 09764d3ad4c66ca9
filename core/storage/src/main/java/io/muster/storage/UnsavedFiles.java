package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/// The small files of a data directory whose last write has failed. A full disk must not stop the member for
/// them.
final class UnsavedFiles {
    interface Write {
        void run() throws IOException;
    }

    private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

    void save(String content, Write write) throws IOException {
        try {
            write.run();
            reasons.remove(content);
        } catch (IOException e) {
            reasons.put(content, Reason.of(e));
            throw e;
        }
    }

    boolean contains(String content) {
        return reasons.containsKey(content);
    }

    Optional<String> problem() {
        return reasons.entrySet().stream()
                .findFirst()
                .map(failed -> "cannot save " + failed.getKey() + " in the data directory: " + failed.getValue());
    }
}
