package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.agent.machine.StepResult;
import io.muster.cloudconfig.plan.Step;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StepReportTest {
    /// Scripts read them in `boot-report.json`.
    @Test
    void savedResultsKeepTheirKeys() {
        assertEquals(
                List.of(
                        "done",
                        "unchanged",
                        "left",
                        "refused",
                        "unheeded",
                        "failed",
                        "pending",
                        "queued",
                        "not reached"),
                Stream.of(StepReport.Result.values())
                        .map(StepReport.Result::key)
                        .toList());
    }

    @Test
    void peopleReadAWord() {
        StepReport report = StepReport.of(new Step.ReloadUnits("why"), new StepResult.Skipped("no systemd"));
        assertEquals("left", report.result());
        assertTrue(report.toString().startsWith("skipped "), report::toString);
    }
}
