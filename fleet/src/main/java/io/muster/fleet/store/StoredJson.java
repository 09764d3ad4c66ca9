package io.muster.fleet.store;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.json.JsonValue;
import io.muster.fleet.json.MemberName;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.unit.UnitFile;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/// The values of the keys that are JSON. Order and case of the members are those of fleet 1.0.0, whose daemons
/// may share the keyspace.
public final class StoredJson {
    private static final String VERSION = "v1.0.0";

    private StoredJson() {}

    static String unit(UnitFile file) {
        return text(new JsonWriter().open().member("Raw", file.text()).close());
    }

    /// The file in a value of `unit`; empty when it is unreadable.
    public static Optional<UnitFile> unit(String value) {
        try {
            return Optional.of(UnitFile.parse(JsonValue.parse(value).text("Raw")));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static String job(String name, UnitFile file) {
        JsonWriter json = new JsonWriter().open().member("Name", name).member("UnitHash");
        String separator = "[";
        for (byte octet : file.digest()) {
            json.raw(separator + (octet & 0xff));
            separator = ",";
        }
        return text(json.raw("]").close());
    }

    /// The hash in a value of `job/…/object`, in hexadecimal digits; empty when it is unreadable.
    public static Optional<String> hash(String value) {
        try {
            StringBuilder hash = new StringBuilder();
            JsonValue.parse(value).member("UnitHash").stream()
                    .flatMap(list -> list.items().stream())
                    .map(item -> item instanceof JsonValue.Bare(String number) ? Integer.parseInt(number) : 0)
                    .forEach(octet -> hash.append(HexFormat.of().toHexDigits(octet.byteValue())));
            return hash.isEmpty() ? Optional.empty() : Optional.of(hash.toString());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static String machine(Registration registration) {
        Machine machine = registration.machine();
        JsonWriter json = new JsonWriter()
                .open()
                .member("ID", machine.id())
                .member("PublicIP", machine.ip())
                .member("Metadata")
                .open();
        machine.metadata().forEach((name, value) -> json.member(MemberName.escaped(name), value));
        return text(json.close()
                .member("Capabilities")
                .open()
                .member("DISABLE_ENGINE")
                .raw(String.valueOf(registration.engineDisabled()))
                .member("GRPC")
                .raw("false")
                .close()
                .member("Version", VERSION)
                // older readers ignore unknown members
                .member("Instance", registration.instance())
                .close());
    }

    /// The instance in a value of `machines/…/object`; empty text when it has none.
    static String instance(String value) {
        try {
            return JsonValue.parse(value).text("Instance");
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /// The machine in a value of `machines/…/object`; empty when it is unreadable.
    static Optional<Machine> machine(String value) {
        try {
            JsonValue json = JsonValue.parse(value);
            Map<String, String> metadata =
                    json.member("Metadata").map(JsonValue::texts).orElse(Map.of());
            return Optional.of(new Machine(json.text("ID"), json.text("PublicIP"), metadata));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static String status(UnitStatus status) {
        JsonWriter json = new JsonWriter()
                .open()
                .member("loadState", status.loadState())
                .member("activeState", status.activeState())
                .member("subState", status.subState())
                .member("machineState")
                .open()
                .member("ID", status.machine())
                .member("PublicIP", "")
                .member("Metadata")
                .raw("null")
                .member("Capabilities")
                .raw("null")
                .member("Version", "")
                .close()
                .member("unitHash", status.hash());
        if (!status.problem().isEmpty()) {
            // older readers ignore unknown members
            json.member("problem", status.problem());
        }
        return text(json.close());
    }

    /// The state in a value of `states/…`; empty when it is unreadable.
    static Optional<UnitStatus> status(String name, String machine, String value) {
        try {
            JsonValue json = JsonValue.parse(value);
            return Optional.of(new UnitStatus(
                    name,
                    machine,
                    json.text("unitHash"),
                    json.text("loadState"),
                    json.text("activeState"),
                    json.text("subState"),
                    json.text("problem")));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String text(JsonWriter json) {
        return new String(json.toByteArray(), StandardCharsets.UTF_8);
    }
}
