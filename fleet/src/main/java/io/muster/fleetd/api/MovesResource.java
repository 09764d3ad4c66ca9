package io.muster.fleetd.api;

import io.muster.fleet.json.JsonValue;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import java.util.List;

/// Units that go to other machines, and machines that are closed to new ones. The original has no such routes.
final class MovesResource {
    private final Registry registry;
    private final Machines machines;

    MovesResource(Registry registry, Machines machines) {
        this.registry = registry;
        this.machines = machines;
    }

    ApiAnswer move(String body) {
        JsonValue move;
        try {
            move = JsonValue.parseRequest(body);
        } catch (IllegalArgumentException e) {
            return ApiAnswer.error(400, "unable to decode body: " + e.getMessage());
        }
        for (String name : List.of("unit", "from", "to")) {
            if (move.text(name).isEmpty()) {
                return ApiAnswer.error(400, "a move needs unit, from and to: " + name + " is missing");
            }
        }
        String unit = move.text("unit");
        return registry.move(unit, move.text("from"), move.text("to"))
                ? ApiAnswer.done(204)
                : ApiAnswer.error(
                        409,
                        "%s is not on %s, or %s takes no new units"
                                .formatted(unit, move.text("from"), move.text("to")));
    }

    /// Closes a machine, or opens it.
    ApiAnswer closed(String method, String machine) {
        switch (method) {
            case "PUT" -> {
                if (machines.find(machine).isEmpty()) {
                    return ApiAnswer.error(400, "no machine has the id " + machine + ": see /fleet/v1/machines");
                }
                machines.close(machine);
            }
            case "DELETE" -> machines.open(machine);
            default -> {
                return ApiAnswer.onlySupported("PUT and DELETE");
            }
        }
        return ApiAnswer.done(204);
    }
}
