package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The faults of a backup target, and the disasters after which an operator needs it.
final class BackupMoves {
    static final int WRITE_ONCE = 1;
    static final int DIRECTORIES = 2;

    private static final int IMAGES = 2;
    private static final List<Kind> ENDS = List.of(Kind.KILL, Kind.POWER, Kind.STOP);

    private BackupMoves() {}

    /// The target, with faults in two of three schedules.
    static List<Move> outages(RandomGenerator random, int members, int millis) {
        List<Move> moves = new ArrayList<>();
        boolean writeOnce = random.nextInt(8) == 0;
        int retention = writeOnce || random.nextInt(6) == 0 ? 0 : 2_000 + random.nextInt(8_000);
        moves.add(Move.of(0, Kind.TARGET, 1_000 + random.nextInt(2_000), retention, writeOnce ? WRITE_ONCE : 0));
        for (int i = random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(3); i > 0; i--) {
            long at = random.nextInt(millis);
            int length = 500 + random.nextInt(10_000);
            moves.add(
                    switch (random.nextInt(4)) {
                        case 0 -> Move.of(at, Kind.TARGET_DOWN);
                        case 1 -> Move.of(at, Kind.TARGET_CUT, random.nextInt(members + 1));
                        case 2 -> Move.of(at, Kind.TARGET_SLOW, 20 + random.nextInt(800));
                        default -> Move.of(at, Kind.TARGET_FLAKY, 5 + random.nextInt(40));
                    });
            moves.add(Move.of(at + length, Kind.TARGET_UP));
            for (int id = random.nextInt(3) == 0 ? members : 0; id > 0; id--) {
                long stop = at + random.nextInt(length);
                moves.add(Move.of(stop, random.nextBoolean() ? Kind.STOP : Kind.KILL, id));
                moves.add(Move.of(stop + 1 + random.nextInt(500), Kind.START, id));
            }
        }
        moves.add(Move.of(2_000L + random.nextInt(millis), Kind.CHECK_BACKUP));
        return moves;
    }

    /// Members miss so much in turn that they need a snapshot. Each has its own directory, or the target is down.
    static List<Move> catchUps(RandomGenerator random, int members) {
        List<Move> moves = new ArrayList<>();
        boolean separate = random.nextInt(3) != 0;
        int retention = random.nextInt(4) == 0 ? 5_000 + random.nextInt(20_000) : 0;
        moves.add(Move.of(0, Kind.TARGET, 1_000 + random.nextInt(1_000), retention, separate ? DIRECTORIES : 0));
        // The cluster may then lack writes in the directory of a member that has caught up from it.
        boolean fromImages = separate && random.nextInt(4) == 0;
        long at = 6_000L + random.nextInt(4_000);
        if (fromImages) {
            moves.add(Move.of(at, Kind.IMAGE_ALL, 0));
            at += random.nextInt(3_000);
            moves.add(Move.of(at, Kind.LOSE_ALL));
            moves.add(Move.of(at, Kind.BOOT_IMAGES, 0, 1));
        } else if (!separate) {
            moves.add(Move.of(at - random.nextInt(1_000), Kind.TARGET_DOWN));
        }
        for (int i = 0, count = 1 + random.nextInt(4); i < count; i++) {
            int id = fromImages && i == 0 ? 1 : 1 + random.nextInt(members);
            boolean isolated = random.nextInt(4) == 0 && !(fromImages && i == 0);
            moves.add(isolated ? Move.of(at, Kind.ISOLATE, id, 0) : Move.of(at, ENDS.get(random.nextInt(3)), id));
            for (int writes = 0; writes < 100; writes++) {
                moves.add(Move.of(at + 2_500 + 15L * writes, Kind.WRITE, Move.LEADER, writes % 6, 8, 0));
            }
            at += 4_500;
            moves.add(isolated ? Move.of(at, Kind.HEAL) : Move.of(at, Kind.START, id));
            at += 500 + random.nextInt(6_000);
            if (random.nextInt(3) == 0) {
                moves.add(Move.of(at - 400, Kind.STOP, Move.LEADER));
                for (int each = 1; each <= members; each++) {
                    moves.add(Move.of(at - 200, Kind.START, each));
                }
            }
        }
        return moves;
    }

    static List<Move> wrongClocks(RandomGenerator random) {
        return List.of(
                Move.of(0, Kind.TARGET, 1_000 + random.nextInt(500), ClockTrial.RETENTION_MILLIS, 0),
                Move.of(3_000, Kind.TRY_CLOCKS, 1 + random.nextInt(3)));
    }

    static List<Move> disasters(RandomGenerator random, int members, int millis) {
        List<Move> moves = new ArrayList<>();
        moves.add(Move.of(2_000L + random.nextInt(millis / 4), Kind.IMAGE_ALL, 0));
        moves.add(Move.of(2_000L + random.nextInt(millis), Kind.IMAGE_ALL, 1));
        for (int i = random.nextInt(3); i >= 0; i--) {
            long at = 4_000L + random.nextInt(millis - 4_000);
            long next = at + 1 + random.nextInt(2_000);
            if (random.nextInt(3) != 0) {
                moves.add(Move.of(at, Kind.LOSE_ALL));
            } else {
                // Both sites then get writes.
                for (int visits = random.nextInt(8); visits > 0; visits--) {
                    moves.add(Move.of(next + random.nextInt(6_000), Kind.VISIT, random.nextInt(4)));
                }
            }
            if (random.nextInt(4) == 0) {
                moves.add(Move.of(at, Kind.TARGET_DOWN));
                moves.add(Move.of(next + random.nextInt(8_000), Kind.TARGET_UP));
            }
            if (random.nextInt(5) == 0) {
                // Two clusters begin at the same entry, and may write into one folder at once.
                moves.add(Move.of(next, Kind.IMAGE_ALL, IMAGES));
                moves.add(Move.of(next, Kind.BOOT_IMAGES, IMAGES, 0));
                moves.add(Move.of(next + random.nextInt(200), Kind.BOOT_IMAGES, IMAGES, 0));
                for (int visits = 0; visits < 6; visits++) {
                    moves.add(Move.of(next + 500L * visits + 500, Kind.VISIT, random.nextInt(6)));
                    moves.add(Move.of(next + 500L * visits + 501, Kind.WRITE, Move.LEADER, 0, 8, 0));
                }
            } else {
                moves.add(successor(random, members, next));
            }
            if (random.nextInt(4) == 0) {
                moves.add(Move.of(next + random.nextInt(8_000), Kind.DROP_TIMELINE, 1 + random.nextInt(4)));
            }
            moves.add(Move.of(next + random.nextInt(6_000), Kind.CHECK_BACKUP));
        }
        return moves;
    }

    private static Move successor(RandomGenerator random, int members, long at) {
        return switch (random.nextInt(10)) {
            case 0, 1 -> Move.of(at, Kind.RESTORE_BACKUP, 0, 0);
            case 2 -> Move.of(at, Kind.RESTORE_BACKUP, 0, 1 + random.nextInt(3_000));
            case 3, 4 -> Move.of(at, Kind.RESTORE_BACKUP, 1 + random.nextInt(4), random.nextInt(2) * 1_000);
            case 5 -> Move.of(at, Kind.START_EMPTY, random.nextInt(2));
            default ->
                Move.of(
                        at,
                        Kind.BOOT_IMAGES,
                        random.nextInt(IMAGES),
                        random.nextInt(3) == 0 ? random.nextInt(members) : 0);
        };
    }
}
