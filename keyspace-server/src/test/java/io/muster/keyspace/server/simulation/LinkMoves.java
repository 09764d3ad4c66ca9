package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// Generates firewalls that leave one direction of dialling, and copies of disks.
final class LinkMoves {
    private final RandomGenerator random;
    private final int members;
    private final List<Move> moves = new ArrayList<>();

    private LinkMoves(RandomGenerator random, int members) {
        this.random = random;
        this.members = members;
    }

    /// @param others the schedule so far
    /// @param moment gives times near its other faults
    static List<Move> generate(RandomGenerator random, int members, List<Move> others, LongSupplier moment) {
        LinkMoves links = new LinkMoves(random, members);
        // A lone member must have been dialled once.
        if (members == 1) {
            return List.of();
        }
        for (int i = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 0; i > 0; i--) {
            long at = random.nextInt(4) == 0 ? 0 : moment.getAsLong();
            links.firewall(at, links.member());
            if (random.nextBoolean()) {
                links.moves.add(Move.of(at + 50 + random.nextInt(8_000), Kind.HEAL));
            }
        }
        // Members of earlier versions hear every caller.
        boolean mixed = others.stream().anyMatch(move -> move.kind() == Kind.VERSION);
        for (int i = !mixed && random.nextInt(6) == 0 ? 1 + random.nextInt(2) : 0; i > 0; i--) {
            links.copy(1_000 + moment.getAsLong());
        }
        return links.moves;
    }

    /// At most one firewall, which separates no members. So self-healing has no reason to replace one.
    static List<Move> duringHealing(RandomGenerator random, int members) {
        LinkMoves links = new LinkMoves(random, members);
        if (random.nextInt(3) == 0) {
            links.firewall(random.nextInt(10_000), links.member());
        }
        return links.moves;
    }

    private void firewall(long at, int member) {
        moves.add(
                Move.of(at, random.nextInt(3) == 0 ? Kind.BLOCK_DIALLING : Kind.CLOSE_PORT, member, random.nextInt(2)));
    }

    // The original is reachable, behind a firewall or down, or it shares the other members with its copy.
    private void copy(long at) {
        int original = member();
        moves.add(Move.of(at, Kind.CLONE, original, random.nextInt(2), random.nextInt(3)));
        switch (random.nextInt(4)) {
            case 0 -> firewall(at, original);
            case 1 -> {
                moves.add(Move.of(at, Kind.KILL, original));
                moves.add(Move.of(at + random.nextInt(8_000), Kind.START, original));
            }
            case 2 -> {
                for (int other = 1; other <= members; other++) {
                    int separated = random.nextBoolean() ? original : Clones.machineOf(original);
                    if (other != original) {
                        moves.add(Move.of(at, Kind.CUT, separated, other));
                        moves.add(Move.of(at, Kind.CUT, other, separated));
                    }
                }
            }
            default -> {}
        }
    }

    private int member() {
        return 1 + random.nextInt(members);
    }
}
