package io.muster.fleetd.api;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.api.ApiJson;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import java.util.List;

/// What systemd says of the units, one entry a machine.
final class StateResource {
    private final Registry registry;

    StateResource(Registry registry) {
        this.registry = registry;
    }

    ApiAnswer list(ApiRequest request, Page page) {
        String machine = request.filter("machineID");
        String unit = request.filter("unitName");
        if (!unit.isEmpty()) {
            return list(of(unit), machine, page);
        }
        // only one request at a time holds the whole list
        synchronized (this) {
            return list(registry.statuses(), machine, page);
        }
    }

    private static ApiAnswer list(List<UnitStatus> statuses, String machine, Page page) {
        return page.answer(
                "states",
                statuses.stream()
                        .filter(status -> machine.isEmpty() || status.machine().equals(machine))
                        .toList(),
                ApiJson::write);
    }

    private List<UnitStatus> of(String unit) {
        try {
            return registry.statuses(unit);
        } catch (IllegalArgumentException _) {
            // not a possible name
            return List.of();
        }
    }

    ApiAnswer one(String unit) {
        return of(unit).stream()
                .findFirst()
                .map(status -> {
                    JsonWriter json = new JsonWriter();
                    ApiJson.write(json, status);
                    return ApiAnswer.json(json);
                })
                .orElseGet(() -> ApiAnswer.error(404, "unit state does not exist"));
    }
}
