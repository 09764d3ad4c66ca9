package io.muster.keyspace.membership;

import java.time.Instant;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The revoked names of client certificates. A certificate is valid unless its generation is below that of its name.
///
/// @param generations by name; a name that was never revoked has generation 0 and no entry
public record Revocations(PSortedMap<String, Long> generations) {

    /// Entries never expire, and proxies poll all of them.
    public static final int MAX_NAMES = 4096;

    public static final Revocations NONE = new Revocations(TreePMap.empty());

    public long generation(String name) {
        return generations.getOrDefault(name, 0L);
    }

    /// Raises a name's generation, unless it is a new name beyond [#MAX_NAMES]. The generation follows the log's time,
    /// because after a restore it must also exceed those of the lost history.
    public Revocations revoke(String name, Instant logTime) {
        if (generations.size() >= MAX_NAMES && !generations.containsKey(name)) {
            return this;
        }
        return new Revocations(generations.plus(name, Math.max(generation(name) + 1, logTime.toEpochMilli())));
    }
}
