package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import io.muster.mvcc.backend.MemoryBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates damage in a member's files, and the restarts that meet it.
final class DamageMoves {
    private static final List<Kind> KINDS = List.of(Kind.ROT, Kind.ROT_END, Kind.LOSE_SECTOR, Kind.ROT_V3);

    private DamageMoves() {}

    /// Damages a member at `at`. It may be restarted at `until`, and other members may be damaged too.
    static List<Move> generate(RandomGenerator random, int members, int member, long at, long until) {
        List<Move> moves = new ArrayList<>();
        // Only a cluster that has grown can repair one of so few initial members.
        long growth = members < 3 ? 5_000 : 0;
        for (int size = members; size < 3; size++) {
            moves.add(Move.of(1_500L * size, Kind.ADD, 1));
        }
        add(moves, random, member, at + growth, until + growth);
        if (members >= 3 && random.nextBoolean()) {
            // Another member, or the leader, is lost at some point of the repair.
            int lost = random.nextBoolean() ? 0 : 1 + (member + 1) % members;
            long death = until + random.nextInt(6_000);
            moves.add(Move.of(death, Kind.KILL, lost));
            long check = death + random.nextInt(random.nextBoolean() ? 100 : 8_000);
            moves.add(Move.of(check, Kind.EXPECT_WRITE));
            for (int id = 1; id <= members; id++) {
                moves.add(Move.of(check + 1, Kind.START, id));
            }
        }
        if (members >= 5 && random.nextBoolean()) {
            add(moves, random, 1 + member % members, at, until);
        }
        return moves;
    }

    private static void add(List<Move> moves, RandomGenerator random, int member, long at, long until) {
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        // Otherwise a later batch follows at once.
        if (kind == Kind.ROT_END || random.nextInt(4) == 0) {
            moves.add(Move.of(at, Kind.KILL, member));
        }
        moves.add(
                kind == Kind.ROT_V3
                        ? Move.of(at, kind, member, 1 + random.nextInt(MemoryBackend.Damage.values().length - 1))
                        : Move.of(at, kind, member));
        if (random.nextBoolean()) {
            moves.add(Move.of(until, Kind.KILL, member));
        }
        moves.add(Move.of(until + 1, Kind.START, member));
    }
}
