package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates a leader change after which the quorum needs a voter that lags by up to thousands of entries, or has a
/// conflicting tail of that length.
final class LagMoves {
    /// The time by which all of these moves are over.
    static final int MILLIS = 16_000;

    // More than a leader keeps uncommitted, so the longest tails end at the server's limit.
    private static final int ENTRIES_MAX = 4_500;
    private static final int[] SNAPSHOT_COUNTS = {500, 3_000, 10_000, 10_000};
    private static final List<Kind> ENDS = List.of(Kind.KILL, Kind.POWER, Kind.STOP);

    private LagMoves() {}

    static List<Move> generate(RandomGenerator random, int members) {
        List<Move> moves = new ArrayList<>();
        moves.add(Move.of(0, Kind.PRODUCTION_SIZES, SNAPSHOT_COUNTS[random.nextInt(SNAPSHOT_COUNTS.length)]));
        int minority = (members - 1) / 2;
        if (random.nextBoolean()) {
            moves.add(Move.of(3_000, Kind.ISOLATE, Move.LEADER, minority - 1));
            moves.add(Move.of(3_001, Kind.BURST, Move.LEADER, entries(random)));
        } else {
            int first = random.nextInt(members);
            for (int i = 0; i < minority; i++) {
                moves.add(Move.of(3_000, end(random), 1 + (first + i) % members));
            }
        }
        moves.add(Move.of(6_000, Kind.BURST, Move.LEADER, entries(random)));
        if (random.nextInt(3) == 0) {
            // The missing entries then belong to several terms.
            moves.add(Move.of(7_000, Kind.PAUSE, Move.LEADER, 1_500));
            moves.add(Move.of(10_000, Kind.BURST, Move.LEADER, entries(random)));
        }
        moves.add(Move.of(11_000, Kind.LATENCY, 20 + random.nextInt(130)));
        // The lagging voters return with the leader change, or shortly before it.
        long change = 12_000 + (random.nextBoolean() ? 0L : random.nextInt(1_000));
        for (int id = 1; id <= members; id++) {
            moves.add(Move.of(11_999, Kind.START, id));
            moves.add(Move.of(MILLIS - 1_000, Kind.START, id));
        }
        moves.add(Move.of(11_999, Kind.HEAL));
        moves.add(Move.of(change, end(random), Move.LEADER));
        moves.add(Move.of(change, Kind.EXPECT_WRITE));
        return moves;
    }

    private static int entries(RandomGenerator random) {
        return 1 + random.nextInt(random.nextInt(3) == 0 ? ENTRIES_MAX / 10 : ENTRIES_MAX);
    }

    private static Kind end(RandomGenerator random) {
        return ENDS.get(random.nextInt(ENDS.size()));
    }
}
