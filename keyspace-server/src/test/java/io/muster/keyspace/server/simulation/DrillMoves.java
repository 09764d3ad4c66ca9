package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates a [Drill], and the faults of the original at the time when the two meet.
final class DrillMoves {
    static final int MILLIS = 30_000;

    private DrillMoves() {}

    static List<Move> generate(RandomGenerator random, int members) {
        int origin = 1 + random.nextInt(members);
        int other = 1 + origin % members;
        long begin = 3_000L + random.nextInt(2_000);
        long meeting = begin + (random.nextInt(6) == 0 ? random.nextInt(2) * random.nextInt(3_000) : 9_000);
        List<Move> moves = new ArrayList<>();
        moves.add(Move.of(begin, Kind.DRILL, origin, 1 + random.nextInt(Drill.SIZE_MAX), random.nextInt(8)));
        moves.add(Move.of(meeting, Kind.HEAL));
        if (random.nextInt(3) == 0) {
            for (int id = 1; id <= members; id++) {
                for (int machine = 0; id != other && machine <= Drill.SIZE_MAX; machine++) {
                    moves.add(Move.of(meeting, Kind.CUT, Drill.FIRST_MACHINE + machine, id));
                }
            }
        }
        boolean longOutage = random.nextInt(4) == 0;
        if (longOutage) {
            // The others forget that they have seen it.
            moves.add(Move.of(meeting, Kind.BLACKOUT));
            for (int id = 1; id <= members; id++) {
                moves.add(Move.of(meeting + (id == origin ? 18_000 : random.nextInt(2_000)), Kind.START, id));
            }
        } else if (random.nextInt(5) == 0) {
            moves.add(Move.of(begin + 1 + random.nextInt(12_000), Kind.RETIRE, other, origin));
        }
        for (int id : new int[] {origin, other}) {
            if (random.nextBoolean()) {
                long down = meeting + random.nextInt(3_000);
                moves.add(Move.of(down, random.nextBoolean() ? Kind.KILL : Kind.STOP, id));
                moves.add(Move.of(down + random.nextInt(id == origin ? 6_000 : 15_000), Kind.START, id));
            }
        }
        if (!longOutage) {
            moves.add(Move.of(meeting + 12_000, Kind.EXPECT_WRITE));
        }
        return moves;
    }
}
