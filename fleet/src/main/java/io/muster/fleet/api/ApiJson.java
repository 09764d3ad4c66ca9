package io.muster.fleet.api;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.json.JsonValue;
import io.muster.fleet.json.MemberName;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitOption;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Machines, units and their states in the API's JSON. Members are in alphabetical order, and empty ones are
/// left out.
public final class ApiJson {
    private ApiJson() {}

    /// Writes a machine.
    ///
    /// @param tellsClosed whether the reader knows of closed machines
    public static void write(JsonWriter json, Machine machine, boolean tellsClosed) {
        json.open();
        if (tellsClosed && machine.closed()) {
            json.member("closed").raw("true");
        }
        json.member("id", machine.id());
        if (!machine.metadata().isEmpty()) {
            json.member("metadata").open();
            machine.metadata().forEach((name, value) -> json.member(MemberName.escaped(name), value));
            json.close();
        }
        member(json, "primaryIP", machine.ip());
        json.close();
    }

    public static Machine machine(JsonValue json) {
        Map<String, String> metadata =
                json.member("metadata").map(JsonValue::texts).orElse(Map.of());
        boolean closed = json.member("closed").isPresent();
        return new Machine(json.text("id"), json.text("primaryIP"), metadata, closed);
    }

    public static void write(JsonWriter json, UnitStatus status) {
        json.open()
                .member("hash", status.hash())
                .member("machineID", status.machine())
                .member("name", status.name());
        member(json, "problem", status.problem());
        json.member("systemdActiveState", status.activeState())
                .member("systemdLoadState", status.loadState())
                .member("systemdSubState", status.subState())
                .close();
    }

    public static UnitStatus status(JsonValue json) {
        return new UnitStatus(
                json.text("name"),
                json.text("machineID"),
                json.text("hash"),
                json.text("systemdLoadState"),
                json.text("systemdActiveState"),
                json.text("systemdSubState"),
                json.text("problem"));
    }

    /// Writes a unit option by option, so that a large one needs no buffer.
    ///
    /// @param listed whether the unit is one of a list, in which a global unit has a current state, too
    public static void write(OutputStream out, StoredUnit unit, boolean listed) throws IOException {
        boolean global = unit.isGlobal();
        JsonWriter json = new JsonWriter().open();
        // what a global unit does is in the states of its machines
        if (!global || listed) {
            json.member("currentState", (global ? TargetState.INACTIVE : unit.current()).word());
        }
        json.member("desiredState", unit.desired().word());
        member(json, "machineID", global ? "" : unit.machine().orElse(""));
        json.member("name", unit.name());
        String separator = ",\"options\":[";
        for (UnitOption option : unit.file().options()) {
            option(json.raw(separator), option);
            out.write(json.toByteArray());
            json = new JsonWriter();
            separator = ",";
        }
        out.write(json.raw(unit.file().options().isEmpty() ? "}" : "]}").toByteArray());
    }

    public static StoredUnit unit(JsonValue json) {
        List<UnitOption> options = json.member("options").map(JsonValue::items).orElse(List.of()).stream()
                .map(option -> new UnitOption(option.text("section"), option.text("name"), option.text("value")))
                .toList();
        return new StoredUnit(
                json.text("name"),
                new UnitFile(options),
                TargetState.named(json.text("desiredState")).orElse(TargetState.INACTIVE),
                TargetState.named(json.text("currentState")).orElse(TargetState.INACTIVE),
                Optional.of(json.text("machineID")).filter(id -> !id.isEmpty()));
    }

    /// What a client sends to make or change a unit.
    ///
    /// @param options those of its file; none to leave it as it is
    public static void write(JsonWriter json, String name, TargetState desired, List<UnitOption> options) {
        json.open().member("desiredState", desired.word()).member("name", name);
        if (!options.isEmpty()) {
            json.member("options", options, ApiJson::option);
        }
        json.close();
    }

    private static void option(JsonWriter json, UnitOption option) {
        json.open();
        member(json, "name", option.name());
        member(json, "section", option.section());
        member(json, "value", option.value());
        json.close();
    }

    public static void write(JsonWriter json, Printout printout) {
        json.open();
        member(json, "cursor", printout.cursor());
        if (printout.cut()) {
            json.member("cut").raw("true");
        }
        json.member("exitStatus", printout.exitStatus())
                .member("output", printout.output())
                .close();
    }

    /// Reads what a program has printed.
    ///
    /// @throws IllegalArgumentException when it has no exit status
    public static Printout printout(JsonValue json) {
        String status = json.member("exitStatus").map(JsonValue::word).orElse("");
        boolean cut = json.member("cut").map(JsonValue::word).orElse("").equals("true");
        return new Printout(Integer.parseInt(status), json.text("output"), json.text("cursor"), cut);
    }

    private static void member(JsonWriter json, String name, String value) {
        if (!value.isEmpty()) {
            json.member(name, value);
        }
    }
}
