package io.muster.keyspace;

import java.util.function.Predicate;

/// A request for notices of changes (`wait=true`).
///
/// @param recursive whether changes below the key count too
/// @param stream whether to continue after the first event
/// @param sinceIndex the first index of interest, unsigned; 0 for future changes only
/// @param visible whether the client may see a change of a key; asked at each event, under a lock, so it must not block
public record WatchRequest(Key key, boolean recursive, boolean stream, long sinceIndex, Predicate<Key> visible) {
    // One instance, so that requests for the same events are equal.
    @SuppressWarnings("UnnecessaryLambda")
    private static final Predicate<Key> ALL = _ -> true;

    public WatchRequest(Key key, boolean recursive, boolean stream, long sinceIndex) {
        this(key, recursive, stream, sinceIndex, ALL);
    }

    public WatchRequest limitedTo(Predicate<Key> keys) {
        return new WatchRequest(key, recursive, stream, sinceIndex, keys);
    }
}
