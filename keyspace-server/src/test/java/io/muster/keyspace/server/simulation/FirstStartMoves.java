package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates a member that starts without data while others are down, and the operator's statement that it is new.
final class FirstStartMoves {
    private static final int ONE_IN = 8;

    private FirstStartMoves() {}

    static List<Move> generate(RandomGenerator random, int members, int millis) {
        if (members < 3 || random.nextInt(ONE_IN) != 0) {
            return List.of();
        }
        List<Move> moves = new ArrayList<>();
        long start = 2_000L + random.nextInt(millis);
        if (random.nextInt(4) == 0) {
            moves.add(Move.of(start - 1, Kind.KILL, members));
            moves.add(Move.of(start - 1, Kind.EMPTY, members));
        } else {
            moves.add(Move.of(0, Kind.KILL, members));
        }
        long stated = start + random.nextInt(5_000);
        long end = stated + random.nextInt(3_000);
        for (int id = 2; id < 2 + (members - 1) / 2; id++) {
            moves.add(Move.of(start, Kind.KILL, id));
            moves.add(Move.of(end + 1, Kind.START, id));
        }
        moves.add(Move.of(start, Kind.START, members));
        moves.add(Move.of(stated, Kind.CONFIRM_NEW, 1, members));
        if (random.nextBoolean()) {
            long restart = stated + random.nextLong(1 + end - stated);
            moves.add(Move.of(restart, Kind.POWER, members));
            moves.add(Move.of(restart, Kind.START, members));
        }
        moves.add(Move.of(end, Kind.EXPECT_WRITE));
        return moves;
    }
}
