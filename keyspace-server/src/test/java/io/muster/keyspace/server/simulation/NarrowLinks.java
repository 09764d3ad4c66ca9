package io.muster.keyspace.server.simulation;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.server.simulation.Move.Kind;
import io.muster.member.MemberProbe;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Large values on narrow links. While these are the only fault, every member keeps its leader and no request fails.
/// A schedule must not write more than the links carry within the request timeout.
final class NarrowLinks {
    private static final Set<Kind> HARMLESS = EnumSet.of(Kind.NARROW, Kind.LARGE, Kind.WRITE, Kind.READ, Kind.HEAL);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    // The first election is over by then.
    private static final int START_MILLIS = 5_000;
    private static final int ROUND_MILLIS = 8_000;
    // A write through a follower crosses two links, within a request timeout of 7 s.
    private static final int TRANSFER_MILLIS_MAX = 2_800;

    private final World world;
    private final boolean onlyFault;
    private int writes;

    NarrowLinks(World world, Schedule schedule) {
        this.world = world;
        this.onlyFault = schedule.moves().stream().map(Move::kind).allMatch(HARMLESS::contains);
    }

    /// Rounds of up to three large writes at once, among small writes and reads.
    static List<Move> moves(RandomGenerator random, int members) {
        int rate = 20_000 + random.nextInt(130_000);
        int end = START_MILLIS + ROUND_MILLIS * (1 + random.nextInt(2));
        List<Move> moves = new ArrayList<>(List.of(Move.of(START_MILLIS, Kind.NARROW, rate), Move.of(end, Kind.HEAL)));
        for (int round = START_MILLIS; round < end; round += ROUND_MILLIS) {
            int count = 1 + random.nextInt(3);
            for (int i = 0; i < count; i++) {
                int bytes = rate / 1_000 * random.nextInt(TRANSFER_MILLIS_MAX / 2, TRANSFER_MILLIS_MAX) / count;
                moves.add(Move.of(round + random.nextLong(500), Kind.LARGE, 1 + random.nextInt(members), bytes));
            }
        }
        for (int i = random.nextInt(20); i > 0; i--) {
            int at = random.nextInt(START_MILLIS, end);
            int member = 1 + random.nextInt(members);
            moves.add(
                    random.nextBoolean()
                            ? Move.of(at, Kind.READ, member, i % 2)
                            : Move.of(at, Kind.WRITE, member, i % 2, random.nextInt(12), 0));
        }
        return moves;
    }

    /// Limits the rate of each link.
    void narrow(int bytesPerSecond) {
        world.members().forEach(member -> world.network().throttle(member.id(), bytesPerSecond));
        if (onlyFault) {
            world.clients().expectNoFailure();
            world.members().forEach(member -> expectLeader(member, leadership(member)));
        }
    }

    void write(SimulatedMember member, int bytes) {
        String value = "large" + ++writes + "x".repeat(bytes);
        var _ = world.clients().write(member, new Command.Set(Key.of("/large"), false, value, null, false), 0);
    }

    private void expectLeader(SimulatedMember member, String expected) {
        String actual = leadership(member);
        if (actual.equals(expected)) {
            world.timeline().after(CHECK_NANOS, () -> expectLeader(member, expected));
        } else {
            world.found("narrow links are the only fault, but member " + member.id() + " has " + actual + " after "
                    + expected);
        }
    }

    private static String leadership(SimulatedMember member) {
        var log = MemberProbe.logOf(member.member());
        return "leader " + log.leader() + " in term " + log.term();
    }
}
