package io.muster.fleetd.store;

import io.muster.fleet.store.FleetKeys;
import io.muster.fleet.store.StoredJson;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Removes the unit files that no unit has any more; else they would stay for ever.
public final class UnusedFiles {
    private final FleetKeys keys;
    private Map<String, Long> unused = Map.of();

    public UnusedFiles(KeyspaceClient client, Key root) {
        this.keys = new FleetKeys(client, root);
    }

    /// Removes what the last sweep found unused already. Between two sweeps, whoever has just written a file must
    /// have time to write its unit as well.
    public void sweep() {
        Map<String, Long> found = new TreeMap<>();
        Set<String> used = used();
        keys.client().forEachChild(keys.under("unit"), file -> {
            String hash = file.key().name();
            if (used.contains(hash)) {
                return;
            }
            boolean old = Long.valueOf(file.modifiedIndex()).equals(unused.get(hash));
            if (!old || !remove(file)) {
                found.put(hash, file.modifiedIndex());
            }
        });
        unused = found;
    }

    private boolean remove(Node file) {
        Condition unchanged = new Condition("", file.modifiedIndex());
        boolean removed = keys.client().submit(new Command.CompareAndDelete(file.key(), unchanged)) instanceof Event;
        // a daemon of fleet 1.0.0 does not write a file again that it has seen
        if (removed && used().contains(file.key().name())) {
            FleetKeys.value(file).ifPresent(value -> keys.create(file.key(), value, null));
        }
        return removed;
    }

    private Set<String> used() {
        return keys.children(keys.under("job")).stream()
                .flatMap(job -> FleetKeys.value(job, "object").flatMap(StoredJson::hash).stream())
                .collect(Collectors.toSet());
    }
}
