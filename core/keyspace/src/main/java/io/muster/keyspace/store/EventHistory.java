package io.muster.keyspace.store;

import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.WatchRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last events of the whole store, with one slot per index. It keeps the configured number of events, or
/// fewer when they are large. Guarded by the [WatchHub]'s lock.
final class EventHistory {
    private final @Nullable HistorySlot[] ring;
    private int size;
    private long length;
    private long heapBytes;
    private long lastIndex;
    private boolean used;

    EventHistory(int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("history size must be at least 1, not " + capacity);
        }
        ring = new HistorySlot[capacity];
    }

    /// Adds the slot of the next index.
    void add(HistorySlot slot) {
        if (slot.index() != lastIndex + 1) {
            throw new IllegalStateException("history ends at " + lastIndex + ", cannot add " + slot.index());
        }
        if (size == ring.length) {
            forgetOldest();
        }
        lastIndex = slot.index();
        ring[place(lastIndex)] = slot;
        size++;
        used = used || slot.showsUse();
        length += slot.length();
        heapBytes += slot.heapBytes();
        while (length > Store.HISTORY_LENGTH_MAX && size > 1) {
            forgetOldest();
        }
    }

    long heapBytes() {
        return heapBytes;
    }

    long lastIndex() {
        return lastIndex;
    }

    /// The oldest index in the history; the next index when the history is empty.
    long oldestIndex() {
        return lastIndex - size + 1;
    }

    /// The first event that matches the request, at or after `follow.sinceIndex()`. That index must not be
    /// older than the history.
    @Nullable
    Event scan(WatchRequest follow) {
        if (Long.compareUnsigned(follow.sinceIndex(), lastIndex) > 0) {
            return null;
        }
        for (long index = follow.sinceIndex(); index <= lastIndex; index++) {
            HistorySlot slot = ring[place(index)];
            Event event = slot == null ? null : slot.event();
            if (event != null
                    && answers(event, follow)
                    && follow.visible().test(event.node().key())) {
                return event;
            }
        }
        return null;
    }

    /// The slots in order, after a [HistorySlot#usageMark] if all slots that showed a use have been dropped.
    List<HistorySlot> slots() {
        List<HistorySlot> slots = new ArrayList<>(size);
        for (long index = oldestIndex(); index <= lastIndex; index++) {
            HistorySlot slot = ring[place(index)];
            if (slot != null) {
                slots.add(slot);
            }
        }
        if (used && slots.stream().noneMatch(HistorySlot::showsUse)) {
            slots.addFirst(HistorySlot.usageMark(oldestIndex() - 1));
        }
        return slots;
    }

    /// Restores the history as it was when its last index was `last`. Keeps the newest slots that there is
    /// room for.
    void restore(List<HistorySlot> slots, long last) {
        Arrays.fill(ring, null);
        size = 0;
        length = 0;
        heapBytes = 0;
        lastIndex = slots.isEmpty() ? last : slots.getFirst().index() - 1;
        used = false;
        for (HistorySlot slot : slots) {
            add(slot);
            if (slot.isUsageMark()) {
                while (size > 0) {
                    forgetOldest();
                }
            }
        }
        if (lastIndex != last) {
            throw new IllegalArgumentException("history ends at " + lastIndex + ", the store at " + last);
        }
    }

    // This differs from the hub's rule on purpose, as in etcd. Hidden keys are not skipped, and the removal
    // of a directory matches every path that starts with the same characters.
    private static boolean answers(Event event, WatchRequest follow) {
        String changed = event.node().key().path();
        String watched = follow.key().path();
        if (changed.equals(watched) || (follow.recursive() && event.node().key().isAtOrBelow(follow.key()))) {
            return true;
        }
        return (event.action() == Action.DELETE || event.action() == Action.EXPIRE)
                && event.prevNode() != null
                && event.prevNode().dir()
                && watched.startsWith(changed);
    }

    private void forgetOldest() {
        int oldest = place(oldestIndex());
        HistorySlot slot = ring[oldest];
        ring[oldest] = null;
        size--;
        length -= slot == null ? 0 : slot.length();
        heapBytes -= slot == null ? 0 : slot.heapBytes();
    }

    private int place(long index) {
        return (int) Long.remainderUnsigned(index, ring.length);
    }
}
