package io.muster.dist;

import static io.muster.dist.ChaosRun.assertNoViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One round of all faults of the harness. With another seed and more time: `./muster chaos`.
@Tag("system")
@Tag("chaos")
class EveryFaultIT {
    @Test
    void nothingIsLostStaleOrComplainedOfWhateverHappens() {
        assertNoViolation("--seed=1", "--minutes=0", "--light");
    }
}
