package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// Generates [AddressChanges].
final class AddressMoves {
    private static final int FIRST_NEW_ADDRESS = 51;
    // A simulated member without data starts from the initial list, whereas a real one gets the present list.
    private static final Set<Kind> DATA_LOSSES =
            EnumSet.of(Kind.EMPTY, Kind.WIPE, Kind.RESTORE, Kind.FORCE_NEW_CLUSTER);
    private static final Set<Kind> DAMAGE = EnumSet.of(Kind.ROT, Kind.ROT_END, Kind.LOSE_SECTOR, Kind.ROT_V3);

    private final RandomGenerator random;
    private final int members;
    private final List<Move> moves = new ArrayList<>();
    private int nextAddress = FIRST_NEW_ADDRESS;

    private AddressMoves(RandomGenerator random, int members) {
        this.random = random;
        this.members = members;
    }

    /// @param others the schedule so far
    /// @param moment gives times near its other faults
    static List<Move> generate(RandomGenerator random, int members, List<Move> others, LongSupplier moment) {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        others.forEach(move -> kinds.add(move.kind()));
        boolean mixed = kinds.contains(Kind.VERSION);
        if (kinds.stream().anyMatch(kind -> DATA_LOSSES.contains(kind) || (mixed && DAMAGE.contains(kind)))
                || random.nextBoolean()) {
            return List.of();
        }
        AddressMoves addresses = new AddressMoves(random, members);
        long at = 3_000 + moment.getAsLong();
        // Without hints, the others must stay where a moved member looks for them.
        if (random.nextBoolean() && !kinds.contains(Kind.REMOVE) && !kinds.contains(Kind.RETIRE)) {
            addresses.moveOne(at, !mixed);
        } else {
            addresses.moves.add(Move.of(at, Kind.HINTS));
            for (int i = 1 + random.nextInt(3); i > 0; i--, at += random.nextInt(6_000)) {
                addresses.moveSeveral(at);
            }
        }
        return addresses.moves;
    }

    private void moveOne(long first, boolean withOldDisk) {
        int member = 1 + random.nextInt(members);
        long at = first;
        for (int i = random.nextBoolean() ? 1 : 1 + random.nextInt(3); i > 0; i--) {
            moves.add(Move.of(at, Kind.MOVE, member, random.nextInt(4) == 0 ? member : nextAddress++));
            at = start(member, at) + random.nextInt(8_000);
        }
        if (withOldDisk && random.nextBoolean()) {
            moves.add(Move.of(at + 8_000, Kind.OLD_DISK, member, random.nextInt(2)));
            moves.add(Move.of(at + 8_000 + random.nextInt(2_000), Kind.KILL, member));
            moves.add(Move.of(at + 20_000, Kind.START, member));
        }
    }

    private void moveSeveral(long at) {
        boolean all = random.nextBoolean();
        for (int member = 1; member <= members; member++) {
            if (all || random.nextBoolean()) {
                moves.add(Move.of(
                        at, Kind.MOVE, member, random.nextInt(3) == 0 ? 1 + random.nextInt(members) : nextAddress++));
            }
            if (random.nextInt(6) != 0) {
                var _ = start(member, at);
            }
        }
    }

    private long start(int member, long after) {
        long at = after + 1 + random.nextInt(2_000);
        moves.add(Move.of(at, Kind.START, member));
        if (random.nextBoolean()) {
            moves.add(Move.of(at + 1, Kind.EXPECT_WRITE));
        }
        return at;
    }
}
