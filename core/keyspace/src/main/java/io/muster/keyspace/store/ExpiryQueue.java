package io.muster.keyspace.store;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The keys with an expiration, earliest first, then by creation. The queue is computed from the tree, so
/// snapshots do not contain it. Only the applying thread uses it.
final class ExpiryQueue {
    private record Due(Instant when, long createdIndex, Key key) {
        long heapBytes() {
            return Footprint.OBJECT_BYTES + Footprint.of(key.path());
        }
    }

    private final NavigableSet<Due> byTime = new TreeSet<>(
            Comparator.comparing(Due::when).thenComparing(Due::createdIndex).thenComparing(Due::key));
    private final NavigableMap<String, Due> byPath = new TreeMap<>();
    private final AtomicLong heapBytes = new AtomicLong();

    /// The queue of all keys in a tree that expire.
    static ExpiryQueue of(Tree.Directory root) {
        ExpiryQueue expiries = new ExpiryQueue();
        Deque<Place> open = new ArrayDeque<>();
        open.push(new Place(null, "", root));
        while (!open.isEmpty()) {
            Place place = open.pop();
            if (place.node.expiration() != null) {
                expiries.put(place.key(), place.node.expiration(), place.node.createdIndex());
            }
            if (place.node instanceof Tree.Directory directory) {
                directory.children().forEach((name, child) -> open.push(new Place(place, name, child)));
            }
        }
        return expiries;
    }

    /// A node with its path. Most nodes never expire, so their keys are not built.
    private record Place(@Nullable Place above, String name, Tree node) {
        Key key() {
            Deque<String> names = new ArrayDeque<>();
            for (Place place = this; place.above != null; place = place.above) {
                names.push(place.name);
            }
            return new Key("/" + String.join("/", names));
        }
    }

    /// Updates the queue after a change of the tree.
    void follow(Event event) {
        Key key = event.node().key();
        switch (event.action()) {
            case CREATE, SET, UPDATE, COMPARE_AND_SWAP -> {
                remove(key.path());
                put(key, event.node().expiration(), event.node().createdIndex());
            }
            case DELETE, COMPARE_AND_DELETE, EXPIRE -> {
                remove(key.path());
                removeBelow(key);
            }
            case GET -> {}
        }
    }

    /// Moves every expiration, both in a tree and in this queue.
    ///
    /// @return the changed tree
    Tree.Directory move(Tree.Directory root, Duration by) {
        Tree.Directory moved = root;
        for (Due due : List.copyOf(byTime)) {
            Instant when = due.when.plus(by);
            Tree node =
                    switch (Lookup.find(moved, due.key)) {
                        case Lookup.Found(Tree.File file) -> file.expiring(when);
                        case Lookup.Found(Tree.Directory directory) -> directory.expiring(when);
                        case Lookup.Missing _, Lookup.Blocked _ -> throw notThere(due.key);
                    };
            moved = Lookup.put(moved, due.key, node, node.modifiedIndex());
            remove(due.key.path());
            put(due.key, when, due.createdIndex);
        }
        return moved;
    }

    /// The fault of a queue that does not match the tree.
    static IllegalStateException notThere(Key key) {
        return new IllegalStateException("due to expire, but not in the tree: " + key);
    }

    /// Its [Footprint]. Any thread may call this.
    long heapBytes() {
        return heapBytes.get();
    }

    Optional<Instant> next() {
        return byTime.isEmpty() ? Optional.empty() : Optional.of(byTime.first().when);
    }

    /// The first key that has expired at `now`; null when there is none.
    @Nullable
    Key firstDue(Instant now) {
        return byTime.isEmpty() || byTime.first().when.isAfter(now) ? null : byTime.first().key;
    }

    private void put(Key key, @Nullable Instant when, long createdIndex) {
        if (when != null) {
            Due due = new Due(when, createdIndex, key);
            byTime.add(due);
            byPath.put(key.path(), due);
            heapBytes.addAndGet(due.heapBytes());
        }
    }

    private void remove(String path) {
        Due due = byPath.remove(path);
        if (due != null) {
            forget(due);
        }
    }

    private void forget(Due due) {
        byTime.remove(due);
        heapBytes.addAndGet(-due.heapBytes());
    }

    private void removeBelow(Key key) {
        var below = PathRange.below(byPath, key);
        if (!below.isEmpty()) {
            below.values().forEach(this::forget);
            below.clear();
        }
    }
}
