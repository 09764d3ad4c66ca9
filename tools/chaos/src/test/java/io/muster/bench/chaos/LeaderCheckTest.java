package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LeaderCheckTest {
    private final Violations violations = new Violations();
    private final LeaderCheck leaders = new LeaderCheck(violations);

    @Test
    void oneLeaderATermIsFineWhoeverTellsOfIt() {
        leaders.said("2026-12-18 04:00:00.000 INFO RoleLog - a1 became leader at term 2");
        leaders.said("2026-12-18 04:00:00.000 INFO RoleLog - raft.node: a1 elected leader a1 at term 2");
        leaders.said("2026-12-18 04:00:00.001 INFO RoleLog - raft.node: b2 elected leader a1 at term 2");
        leaders.said("2026-12-18 04:00:01.000 INFO RoleLog - raft.node: a1 changed leader from a1 to b2 at term 3");
        leaders.said("2026-12-18 04:00:01.000 INFO RoleLog - raft.node: a1 lost leader b2 at term 4");
        leaders.said("2026-12-18 04:00:01.000 INFO RoleLog - c3 became candidate at term 3");
        assertEquals(0, violations.count());
        assertEquals(2, leaders.terms());
    }

    /// This happens when a member forgets its vote.
    @Test
    void twoLeadersOfATermAreFound() {
        leaders.said("2026-12-18 04:00:00.000 INFO RoleLog - a1 became leader at term 2");
        leaders.said("2026-12-18 04:00:00.100 INFO RoleLog - b2 became leader at term 2");
        assertTrue(violations.texts().getFirst().startsWith("two leaders in term 2"), violations.texts()::toString);
    }

    @Test
    void aFollowerOfAnotherLeaderOfTheTermIsEnough() {
        leaders.said("2026-12-18 04:00:00.000 INFO RoleLog - a1 became leader at term 2");
        leaders.said("2026-12-18 04:00:00.100 INFO RoleLog - raft.node: c3 changed leader from a1 to b2 at term 2");
        assertEquals(1, violations.count());
    }
}
