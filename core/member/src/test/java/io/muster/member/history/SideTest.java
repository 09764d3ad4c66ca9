package io.muster.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Precedence;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Which of two sides gives way, in a cluster that had the members 1, 2 and 3.
class SideTest {
    @Test
    void unforcedSideGivesWay() {
        assertWins(forced(1, 100, _ -> {}), side(_ -> {}));
    }

    @Test
    void laterForcedStartWins() {
        assertWins(forced(2, 200, _ -> {}), forced(1, 100, _ -> {}));
        assertWins(forced(2, 200, _ -> {}), forced(1, 100, side -> side.members = Set.of(1L, 4L, 5L)));
        assertWins(forced(2, 100, _ -> {}), forced(1, 100, _ -> {}));
    }

    @Test
    void laterOfRestoreAndForcedStartWins() {
        Side restored = side(side -> side.precedence = Precedence.restored(Instant.ofEpochMilli(150)));

        assertWins(restored, forced(1, 100, _ -> {}));
        assertWins(forced(1, 200, _ -> {}), restored);
        assertNeitherWins(restored, side(side -> side.history = 99));
    }

    @Test
    void removedOrCopiedMemberWinsOnlyOnceItsSideHasGrown() {
        Side removing = side(side -> {
            side.members = Set.of(2L, 3L);
            side.removed = Set.of(1L);
        });
        Side copied = side(side -> side.copies = Set.of(11L));

        for (Side original : List.of(removing, copied)) {
            assertWins(original, forced(1, 100, _ -> {}));
            assertWins(forced(1, 100, side -> side.members = Set.of(1L, 4L)), original);
        }
    }

    @Test
    void foreignLeaderlessOrFencedSideFencesNobody() {
        Side unforced = side(_ -> {});

        assertNeitherWins(forced(1, 100, side -> side.cluster = 8), unforced);
        assertNeitherWins(forced(1, 100, side -> side.serving = false), unforced);
        assertNeitherWins(
                forced(1, 100, side -> side.precedence = side.precedence.withFence(new Precedence.Fence(1, 0, "x"))),
                unforced);
    }

    @Test
    void newMemberWaitsForThePrecedenceOfItsHistory() {
        assertNeitherWins(forced(1, 100, _ -> {}), side(side -> side.informed = false));
    }

    @Test
    void outdatedMemberCannotFenceItsOwnSide() {
        Precedence.Fence fence = side(_ -> {}).fenceBy(forced(1, 100, _ -> {})).orElseThrow();
        Side fenced = side(side -> {
            side.member = 3;
            side.precedence = Precedence.NONE.withFence(fence);
        });

        assertEquals(fence, side(_ -> {}).learnsFrom(fenced).fence());
        assertNull(side(side -> side.removed = Set.of(3L)).learnsFrom(fenced).fence());
        assertNull(side(side -> side.removed = Set.of(1L)).learnsFrom(fenced).fence());
    }

    @Test
    void statementSurvivesEncodingAndDamageIsRejected() {
        Side side = forced(
                1, 100, draft -> draft.precedence = draft.precedence.withFence(new Precedence.Fence(5, -2, "a = b c")));
        String text = side.encode();

        assertEquals(side, Side.decode(text));
        for (String damaged :
                List.of("", "side=1\n", text.replace("since=100", "since=101"), text.replace("side=1", "side=2"))) {
            assertThrows(IllegalArgumentException.class, () -> Side.decode(damaged));
        }
    }

    private static void assertWins(Side winner, Side loser) {
        assertTrue(loser.fenceBy(winner).isPresent());
        assertFalse(winner.fenceBy(loser).isPresent());
    }

    private static void assertNeitherWins(Side one, Side other) {
        assertFalse(one.fenceBy(other).isPresent() || other.fenceBy(one).isPresent());
    }

    private static Side forced(long id, long millis, Consumer<Draft> change) {
        List<MemberInfo> all = LongStream.of(1, 2, 3)
                .mapToObj(each -> new MemberInfo(each, "", List.of("http://m" + each), List.of()))
                .toList();
        return side(side -> {
            side.member = id;
            side.history = 10 + id;
            side.members = Set.of(id);
            side.removed = Set.of(3 - id, 3L);
            side.precedence = Precedence.NONE.forced(new MemberIdentity(7, id, all), Instant.ofEpochMilli(millis));
            change.accept(side);
        });
    }

    private static Side side(Consumer<Draft> change) {
        Draft side = new Draft();
        change.accept(side);
        return new Side(
                side.cluster,
                side.member,
                side.history,
                side.informed,
                side.serving,
                side.members.size() == 1,
                side.members,
                side.removed,
                side.copies,
                side.precedence);
    }

    private static final class Draft {
        long cluster = 7;
        long member = 2;
        long history = 10;
        boolean informed = true;
        boolean serving = true;
        Set<Long> members = Set.of(1L, 2L, 3L);
        Set<Long> removed = Set.of();
        Set<Long> copies = Set.of();
        Precedence precedence = Precedence.NONE;
    }
}
