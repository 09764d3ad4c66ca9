package io.muster.fleetd.machine;

import java.util.Map;
import java.util.function.BiConsumer;

/// Logs a lasting condition of a unit once instead of in every round.
final class UnitLog {
    private final BiConsumer<String, String> log;
    private Map<String, String> logged = Map.of();

    UnitLog(BiConsumer<String, String> log) {
        this.log = log;
    }

    /// Takes all current conditions by unit, and logs the new ones.
    void update(Map<String, String> conditions) {
        conditions.forEach((unit, condition) -> {
            if (!condition.equals(logged.get(unit))) {
                log.accept(unit, condition);
            }
        });
        logged = Map.copyOf(conditions);
    }
}
