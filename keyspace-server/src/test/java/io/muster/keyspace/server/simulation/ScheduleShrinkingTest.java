package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ScheduleShrinkingTest {
    private static final String VIOLATION = "a write is lost";
    private static final Schedule FAILING = new Schedule(
            1,
            3,
            IntStream.range(0, 64).mapToObj(i -> Move.of(i, Move.Kind.HEAL)).toList());
    private static final List<Move> NEEDED =
            List.of(FAILING.moves().get(5), FAILING.moves().get(20));

    private int runs;

    @Test
    void keepsOnlyTheNeededMoves() {
        assertEquals(
                NEEDED,
                Shrinker.shrink(FAILING, VIOLATION, this::run, () -> true).moves());
    }

    @Test
    void returnsTheShortestScheduleSoFarWhenTimeIsUp() {
        List<Move> moves =
                Shrinker.shrink(FAILING, VIOLATION, this::run, () -> runs < 2).moves();

        assertEquals(2, runs);
        assertEquals(32, moves.size());
        assertTrue(moves.containsAll(NEEDED));
    }

    private @Nullable String run(Schedule schedule) {
        runs++;
        return schedule.moves().containsAll(NEEDED) ? VIOLATION : null;
    }
}
