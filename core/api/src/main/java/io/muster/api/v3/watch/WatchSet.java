package io.muster.api.v3.watch;

import com.google.protobuf.ByteString;
import io.muster.api.v3.watch.RangeIndex.Group;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Watches that are at the same place in the history, grouped by their interests.
final class WatchSet {
    private final RangeIndex<V3Watch> index;
    private final Map<V3Watch, Group<V3Watch>> groups = LinkedHashMap.newLinkedHashMap(1);

    WatchSet(LongSupplier random) {
        this.index = new RangeIndex<>(random);
    }

    void add(V3Watch watch) {
        groups.put(watch, index.add(watch.interest, watch));
    }

    void remove(V3Watch watch) {
        Group<V3Watch> group = groups.remove(watch);
        if (group != null) {
            index.remove(group, watch);
        }
    }

    int size() {
        return groups.size();
    }

    /// A copy.
    List<V3Watch> watches() {
        return List.copyOf(groups.keySet());
    }

    /// Visits the groups that want an event.
    void match(ByteString key, boolean deletion, Consumer<Group<V3Watch>> visitor) {
        index.visit(key, group -> {
            if (group.interest().passes(deletion)) {
                visitor.accept(group);
            }
        });
    }
}
