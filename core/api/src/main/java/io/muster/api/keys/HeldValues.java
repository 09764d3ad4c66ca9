package io.muster.api.keys;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The large values of responses that are being sent. Such a value takes no additional memory while it is in the
/// keyspace, but a slow client keeps it alive after it is overwritten or deleted. When those values exceed a limit, the
/// clients of the oldest ones are disconnected. Thread-safe.
final class HeldValues {
    // A client that reads promptly is done by then.
    private static final Duration GRACE = Duration.ofMillis(500);

    private record Version(Key key, long index, int chars) {}

    private record Readers(long sinceNanos, Set<Runnable> disconnects) {}

    private final Keyspace keyspace;
    private final long most;
    private final LongSupplier nanoTime;
    // Guarded by this; the oldest first.
    private final Map<Version, Readers> held = new LinkedHashMap<>();
    private long chars;

    /// @param most the limit for the characters of outdated values
    HeldValues(Keyspace keyspace, long most, LongSupplier nanoTime) {
        this.keyspace = keyspace;
        this.most = most;
        this.nanoTime = nanoTime;
    }

    /// Records the values of a response until [#release].
    void hold(Event event, Runnable disconnect) {
        for (Version version : versions(event)) {
            if (add(version, disconnect)) {
                disconnectExcess();
            }
        }
    }

    synchronized void release(Event event, Runnable disconnect) {
        for (Version version : versions(event)) {
            Readers readers = held.get(version);
            if (readers != null && readers.disconnects.remove(disconnect) && readers.disconnects.isEmpty()) {
                held.remove(version);
                chars -= version.chars;
            }
        }
    }

    // Returns whether the value is new, and the limit may be exceeded.
    private synchronized boolean add(Version version, Runnable disconnect) {
        boolean isNew = !held.containsKey(version);
        held.computeIfAbsent(version, _ -> new Readers(nanoTime.getAsLong(), new HashSet<>()))
                .disconnects
                .add(disconnect);
        chars += isNew ? version.chars : 0;
        return isNew && chars > most;
    }

    private void disconnectExcess() {
        long outdated = 0;
        for (Version version : newestFirst()) {
            if (isOutdated(version)) {
                outdated += version.chars;
                if (outdated > most) {
                    slowReaders(version).forEach(Runnable::run);
                }
            }
        }
    }

    private synchronized List<Version> newestFirst() {
        return List.copyOf(held.keySet()).reversed();
    }

    private synchronized List<Runnable> slowReaders(Version version) {
        Readers readers = held.get(version);
        return readers == null || nanoTime.getAsLong() - readers.sinceNanos < GRACE.toNanos()
                ? List.of()
                : List.copyOf(readers.disconnects);
    }

    private boolean isOutdated(Version version) {
        var current = keyspace.get(new Read(version.key, false, false, Read.Consistency.LOCAL));
        return current.state() == Future.State.SUCCESS
                && !(current.resultNow() instanceof Event event && event.node().modifiedIndex() == version.index);
    }

    private static List<Version> versions(Event event) {
        List<Version> versions = new ArrayList<>(2);
        addIfLarge(event.prevNode(), versions);
        addIfLarge(event.node(), versions);
        return versions;
    }

    // The budget for responses covers smaller values.
    private static void addIfLarge(@Nullable Node node, List<Version> versions) {
        if (node != null && node.value() != null && node.value().length() > LargeResponse.SENDING_BYTES) {
            versions.add(
                    new Version(node.key(), node.modifiedIndex(), node.value().length()));
        }
    }
}
