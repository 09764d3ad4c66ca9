package io.muster.mvcc.events;

import com.google.protobuf.ByteString;
import io.muster.mvcc.events.RangeIndex.Group;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Members, such as watches, grouped by their interests.
public final class InterestSet<T> {
    private final RangeIndex<T> index;
    private final Map<T, Group<T>> groups = LinkedHashMap.newLinkedHashMap(1);

    /// An empty set.
    ///
    /// @param priorities random numbers, which balance the index but change no result
    public InterestSet(LongSupplier priorities) {
        this.index = new RangeIndex<>(priorities);
    }

    public void add(Interest interest, T member) {
        groups.put(member, index.add(interest, member));
    }

    public void remove(T member) {
        Group<T> group = groups.remove(member);
        if (group != null) {
            index.remove(group, member);
        }
    }

    public int size() {
        return groups.size();
    }

    /// A copy.
    public List<T> members() {
        return List.copyOf(groups.keySet());
    }

    /// Visits the groups that want an event.
    public void match(ByteString key, boolean deletion, Consumer<Group<T>> visitor) {
        index.visit(key, group -> {
            if (group.interest().passes(deletion)) {
                visitor.accept(group);
            }
        });
    }
}
