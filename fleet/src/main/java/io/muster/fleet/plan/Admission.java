package io.muster.fleet.plan;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitOption;
import io.muster.fleet.unit.UnitSummary;
import java.util.List;
import java.util.function.ToLongFunction;

/// Checks a new or changed unit. The limits keep all accepted units within the heap of every fleetd.
public final class Admission {
    /// The maximum of [UnitSummary#size()].
    public static final int UNIT_BYTES = 4 << 20;

    private static final int UNITS = 10_000;
    private static final int TOTAL_BYTES = 32 << 20;
    private static final int RULE_BYTES = 4 << 20;
    private static final int RULE_OVERHEAD = 64;

    private Admission() {}

    /// Checks what does not depend on other units.
    ///
    /// @throws IllegalArgumentException with the reason
    public static void check(UnitName name, UnitFile file) {
        check(name, file, List.of());
    }

    /// Checks the unit and the cluster's totals.
    ///
    /// @throws IllegalArgumentException with the reason
    public static void check(UnitName name, UnitFile file, List<ScheduledUnit> stored) {
        if (file.options().isEmpty()) {
            throw new IllegalArgumentException(
                    "unit " + name + " is empty: it needs a section with options, such as ExecStart= in [Service]");
        }
        var unit = new ScheduledUnit(name.full(), UnitSummary.of(file), TargetState.INACTIVE, null);
        if (unit.file().size() > UNIT_BYTES) {
            throw new IllegalArgumentException(
                    "unit %s has %d bytes as JSON, the limit is %d: move data out of the unit file"
                            .formatted(name, unit.file().size(), UNIT_BYTES));
        }
        checkTotal(unit, stored, _ -> 1, UNITS, "units");
        checkTotal(unit, stored, other -> other.file().size(), TOTAL_BYTES, "bytes of unit files");
        checkTotal(unit, stored, Admission::ruleBytes, RULE_BYTES, "bytes of [X-Fleet] rules");
        unit.requirements().refusal().ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
    }

    private static void checkTotal(
            ScheduledUnit unit,
            List<ScheduledUnit> stored,
            ToLongFunction<ScheduledUnit> cost,
            int limit,
            String what) {
        long growth = cost.applyAsLong(unit)
                - stored.stream()
                        .filter(old -> old.name().equals(unit.name()))
                        .mapToLong(cost)
                        .sum();
        long total = stored.stream().mapToLong(cost).sum() + growth;
        // a cluster that is already over the limit can still replace its units
        if (total > limit && growth > 0) {
            throw new IllegalArgumentException(
                    "with %s the cluster would have %d %s, the limit is %d: destroy or shrink units"
                            .formatted(unit.name(), total, what, limit));
        }
    }

    /// An upper bound that expands nothing: each word becomes an object, and each specifier at most the name.
    private static long ruleBytes(ScheduledUnit unit) {
        long bytes = 0;
        for (UnitOption rule : unit.file().rules().options()) {
            bytes += RULE_OVERHEAD + rule.name().length();
            for (int i = 0; i < rule.value().length(); i++) {
                char c = rule.value().charAt(i);
                bytes += c == '%' ? unit.name().length() : c <= ' ' || c == '"' ? RULE_OVERHEAD : 1;
            }
        }
        return bytes;
    }
}
