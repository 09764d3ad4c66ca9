package io.muster.fleetd.api;

import io.muster.fleet.api.ApiJson;
import io.muster.fleet.json.JsonValue;
import io.muster.fleet.store.Machines;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The machines, and the metadata that people give them.
final class MachinesResource {
    private static final Pattern PATH =
            Pattern.compile("/(?<machine>[^/.]+)/metadata/(?<name>(?!\\.{1,2}$)[A-Za-z0-9_.-]+)");

    private final Machines machines;

    MachinesResource(Machines machines) {
        this.machines = machines;
    }

    /// @param value empty to hide what the machine itself says
    private record Change(String machine, String name, String value) {}

    /// The original has no closed machines: only who asks for it is told.
    ApiAnswer list(ApiRequest request, Page page) {
        boolean all = request.filter("closed").equals("true");
        return page.answer("machines", machines.list(), (json, machine) -> ApiJson.write(json, machine, all));
    }

    /// Makes several changes, or none when one of them is wrong.
    ApiAnswer patch(String body) {
        List<Change> changes;
        try {
            if (!(JsonValue.parseRequest(body) instanceof JsonValue.Items(var items))) {
                throw new IllegalArgumentException("a patch is a JSON list");
            }
            changes = items.stream().map(MachinesResource::change).toList();
        } catch (IllegalArgumentException e) {
            return ApiAnswer.error(400, String.valueOf(e.getMessage()));
        }
        changes.forEach(change -> machines.setMetadata(change.machine, change.name, change.value));
        return new ApiAnswer(204, ApiAnswer.JSON, "");
    }

    private static Change change(JsonValue item) {
        boolean removes =
                switch (item.text("op")) {
                    case "remove" -> true;
                    case "add", "replace" -> false;
                    default -> throw new IllegalArgumentException("invalid op: expect add, remove, or replace");
                };
        Matcher path = PATH.matcher(item.text("path"));
        if (!path.matches()) {
            throw new IllegalArgumentException("machine metadata path invalid");
        }
        if (!item.text("value").isEmpty()) {
            // so the guides show it, and fleet refuses it
            throw new IllegalArgumentException("invalid value: write {\"value\":\"" + item.text("value") + "\"}");
        }
        String value =
                removes ? "" : item.member("value").map(v -> v.text("value")).orElse("");
        if (value.isEmpty() && !removes) {
            throw new IllegalArgumentException("invalid value: add and replace require a value");
        }
        return new Change(path.group("machine"), path.group("name"), value);
    }
}
