package io.muster.mvcc.check;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.pcollections.TreePMap;

/// The events of every revision after a known state, and the keys that follow from them. Thread-safe.
public final class EventLog {
    private final long base;
    private final List<TreePMap<ByteString, KeyValue>> states = new ArrayList<>();
    private final List<List<Event>> events = new ArrayList<>();

    /// Begins with all keys at a revision.
    public EventLog(long base, List<KeyValue> keys) {
        this.base = base;
        TreePMap<ByteString, KeyValue> state = TreePMap.empty(ByteString.unsignedLexicographicalComparator());
        for (KeyValue key : keys) {
            state = state.plus(key.getKey(), key);
        }
        states.add(state);
    }

    /// Adds the revisions that continue the log, and ignores others: the checks compare every watch with it.
    ///
    /// @param reported whole revisions, with the events of all keys
    public synchronized void add(List<Event> reported) {
        reported.stream()
                .collect(Collectors.groupingBy(
                        event -> event.getKv().getModRevision(), TreeMap::new, Collectors.toList()))
                .forEach((revision, changes) -> {
                    if (revision == last() + 1) {
                        append(changes);
                    }
                });
    }

    private void append(List<Event> changes) {
        TreePMap<ByteString, KeyValue> state = states.getLast();
        List<Event> complete = new ArrayList<>();
        for (Event change : changes) {
            ByteString key = change.getKv().getKey();
            complete.add(Model.event(change.getType(), change.getKv(), state.get(key)));
            state = change.getType() == Event.EventType.PUT ? state.plus(key, change.getKv()) : state.minus(key);
        }
        states.add(state);
        events.add(complete);
    }

    public long base() {
        return base;
    }

    public synchronized long last() {
        return base + events.size();
    }

    /// Whether a key has a lease at the last revision.
    public synchronized boolean hasLeasedKeys() {
        return states.getLast().values().stream().anyMatch(key -> key.getLease() != 0);
    }

    /// Whether these keys can be those of a revision from `oldest` on, except that leases may have ended since.
    public synchronized boolean mayHaveHad(List<KeyValue> keys, long oldest) {
        List<KeyValue> known =
                keys.stream().filter(key -> key.getModRevision() <= last()).toList();
        // The revisions after the last one may have changed any key.
        if (allKeysAt(last()).containsAll(known)) {
            return true;
        }
        return LongStream.range(Math.max(oldest, base), last())
                .mapToObj(this::allKeysAt)
                .anyMatch(state -> state.containsAll(keys)
                        && state.stream().allMatch(key -> key.getLease() != 0 || keys.contains(key)));
    }

    public List<KeyValue> allKeysAt(long revision) {
        return List.copyOf(keysAt(revision).values());
    }

    synchronized TreePMap<ByteString, KeyValue> keysAt(long revision) {
        return states.get((int) (revision - base));
    }

    /// The events of a revision, each with the previous version of its key.
    synchronized List<Event> eventsAt(long revision) {
        return revision <= base ? List.of() : events.get((int) (revision - base - 1));
    }
}
