package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class SoakTest {
    @Test
    void warmUpAndFluctuationPassAndSteadyGrowthFails() {
        assertTrue(Soak.levelsOff(List.of(100.0, 300.0, 500.0, 350.0, 340.0, 520.0)));
        assertFalse(Soak.levelsOff(List.of(400.0, 440.0, 480.0, 520.0, 560.0, 600.0)));
    }
}
