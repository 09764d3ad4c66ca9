package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates stalled disks among a schedule's other faults, and a [DiskTrial] after them.
final class SlowDiskMoves {
    private static final int[] FSYNC_MILLIS = {500, 700, 1_000, 1_500, 3_000, 30_000};
    // Up to here, slow disks on a quorum must keep the leader. A few longer fsyncs in a row count as a dead disk.
    private static final int COMMON_FSYNCS = 4;

    private SlowDiskMoves() {}

    static List<Move> generate(RandomGenerator random, int members, int millis) {
        List<Move> moves = new ArrayList<>();
        for (int i = random.nextInt(6) == 0 ? 1 + random.nextInt(3) : 0; i > 0; i--) {
            long at = 1_000L + random.nextInt(millis);
            int member = 1 + random.nextInt(members);
            int stall = 1_000 + random.nextInt(9_000);
            if (random.nextBoolean()) {
                moves.add(Move.of(at, Kind.STALL_V3, member, stall));
            } else {
                moves.add(Move.of(at, Kind.SLOW, member, stall));
                moves.add(Move.of(at + 500, Kind.SLOW, member, 0));
            }
        }
        if (members >= 3 && random.nextInt(6) == 0) {
            int sick = random.nextBoolean() ? 1 : 1 + random.nextInt(members);
            int first = random.nextInt(4) == 0 ? 1 : 0;
            int fsync = FSYNC_MILLIS[random.nextInt(sick == 1 ? FSYNC_MILLIS.length : COMMON_FSYNCS)];
            moves.add(
                    random.nextInt(4) == 0
                            ? Move.of(0, Kind.TRY_STALLED_V3, sick, first)
                            : Move.of(0, Kind.TRY_SLOW_WAL, sick, first, fsync));
        } else if (members >= 3 && random.nextInt(20) == 0) {
            moves.add(Move.of(0, Kind.TRY_SLOW_ELECTION, 200 + random.nextInt(1_800)));
        }
        return moves;
    }
}
