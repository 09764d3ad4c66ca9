package io.muster.keyspace.server.proxy;

import io.muster.keyspace.Key;
import io.muster.keyspace.reboot.RebootLock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What a [LoopbackProxy] forwards. The rules list what is allowed, so a new route of the members is refused.
final class LoopbackRules {
    private static final String KEYS = "/v2/keys";
    private static final Set<String> READS = Set.of("GET", "HEAD");
    private static final Set<String> WRITES = Set.of("PUT", "POST", "DELETE");
    private static final Set<String> DESCRIPTIONS = Set.of(
            "/version",
            "/health",
            "/livez",
            "/readyz",
            "/metrics",
            "/v2/members",
            "/v2/members/",
            "/v2/members/leader",
            "/v2/machines",
            "/v2/stats/self",
            "/v2/stats/leader",
            "/v2/stats/store");

    // Whoever writes these runs units as root, reboots a quorum at once, or changes the record of the members.
    private static final List<Key> ALWAYS_PROTECTED =
            List.of(Key.of("/_coreos.com/fleet"), RebootLock.ALL, Key.of("/_etcd"));

    private final List<Key> protectedKeys;

    /// @param further more directories that may only be read, such as another key prefix of fleet
    LoopbackRules(List<Key> further) {
        this.protectedKeys =
                Stream.concat(ALWAYS_PROTECTED.stream(), further.stream()).toList();
    }

    /// Why a request is not forwarded; empty if it is.
    ///
    /// @param path decoded
    Optional<String> refusal(String method, String path) {
        boolean isKey = path.equals(KEYS) || path.startsWith(KEYS + "/");
        if (READS.contains(method) && (isKey || DESCRIPTIONS.contains(path))) {
            return Optional.empty();
        }
        if (!isKey || !WRITES.contains(method)) {
            return Optional.of(
                    "this port serves only /v2/keys, and reads of the version, health, members and" + " statistics");
        }
        // A directory above can be deleted, replaced by a file or given a TTL, so no parameter is consulted.
        Key key = Key.of(path.substring(KEYS.length()));
        return protectedKeys.stream()
                .filter(each -> key.isAtOrBelow(each) || each.isAtOrBelow(key))
                .findFirst()
                .map(each -> "this port does not change " + each + ", its keys or the directories above it");
    }
}
