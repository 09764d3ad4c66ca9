package io.muster.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.Trust;
import io.muster.storage.History;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryClaimTest {
    private static final History FIRST = History.BLANK.begunBy(11, 2);
    private static final History SECOND = History.BLANK.begunBy(22, 2);
    private static final History RESTORED = History.from(History.unreserved(7), 1);

    @Test
    void bootstrapsWithEqualIndexesConflict() {
        assertApart(running(1, FIRST, 1, 2), running(2, SECOND, 1, 2));
    }

    @Test
    void differentSnapshotsConflictBeforeAnyElection() {
        assertApart(unused(1, RESTORED), unused(2, History.from(History.unreserved(8), 1)));
        assertEquals(Trust.ALL, unused(1, RESTORED).trustIn(unused(2, RESTORED)));
    }

    @Test
    void restoredMemberJoinsOnlyHistoriesFromItsSnapshot() {
        assertTrue(unused(1, RESTORED).mayJoin(running(2, RESTORED.begunBy(33, 3), 2)));
        assertApart(unused(1, RESTORED), running(2, FIRST, 1, 2));
        assertApart(unused(1, RESTORED), running(2, History.INHERITED, 1, 2));
        assertApart(unused(1, RESTORED), running(2, History.assigned(44), 1, 2));
    }

    @Test
    void uncommittedLogIsNotTrustedUntilItsMemberJoins() {
        HistoryClaim uncommitted = running(1, History.BLANK);
        HistoryClaim holder = running(2, FIRST, 2);

        assertEquals(Trust.NONE, holder.trustIn(uncommitted));
        assertEquals(Trust.NONE, uncommitted.trustIn(holder));
        assertTrue(uncommitted.mayJoin(holder));
        assertFalse(uncommitted.conflictsWith(holder));
    }

    @Test
    void memberThatOnlyExpectsAHistoryCannotLeadOrSpreadIt() {
        HistoryClaim expecting = unused(1, FIRST);

        assertEquals(Trust.RESPONSES, running(2, FIRST, 2).trustIn(expecting));
        assertFalse(unused(3, History.BLANK).mayJoin(expecting));
        assertFalse(running(2, SECOND, 2).conflictsWith(expecting));
    }

    @Test
    void memberFollowsOnlyALeaderOfTheHistoryThatItHasOrWillJoin() {
        HistoryClaim holder = running(2, FIRST, 2);

        assertTrue(unused(1, FIRST).mayFollow(holder));
        assertTrue(running(1, History.BLANK).mayFollow(holder));
        assertTrue(running(1, History.BLANK).mayFollow(running(2, History.BLANK)));
        assertFalse(unused(1, SECOND).mayFollow(holder));
        assertFalse(unused(1, RESTORED).mayFollow(holder));
        assertFalse(holder.mayFollow(unused(1, FIRST)));
        assertFalse(holder.mayFollow(running(1, History.BLANK)));
        assertFalse(running(3, History.BLANK).mayFollow(unused(1, FIRST)));
    }

    @Test
    void memberThatMissedTheUpgradeJoinsOnlyAHistoryThatKnowsIt() {
        HistoryClaim late = running(1, History.INHERITED, 1, 2);
        HistoryClaim upgraded = running(2, History.assigned(44), 1, 2);

        assertTrue(late.mayJoin(upgraded));
        assertEquals(Trust.ALL, upgraded.trustIn(late));
        assertApart(late, running(2, SECOND, 2, 3));
        assertApart(running(1, History.INHERITED), running(2, SECOND, 2, 3));
        assertApart(late, running(2, History.assigned(44).asSettled(), 1, 2));
    }

    @Test
    void encodingRoundTripsAndTruncationIsRejected() {
        HistoryClaim claim = running(1, RESTORED.begunBy(33, 3).asSettled(), 1, -2);
        ByteBuffer bytes = claim.encode();

        assertEquals(claim, HistoryClaim.decode(1, bytes.duplicate()));
        for (int length = 0; length < bytes.limit(); length++) {
            ByteBuffer truncated = bytes.slice(0, length);
            assertThrows(IllegalArgumentException.class, () -> HistoryClaim.decode(1, truncated));
        }
    }

    private static void assertApart(HistoryClaim one, HistoryClaim other) {
        assertEquals(Trust.NONE, one.trustIn(other));
        assertEquals(Trust.NONE, other.trustIn(one));
        assertTrue(one.conflictsWith(other) && other.conflictsWith(one));
    }

    private static HistoryClaim unused(long member, History history) {
        return new HistoryClaim(member, history, true, true, false, false, false, List.of());
    }

    private static HistoryClaim running(long member, History history, long... started) {
        List<Long> ids = Arrays.stream(started).boxed().toList();
        return new HistoryClaim(
                member, history, true, false, history.hasId(), history.isInherited(), ids.contains(member), ids);
    }
}
