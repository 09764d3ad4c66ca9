package io.muster.fleetd.store;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.json.MemberName;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.keyspace.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What one machine shall run and says that it runs, with the names that fleet 1.0.0 gives to it.
public final class LocalState {
    private LocalState() {}

    /// One line of JSON.
    public static String of(KeyspaceClient client, Key root, String machine) {
        Registry registry = new Registry(client, root);
        List<UnitStatus> statuses = registry.statuses().stream()
                .filter(status -> status.machine().equals(machine))
                .toList();
        Map<String, TargetState> desired = new TreeMap<>();
        registry.jobs().stream()
                .filter(unit -> unit.machine().filter(machine::equals).isPresent()
                        || statuses.stream().anyMatch(status -> status.name().equals(unit.name())))
                .forEach(unit -> desired.put(unit.name(), unit.desired()));
        JsonWriter json = new JsonWriter().open();
        json.member("Agent")
                .open()
                .member("Cache")
                .open()
                .member("TargetStates")
                .open();
        desired.forEach((unit, state) -> json.member(MemberName.escaped(unit), state.word()));
        json.close().close().close();
        json.member("UnitStatePublisher").open().member("Cache").open();
        statuses.forEach(status -> json.member(MemberName.escaped(status.name()))
                .open()
                .member("LoadState", status.loadState())
                .member("ActiveState", status.activeState())
                .member("SubState", status.subState())
                .member("MachineID", status.machine())
                .member("UnitHash", status.hash())
                .member("UnitName", status.name())
                .close());
        json.close().close();
        json.member("UnitStateGenerator")
                .open()
                .member("Subscribed", statuses, (item, status) -> item.string(status.name()))
                .close();
        return new String(json.close().toByteArray(), StandardCharsets.UTF_8);
    }
}
