package io.muster.api.console;

import io.muster.keyspace.Key;
import io.muster.keyspace.reserved.ReservedAccess;
import java.util.List;
import java.util.Optional;

/// A page that its visitor may not see, or a form that was refused.
///
/// @param readable the keys that they may see
record RefusedPart(String headline, String explanation, List<KeyLink> readable) {
    private static final int READABLE_MAX = 100;

    static RefusedPart of(Key key, Visitor visitor) {
        Optional<Key> closed = visitor.reserved().barsRead(key, false);
        if (closed.isPresent()) {
            return new RefusedPart(
                    "Cannot read " + KeyLink.shown(key.path()), ReservedAccess.refusal(closed.get()) + ".", List.of());
        }
        String who = visitor.name().isEmpty() ? "Guests" : visitor.name();
        return new RefusedPart(
                who + " cannot read " + KeyLink.shown(key.path()),
                visitor.name().isEmpty()
                        ? "Log in as a user with read permission."
                        : "Log in as another user, or add read permission with “etcdctl role grant”.",
                visitor.readable().stream()
                        .map(pattern -> pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern)
                        .limit(READABLE_MAX)
                        .map(Key::of)
                        .distinct()
                        .map(allowed -> new KeyLink(KeyLink.shown(allowed.path()), KeyLink.address(allowed)))
                        .toList());
    }
}
