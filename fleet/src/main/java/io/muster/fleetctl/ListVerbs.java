package io.muster.fleetctl;

import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The verbs that show the cluster.
final class ListVerbs {
    private static final int SHORT_HASH = 7;

    private ListVerbs() {}

    static int machines(Session session) throws IOException, CommandFailure {
        boolean full = session.line().isSet(Options.FULL);
        List<String> fields = new ArrayList<>(
                Columns.chosen(session, Options.MACHINE_FIELDS, List.of("machine", "ip", "metadata", "state")));
        List<Machine> machines = session.fleet().machines();
        if (!session.line().isGiven(Options.MACHINE_FIELDS) && machines.stream().anyMatch(Machine::closed)) {
            // only where it says something, as scripts count on the other columns
            fields.add("state");
        }
        new Columns<Machine>(Map.of(
                        "machine", machine -> MachineNames.shown(machine.id(), full),
                        "ip", Machine::ip,
                        "metadata", ListVerbs::metadata,
                        "state", ListVerbs::state))
                .print(session, fields, machines);
        return 0;
    }

    static int units(Session session) throws IOException, CommandFailure {
        boolean full = session.line().isSet(Options.FULL);
        List<String> fields = Columns.chosen(
                session, Options.UNIT_FIELDS, List.of("unit", "machine", "load", "active", "sub", "hash"));
        List<UnitStatus> states = session.fleet().states().stream()
                .filter(status -> !status.machine().isEmpty())
                .toList();
        Map<String, String> places = places(session, full);
        new Columns<UnitStatus>(Map.of(
                        "unit", UnitStatus::name,
                        "machine", status -> place(places, status.machine(), full),
                        "load", UnitStatus::loadState,
                        "active", UnitStatus::activeState,
                        "sub", UnitStatus::subState,
                        "hash", status -> hash(status.hash(), full)))
                .print(session, fields, states);
        return 0;
    }

    static int files(Session session) throws IOException, CommandFailure {
        boolean full = session.line().isSet(Options.FULL);
        List<String> fields = Columns.chosen(
                session,
                Options.FILE_FIELDS,
                List.of("unit", "global", "dstate", "state", "target", "tmachine", "hash", "desc"));
        if (fields.contains("tmachine")) {
            session.err().println("WARNING: The \"tmachine\" field is deprecated. Use \"target\" instead");
        }
        List<StoredUnit> units = session.fleet().units();
        Map<String, String> places = places(session, full);
        new Columns<StoredUnit>(Map.of(
                        "unit", StoredUnit::name,
                        "global", unit -> String.valueOf(unit.isGlobal()),
                        "dstate", unit -> unit.desired().word(),
                        "state", ListVerbs::state,
                        "target", unit -> target(places, unit, full),
                        "tmachine", unit -> target(places, unit, full),
                        "hash", unit -> hash(unit.file().hash(), full),
                        "desc", unit -> unit.file().last("Unit", "Description").orElse("")))
                .print(session, fields, units);
        return 0;
    }

    static int cat(Session session) throws IOException, CommandFailure {
        List<String> words = session.line().words();
        if (words.size() != 1) {
            throw new CommandFailure("One unit file must be provided");
        }
        String name = new UnitArgument(words.getFirst()).name();
        StoredUnit unit =
                session.fleet().unit(name).orElseThrow(() -> new CommandFailure("Unit " + name + " not found"));
        session.out().print(unit.file().text());
        return 0;
    }

    private static String metadata(Machine machine) {
        return machine.metadata().entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }

    private static String state(Machine machine) {
        return machine.closed() ? "closed" : "open";
    }

    private static String state(StoredUnit unit) {
        return unit.isGlobal() ? "" : unit.current().word();
    }

    private static String target(Map<String, String> places, StoredUnit unit, boolean full) {
        return unit.isGlobal()
                ? "global"
                : unit.machine().map(id -> place(places, id, full)).orElse("");
    }

    private static String place(Map<String, String> places, String id, boolean full) {
        return places.getOrDefault(id, MachineNames.shown(id, full));
    }

    private static String hash(String hash, boolean full) {
        return full || hash.length() < SHORT_HASH ? hash : hash.substring(0, SHORT_HASH);
    }

    private static Map<String, String> places(Session session, boolean full) throws IOException, CommandFailure {
        Map<String, String> places = new HashMap<>();
        for (Machine machine : session.fleet().machines()) {
            places.put(machine.id(), MachineNames.place(machine, full));
        }
        return places;
    }
}
