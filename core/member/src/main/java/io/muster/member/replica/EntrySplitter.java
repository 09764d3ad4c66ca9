package io.muster.member.replica;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.v3.StoreBytes;
import io.muster.member.v3.V3Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies log entries to the v2 store, and separates what they mean for the v3 store. For one thread, except [#mark].
public final class EntrySplitter {
    private final Store store;
    private volatile V3Mark mark = V3Mark.NONE;

    /// What an entry means for each store.
    ///
    /// @param outcomes one for each command of the entry
    /// @param v3 null when the v3 store is not concerned
    public record Split(
            List<CommandOutcome> outcomes, @Nullable V3Entry v3) {}

    public EntrySplitter(Store store) {
        this.store = store;
    }

    public V3Mark mark() {
        return mark;
    }

    /// Continues from a snapshot.
    public void restore(StoreBytes.Loaded state) {
        store.restore(state.image());
        mark = state.mark();
    }

    public Split apply(long index, Entry entry) {
        Instant stamp = entry.time().isAfter(store.logTime()) ? entry.time() : store.logTime();
        // Entries from etcd have no timestamp. The v3 store makes itself equal on all members at the first other one.
        boolean isFirstOwn = store.logTime().equals(Instant.EPOCH) && stamp.isAfter(Instant.EPOCH);
        long restoredBefore = store.cluster().restoredIndex();
        List<CommandOutcome> outcomes = store.apply(entry);
        List<Command.V3> commands = v3Commands(entry);
        V3Mark before = mark;
        if (commands.isEmpty() && !before.isInUse()) {
            return new Split(outcomes, null);
        }
        long restored = store.cluster().restoredIndex();
        long leastRevision = before.isInUse() && restored != restoredBefore ? restored : 0;
        boolean concerned = !commands.isEmpty() || leastRevision > 0 || isFirstOwn;
        // The two times differ if the entry has set the log's clock.
        long clockMillis =
                before.clockMillis() + stamp.toEpochMilli() - store.logTime().toEpochMilli();
        mark = new V3Mark(concerned ? index : before.index(), clockMillis);
        Instant time = stamp.plusMillis(before.clockMillis());
        boolean v2Auth = store.access().enabled();
        int version = store.cluster().version();
        return new Split(
                outcomes,
                concerned ? new V3Entry(index, before.index(), time, commands, leastRevision, v2Auth, version) : null);
    }

    private static List<Command.V3> v3Commands(Entry entry) {
        List<Command.V3> found = null;
        for (Command command : entry.commands()) {
            if (command instanceof Command.V3 v3) {
                found = found == null ? new ArrayList<>(entry.commands().size()) : found;
                found.add(v3);
            }
        }
        return found == null ? List.of() : found;
    }
}
