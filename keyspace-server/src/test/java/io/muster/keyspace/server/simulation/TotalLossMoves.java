package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates the disasters of machines with `--backup-restore-after`, and the faults that look like one.
final class TotalLossMoves {
    private static final int RESTORE_AFTER_MILLIS = 10_000;
    private static final int FORMED_MILLIS = 6_000;

    private final RandomGenerator random;
    private final int size;
    private final List<Move> moves = new ArrayList<>();
    private int machines;

    private TotalLossMoves(RandomGenerator random, int size) {
        this.random = random;
        this.size = size;
        this.machines = size;
    }

    static List<Move> generate(RandomGenerator random, int size) {
        var all = new TotalLossMoves(random, size);
        all.add(0, Kind.MACHINES, 1 + random.nextInt(2), 1);
        all.add(0, Kind.RESTORE_AFTER, RESTORE_AFTER_MILLIS);
        for (int i = random.nextInt(3) == 0 ? 1 + random.nextInt(size) : 0; i > 0; i--) {
            all.spare(FORMED_MILLIS / 2, 0);
        }
        long first = FORMED_MILLIS + random.nextLong(4_000);
        all.disaster(first);
        if (random.nextInt(3) == 0) {
            // Often while the first successor is being made, or grows.
            all.disaster(first + RESTORE_AFTER_MILLIS + random.nextLong(2 * RESTORE_AFTER_MILLIS));
        }
        return all.moves;
    }

    private void disaster(long at) {
        int old = machines;
        int kind = random.nextInt(10);
        switch (kind) {
            case 8 -> {
                // All members hang for longer than the new machines wait, and are then rebooted.
                long reboot = at + RESTORE_AFTER_MILLIS + random.nextInt(RESTORE_AFTER_MILLIS);
                for (int machine = 1; machine <= old; machine++) {
                    add(at, Kind.PAUSE, machine, 3 * RESTORE_AFTER_MILLIS);
                    add(reboot, Kind.POWER, machine);
                    add(reboot + random.nextInt(RESTORE_AFTER_MILLIS), Kind.START, machine);
                }
            }
            case 9 -> {
                // Suspended machines accept no connection, and wake beside their successor.
                add(at, Kind.STRAND, 0);
                for (int machine = 1; machine <= old; machine++) {
                    add(at, Kind.PAUSE, machine, 3 * RESTORE_AFTER_MILLIS);
                }
                add(at + 4 * RESTORE_AFTER_MILLIS, Kind.HEAL);
            }
            case 0, 1, 2 -> add(at, Kind.LOSE_MEMBERS, 0);
            case 3, 4 -> {
                // Old machines boot before, during or after the restore, alone or together.
                int disks = kind == 3 ? 1 : size;
                long together = during(at);
                add(at, Kind.LOSE_MEMBERS, disks);
                for (int machine = 1; machine <= old; machine++) {
                    add(random.nextBoolean() ? together : during(at), Kind.START, machine);
                }
            }
            case 5 -> {
                int millis = (int) (during(at) - at);
                if (random.nextBoolean()) {
                    add(at, Kind.STRAND, 0);
                    add(at + millis, Kind.HEAL);
                }
                for (int machine = 1; machine <= old; machine++) {
                    add(at, Kind.PAUSE, machine, millis);
                }
            }
            default -> {
                add(at, Kind.STRAND, random.nextBoolean() ? 3 : random.nextInt(3));
                add(during(at), Kind.HEAL);
            }
        }
        for (int i = 0; i < size + random.nextInt(2); i++) {
            spare(random.nextInt(4) == 0 ? during(at) : at + random.nextInt(2_000), random.nextBoolean() ? i + 1 : 0);
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            disturb(at, old + 1 + random.nextInt(machines - old));
        }
    }

    private void disturb(long loss, int machine) {
        long at = random.nextBoolean() ? during(loss) : loss + RESTORE_AFTER_MILLIS + random.nextLong(9_000);
        long until = at + 1 + random.nextLong(random.nextBoolean() ? 2_000 : 2 * RESTORE_AFTER_MILLIS);
        switch (random.nextInt(9)) {
            case 0, 1, 2 -> {
                // Any of the new machines may be the one that claims.
                int steps = 1 + random.nextInt(25);
                for (int each = machine; each <= machines; each++) {
                    add(at, Kind.CRASH_AT_STEP, each, steps);
                }
            }
            case 3 -> add(at, Kind.PAUSE, machine, (int) (until - at));
            case 4 -> outage(at, until, Kind.DISCOVERY_DOWN, Kind.DISCOVERY_UP);
            case 5 -> outage(at, until, Kind.TARGET_DOWN, Kind.TARGET_UP);
            case 6 -> {
                add(at, Kind.TARGET_CUT, machine);
                add(until, Kind.TARGET_UP);
            }
            case 7 -> {
                add(at, Kind.POWER, machine);
                add(until, Kind.START, machine);
            }
            default -> {
                add(at, random.nextBoolean() ? Kind.REFUSE_TLS : Kind.LOSE_EMPTY, 1 + random.nextInt(machines));
                add(until, Kind.HEAL);
            }
        }
    }

    private void outage(long at, long until, Kind down, Kind up) {
        add(at, down);
        add(until, up);
    }

    private void spare(long at, int lost) {
        machines++;
        add(at, Kind.SPARE, lost);
    }

    private long during(long loss) {
        return loss + 1 + random.nextLong(3 * RESTORE_AFTER_MILLIS);
    }

    private void add(long at, Kind kind, int... numbers) {
        moves.add(Move.of(at, kind, numbers));
    }
}
