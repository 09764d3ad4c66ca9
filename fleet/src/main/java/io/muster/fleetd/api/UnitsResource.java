package io.muster.fleetd.api;

import io.muster.fleet.api.ApiJson;
import io.muster.fleet.plan.Admission;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The units: read, made, changed and destroyed.
final class UnitsResource {
    private static final ApiAnswer UNKNOWN = ApiAnswer.error(404, "unit does not exist");

    private final Registry registry;

    private final Supplier<List<ScheduledUnit>> stored;

    UnitsResource(Registry registry, Supplier<List<ScheduledUnit>> stored) {
        this.registry = registry;
        this.stored = stored;
    }

    /// Synchronized, so that only one request at a time holds the whole list.
    synchronized ApiAnswer list(Page page) {
        List<Registry.Job> jobs = registry.jobs();
        return page.stream(
                "units",
                jobs.size(),
                registry.withFiles(page.select(jobs)).map(unit -> out -> ApiJson.write(out, unit, true)));
    }

    ApiAnswer one(ApiRequest request, String name) {
        return switch (request.method()) {
            case "GET" ->
                registry.unit(name)
                        .map(unit -> new ApiAnswer(200, ApiAnswer.JSON, out -> ApiJson.write(out, unit, false)))
                        .orElse(UNKNOWN);
            case "PUT" -> put(request, name);
            case "DELETE" -> registry.destroy(name) ? ApiAnswer.done(204) : UNKNOWN;
            default -> ApiAnswer.onlySupported("GET, PUT and DELETE");
        };
    }

    private ApiAnswer put(ApiRequest request, String name) {
        List<String> types = request.contentTypes();
        if (types.size() != 1) {
            return ApiAnswer.error(415, "expected 1 Content-Type, got " + types.size());
        }
        if (!types.getFirst().replaceFirst(";.*", "").strip().equalsIgnoreCase(ApiAnswer.JSON)) {
            return ApiAnswer.error(415, "only acceptable Content-Type is application/json");
        }
        UnitBody body;
        try {
            body = UnitBody.parse(request.body());
        } catch (IllegalArgumentException e) {
            return ApiAnswer.error(400, "unable to decode body: " + e.getMessage());
        }
        if (!body.name().isEmpty() && !body.name().equals(name)) {
            return ApiAnswer.error(
                    400,
                    "name in URL \"%s\" differs from unit name in request body \"%s\"".formatted(name, body.name()));
        }
        try {
            return put(UnitName.parse(name), body);
        } catch (IllegalArgumentException e) {
            return ApiAnswer.error(400, String.valueOf(e.getMessage()));
        }
    }

    private ApiAnswer put(UnitName name, UnitBody body) {
        Optional<TargetState> desired = TargetState.named(body.desired());
        if (desired.isEmpty() && !body.desired().isEmpty()) {
            throw new IllegalArgumentException(
                    "desiredState must be inactive, loaded or launched, not \"" + body.desired() + "\"");
        }
        Optional<StoredUnit> old = registry.unit(name.full());
        UnitFile file = body.file();
        boolean bare = file.options().isEmpty();
        if (old.isEmpty() && bare) {
            return ApiAnswer.error(409, "unit does not exist and options field empty");
        }
        boolean changed = !bare && old.filter(unit -> unit.file().equals(file)).isEmpty();
        if (!changed && desired.isEmpty()) {
            return ApiAnswer.error(409, "must provide DesiredState to update existing unit");
        }
        if (changed) {
            Admission.check(name, file, stored.get());
        }
        TargetState state = desired.orElse(TargetState.INACTIVE);
        if (name.isTemplate() && state != TargetState.INACTIVE) {
            throw new IllegalArgumentException("cannot activate template \"" + name + "\"");
        }
        if (changed) {
            registry.put(name.full(), file, state);
            return ApiAnswer.done(201);
        }
        registry.setDesired(name.full(), state);
        return ApiAnswer.done(204);
    }
}
