package io.muster.fleet.plan;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitSummary;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private static final UnitFile SMALL = UnitFile.parse("[Service]\nExecStart=/bin/true\n");

    private static List<ScheduledUnit> stored(int count, UnitFile file) {
        UnitSummary summary = UnitSummary.of(file);
        return IntStream.range(0, count)
                .mapToObj(i -> new ScheduledUnit(i + ".service", summary, TargetState.INACTIVE, null))
                .toList();
    }

    private static void refused(String reason, UnitFile file, List<ScheduledUnit> stored) {
        var refusal = assertThrows(
                IllegalArgumentException.class, () -> Admission.check(new UnitName("new.service"), file, stored));
        assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal.getMessage());
    }

    @Test
    void limitsUnitCountButAllowsReplacement() {
        Admission.check(new UnitName("new.service"), SMALL, stored(9_999, SMALL));
        refused("10001 units, the limit is 10000", SMALL, stored(10_000, SMALL));
        Admission.check(new UnitName("1.service"), SMALL, stored(20_000, SMALL));
    }

    @Test
    void sizeIncludesOverheadOfTinyOptionsEscapesAndSectionNames() {
        for (String text : List.of(
                "[S]\n" + "a=\n".repeat(120_000),
                "[S]\n" + ("a=" + "<".repeat(1000) + "\n").repeat(800),
                "[" + "S".repeat(2000) + "]\n" + "a=\n".repeat(2100))) {
            refused("the limit is 4194304", UnitFile.parse(text), List.of());
        }
    }

    @Test
    void limitsTotals() {
        refused(
                "bytes of unit files",
                SMALL,
                stored(1000, UnitFile.parse(SMALL.text().repeat(1000))));
        refused(
                "[X-Fleet] rules",
                UnitFile.parse("[X-Fleet]\nGlobal=true"),
                stored(100, UnitFile.parse("[X-Fleet]\nConflicts=" + "a ".repeat(1000))));
    }
}
