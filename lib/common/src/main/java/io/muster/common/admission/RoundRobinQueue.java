package io.muster.common.admission;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Function;

/// A queue whose owners take turns, so that an element never waits behind all elements of another owner. The elements
/// of one owner keep their order. Not thread-safe.
final class RoundRobinQueue<E> {
    private final Function<E, Object> ownerOf;
    private final SequencedMap<Object, SequencedSet<E>> byOwner = new LinkedHashMap<>();
    private int size;

    RoundRobinQueue(Function<E, Object> ownerOf) {
        this.ownerOf = ownerOf;
    }

    void add(E element) {
        if (byOwner.computeIfAbsent(ownerOf.apply(element), _ -> new LinkedHashSet<>())
                .add(element)) {
            size++;
        }
    }

    /// False if the queue does not have the element.
    boolean remove(E element) {
        Object owner = ownerOf.apply(element);
        SequencedSet<E> elements = byOwner.get(owner);
        if (elements == null || !elements.remove(element)) {
            return false;
        }
        if (elements.isEmpty()) {
            byOwner.remove(owner);
        }
        size--;
        return true;
    }

    /// Removes an element that has had its turn, and passes the turn to the next owner.
    void served(E element) {
        remove(element);
        Object owner = ownerOf.apply(element);
        SequencedSet<E> rest = byOwner.get(owner);
        if (rest != null) {
            byOwner.putLast(owner, rest);
        }
    }

    /// The element whose turn is next.
    E getFirst() {
        return byOwner.sequencedValues().getFirst().getFirst();
    }

    /// The newest element of the owner whose turn is last.
    E getLast() {
        return byOwner.sequencedValues().getLast().getLast();
    }

    List<E> toList() {
        return byOwner.values().stream().flatMap(SequencedSet::stream).toList();
    }

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }
}
