package io.muster.keyspace.server.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What etcd's v3 store holds. Muster migrates none of it.
///
/// @param keys the number of live keys
/// @param isPartial whether there are more keys than could be counted
/// @param version the cluster version in the store, as 304 for etcd 3.4; 0 when it has none
/// @param problem why the store cannot be read, in which case all else is unknown; otherwise empty
public record V3Summary(
        long keys, boolean isPartial, List<String> users, boolean authEnabled, int version, String problem) {
    static final V3Summary NONE = new V3Summary(0, false, List.of(), false, 0, "");

    private static final int MAX_NAMES = 10;

    static V3Summary unreadable(String problem) {
        return new V3Summary(0, false, List.of(), false, 0, problem);
    }

    /// Reads a v3 snapshot or a `member/snap/db`; empty when the file is of another kind.
    public static Optional<V3Summary> ofFile(Path file) throws IOException {
        return Files.isRegularFile(file) && BoltFile.isBolt(file)
                ? Optional.of(V3Store.summarize(file, V3Store.maxBytes()))
                : Optional.empty();
    }

    /// Whether the store is known to hold no keys and no users.
    boolean isEmpty() {
        return keys == 0 && !isPartial && users.isEmpty() && !authEnabled && problem.isEmpty();
    }

    /// The content as one line, such as `3 v3 keys and 1 v3 user (root)`.
    public String text() {
        String names = String.join(", ", users.subList(0, Math.min(users.size(), MAX_NAMES)))
                + (users.size() > MAX_NAMES ? ", ..." : "");
        String text = problem.isEmpty()
                ? (isPartial ? "more than " : "") + count(keys, "key") + " and " + count(users.size(), "user")
                        + (users.isEmpty() ? "" : " (" + names + ")")
                        + (authEnabled ? ", with v3 authentication enabled" : "")
                : "an unknown number of v3 keys and users (" + problem + ")";
        return text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    }

    private static String count(long count, String what) {
        return count + " v3 " + what + (count == 1 ? "" : "s");
    }
}
