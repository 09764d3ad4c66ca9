package io.muster.keyspace.server.simulation;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.server.simulation.Move.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// Makes schedules from seeds. Each has only some kinds of faults, because some hide others.
final class ScheduleGenerator {
    private static final int MILLIS_MAX = 20_000;
    private static final int FAULTS_MAX = 12;
    // One of so many schedules has narrow links as its only fault.
    private static final int NARROW_SEEDS = 23;
    // One of so many schedules has machines that come and go.
    private static final int TOTAL_LOSS_SEEDS = 101;
    private static final int HEALING_SEEDS = 7;
    // One of so many schedules has a long lag.
    private static final int LAG_SEEDS = 19;
    // One of so many schedules has a recovery drill on a copy.
    private static final int DRILL_SEEDS = 19;
    // One of so many schedules has a backup target.
    private static final int BACKUP_SEEDS = 17;
    private static final int KEYS = 6;
    private static final int[] SIZES = {3, 4, 5, 3, 4, 5, 3, 5, 2, 1};

    private static final List<Kind> FAULTS = List.of(
            Kind.KILL,
            Kind.POWER,
            Kind.BLACKOUT,
            Kind.STOP,
            Kind.EMPTY,
            Kind.ROT,
            Kind.KILL_AT_FORCE,
            Kind.FAIL_AT_FORCE,
            Kind.SLOW,
            Kind.PAUSE,
            Kind.CLOCK,
            Kind.CUT,
            Kind.DELAY,
            Kind.ADD,
            Kind.REMOVE,
            Kind.THROTTLE);

    // These often end the history, and with it what the other faults test. So only some schedules have them.
    private static final List<Kind> MISTAKES = List.of(Kind.WIPE, Kind.RESTORE, Kind.FORCE_NEW_CLUSTER);
    private static final List<Kind> DISASTER_FAULTS =
            List.of(Kind.KILL, Kind.POWER, Kind.BLACKOUT, Kind.STOP, Kind.PAUSE, Kind.CLOCK, Kind.CLOCK, Kind.CUT);
    private static final int FILES = 2;

    private static final Set<Kind> REQUESTS =
            EnumSet.of(Kind.WRITE, Kind.READ, Kind.USER, Kind.BACKUP, Kind.CALL, Kind.WATCH, Kind.SAVE);
    private static final int CHECKS_MAX = 6;

    private final int members;
    private final RandomGenerator random;
    private final List<Move> moves = new ArrayList<>();
    private final List<Long> moments = new ArrayList<>();

    private ScheduleGenerator(long seed, int members) {
        this.members = members;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    /// @param members the number of founders; 0 for one to five, mostly three and more
    static Schedule generate(long seed, int members) {
        int founders = members == 0 ? SIZES[Math.floorMod(seed, SIZES.length)] : members;
        ScheduleGenerator generator = new ScheduleGenerator(seed, founders);
        if (Math.floorMod(seed, NARROW_SEEDS) == 0) {
            generator.moves.addAll(NarrowLinks.moves(generator.random, founders));
        } else if (Math.floorMod(seed, DRILL_SEEDS) == 0) {
            generator.drill();
        } else if (Math.floorMod(seed, TOTAL_LOSS_SEEDS) == 0 && founders % 2 == 1) {
            generator.totalLoss();
        } else if (Math.floorMod(seed, HEALING_SEEDS) == 0 && founders >= 3) {
            generator.heal();
        } else if (Math.floorMod(seed, LAG_SEEDS) == 0 && founders >= 3) {
            generator.lag();
        } else if (Math.floorMod(seed, BACKUP_SEEDS) == 0) {
            return withBackups(seed, founders);
        } else {
            generator.fill();
            generator.expectWrites();
            generator.requestStops();
        }
        return new Schedule(seed, founders, generator.moves);
    }

    /// A schedule whose machines run the start sequence.
    ///
    /// @param members the target size; 0 for three or five
    static Schedule withMachines(long seed, int members) {
        ScheduleGenerator generator = new ScheduleGenerator(seed, members != 0 ? members : seed % 3 == 0 ? 5 : 3);
        generator.heal();
        return new Schedule(seed, generator.members, generator.moves);
    }

    /// A schedule whose machines restore their cluster by themselves.
    ///
    /// @param members the target size; 0 for one, three or five
    static Schedule withTotalLoss(long seed, int members) {
        int size = members != 0 ? members : seed % 7 == 0 ? 5 : seed % 7 == 1 ? 1 : 3;
        ScheduleGenerator generator = new ScheduleGenerator(seed, size);
        generator.totalLoss();
        return new Schedule(seed, size, generator.moves);
    }

    private void totalLoss() {
        for (int i = 20 + random.nextInt(60); i > 0; i--) {
            Move move = operation(500 + random.nextInt(random.nextBoolean() ? 10_000 : 35_000));
            moves.add(random.nextBoolean() ? move : move.withFirst(Move.LEADER));
        }
        if (random.nextInt(4) == 0) {
            useV3(10_000);
            moves.removeIf(move -> move.kind() == Kind.WATCH);
        }
        moves.addAll(TotalLossMoves.generate(random, members));
    }

    /// A schedule whose members back up. It has all usual faults, members that fall behind, or most often disasters.
    ///
    /// @param members as for [#generate]
    static Schedule withBackups(long seed, int members) {
        ScheduleGenerator generator =
                new ScheduleGenerator(seed, members == 0 ? SIZES[Math.floorMod(seed, SIZES.length)] : members);
        if (seed % 27 == 2) {
            generator.moves.addAll(BackupMoves.wrongClocks(generator.random));
        } else if (seed % 3 == 0) {
            generator.fill();
            generator.moves.addAll(BackupMoves.outages(generator.random, generator.members, MILLIS_MAX));
        } else if (seed % 9 == 1 && generator.members >= 3) {
            generator.catchUps();
        } else {
            generator.disasters();
        }
        return new Schedule(seed, generator.members, generator.moves);
    }

    private void catchUps() {
        for (int i = 10 + random.nextInt(60); i > 0; i--) {
            moves.add(operation(500 + random.nextInt(random.nextBoolean() ? 12_000 : 30_000)));
        }
        moves.addAll(BackupMoves.catchUps(random, members));
    }

    // Images are taken of the initial members' sound disks, and v3 watchers stay at the first site.
    private void disasters() {
        int millis = 10_000 + random.nextInt(MILLIS_MAX);
        // With few writes, some forks have none.
        for (long i = logUniform(5, 150); i > 0; i--) {
            moves.add(operation(500 + random.nextInt(millis)));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            fault(DISASTER_FAULTS.get(random.nextInt(DISASTER_FAULTS.size())), moment(millis));
        }
        if (random.nextInt(4) == 0) {
            for (int file = 0; file < FILES; file++) {
                moves.add(Move.of(2_000L + random.nextInt(millis / 3), Kind.SAVE, member(), file));
            }
            mistake(MISTAKES.get(random.nextInt(MISTAKES.size())), moment(millis));
        }
        if (random.nextInt(3) == 0) {
            useV3(millis);
            moves.removeIf(move -> move.kind() == Kind.WATCH);
        }
        moves.addAll(BackupMoves.outages(random, members, millis));
        moves.addAll(BackupMoves.disasters(random, members, millis));
    }

    // A check lets the cluster recover before the next fault, so half of the schedules have none until the end.
    private void expectWrites() {
        List<Move> faults = moves.stream()
                .filter(move -> move.millis() > 0 && !REQUESTS.contains(move.kind()))
                .toList();
        for (int i = faults.isEmpty() || random.nextBoolean() ? 0 : 1 + random.nextInt(CHECKS_MAX); i > 0; i--) {
            long at = faults.get(random.nextInt(faults.size())).millis();
            moves.add(Move.of(at + logUniform(1, 1_000) - 1, Kind.EXPECT_WRITE));
        }
        moves.add(Move.of(moves.stream().mapToLong(Move::millis).max().orElseThrow(), Kind.EXPECT_WRITE));
    }

    private void requestStops() {
        moves.addAll(StopMoves.generate(
                random,
                members,
                moves.stream().filter(move -> !REQUESTS.contains(move.kind())).toList()));
    }

    private void lag() {
        moves.addAll(LagMoves.generate(random, members));
        for (int i = random.nextInt(50); i > 0; i--) {
            moves.add(operation(500 + random.nextInt(LagMoves.MILLIS)));
        }
        if (random.nextInt(3) == 0) {
            fault(FAULTS.get(random.nextInt(FAULTS.size())), moment(LagMoves.MILLIS));
        }
        requestStops();
    }

    private void drill() {
        for (int i = 20 + random.nextInt(50); i > 0; i--) {
            moves.add(operation(500 + random.nextInt(DrillMoves.MILLIS)));
        }
        moves.addAll(DrillMoves.generate(random, members));
    }

    private void heal() {
        int millis = 10_000 + random.nextInt(MILLIS_MAX);
        for (int i = 50 + random.nextInt(150); i > 0; i--) {
            moves.add(operation(500 + random.nextInt(millis + 10_000)));
        }
        if (random.nextBoolean()) {
            moves.add(Move.of(0, Kind.LATENCY, (int) logUniform(1, 100)));
            moves.add(Move.of(0, Kind.FORCE, (int) logUniform(1, 50)));
        }
        if (random.nextInt(4) == 0) {
            useV3(millis);
        }
        moves.addAll(MachineMoves.generate(random, members, millis));
        moves.addAll(LinkMoves.duringHealing(random, members));
        expectWrites();
        requestStops();
    }

    private void fill() {
        int millis = 3_000 + random.nextInt(MILLIS_MAX);
        int operations = 20 + random.nextInt(200);
        for (int i = 0; i < operations; i++) {
            moves.add(operation(500 + random.nextInt(millis)));
        }
        List<Kind> kinds = FAULTS.stream().filter(_ -> random.nextInt(3) == 0).toList();
        if (random.nextBoolean()) {
            moves.add(Move.of(0, Kind.LATENCY, (int) logUniform(1, 200)));
            moves.add(Move.of(0, Kind.FORCE, (int) logUniform(1, 100)));
        }
        int faults = kinds.isEmpty() ? 0 : 1 + random.nextInt(FAULTS_MAX);
        for (int i = 0; i < faults; i++) {
            fault(kinds.get(random.nextInt(kinds.size())), moment(millis));
        }
        if (random.nextInt(3) == 0) {
            for (int file = 0; file < FILES; file++) {
                moves.add(Move.of(1_000L + random.nextInt(millis / 3), Kind.SAVE, member(), file));
            }
            for (int i = random.nextInt(3); i >= 0; i--) {
                mistake(MISTAKES.get(random.nextInt(MISTAKES.size())), moment(millis));
            }
        }
        if (random.nextInt(4) == 0) {
            mixVersions(millis);
        }
        if (random.nextInt(8) == 0) {
            writeLargeValues(millis);
        }
        if (random.nextBoolean()) {
            useV3(millis);
        }
        moves.addAll(SlowDiskMoves.generate(random, members, millis));
        for (int i = random.nextInt(8) == 0 ? 1 + random.nextInt(2) : 0; i > 0; i--) {
            // The keys of a schedule take a few hundred bytes, most of them for the members.
            moves.add(Move.of(moment(millis), Kind.HEAP, member(), 100 + random.nextInt(600)));
        }
        moves.addAll(LinkMoves.generate(random, members, moves, () -> moment(millis)));
        moves.addAll(FirstStartMoves.generate(random, members, millis));
        moves.addAll(AddressMoves.generate(random, members, moves, () -> moment(millis)));
    }

    // Other faults then strike while urgent frames overtake an entry.
    private void writeLargeValues(int millis) {
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            long at = moment(millis) - random.nextInt(1_000);
            moves.add(Move.of(at, Kind.NARROW, 5_000));
            moves.add(Move.of(at, Kind.LARGE, member(), 2_000 + random.nextInt(10_000)));
        }
    }

    // Calls come in bursts, so that they overlap and closely follow each other's responses.
    private void useV3(int millis) {
        if (random.nextBoolean()) {
            moves.add(Move.of(0, Kind.LAG, (int) logUniform(1, 40)));
        }
        long at = 0;
        for (int i = 30 + random.nextInt(200); i > 0; i--) {
            at = at == 0 || random.nextInt(4) == 0 ? moment(millis) : at + logUniform(1, 100) - 1;
            moves.add(Move.of(at, Kind.CALL, member(), random.nextInt(1_000_000)));
        }
        for (int i = 2 + random.nextInt(5); i > 0; i--) {
            moves.add(Move.of(2_000L + random.nextInt(millis / 2), Kind.WATCH, member(), random.nextInt(1_000_000)));
        }
    }

    // One member, some or all. The others may be down meanwhile, and come back later.
    private void mistake(Kind kind, long at) {
        int first = member();
        int count = kind == Kind.FORCE_NEW_CLUSTER ? 1 : member();
        boolean othersDown = random.nextBoolean();
        boolean sameFile = random.nextInt(3) != 0;
        int file = random.nextInt(FILES);
        for (int i = 0; i < (othersDown ? members : count); i++) {
            int id = 1 + (first + i) % members;
            long back = at + 2 + logUniform(1, i < count ? 2_000 : 8_000) + (i < count ? 0 : 1_000);
            moments.add(back);
            moves.add(Move.of(at, Kind.KILL, id));
            if (i < count) {
                moves.add(
                        kind == Kind.RESTORE
                                ? Move.of(at + 1, kind, id, sameFile ? file : random.nextInt(FILES))
                                : Move.of(at + 1, kind, id));
            }
            moves.add(Move.of(back, Kind.START, id));
        }
    }

    // Some members begin at the first version. Then any member is upgraded or tries to go back.
    private void mixVersions(int millis) {
        for (int i = member(); i > 0; i--) {
            moves.add(Move.of(0, Kind.VERSION, member(), ClusterRecord.FIRST_VERSION));
        }
        for (int i = random.nextInt(2 * members + 1); i > 0; i--) {
            long at = moment(millis);
            long back = at + logUniform(1, 2_000);
            int id = member();
            int version = random.nextInt(4) == 0 ? ClusterRecord.FIRST_VERSION : ClusterRecord.LATEST_VERSION;
            moments.add(back);
            moves.add(Move.of(at, Kind.VERSION, id, version));
            moves.add(Move.of(at, Kind.STOP, id));
            moves.add(Move.of(back, Kind.START, id));
        }
    }

    // Most trouble begins while the last one is not over yet.
    private long moment(int millis) {
        if (moments.isEmpty() || random.nextInt(3) == 0) {
            return 1_000L + random.nextInt(millis);
        }
        return moments.get(random.nextInt(moments.size())) + logUniform(1, 3_000);
    }

    private long logUniform(double least, double most) {
        return (long) (least * Math.pow(most / least, random.nextDouble()));
    }

    private Move operation(long at) {
        return switch (random.nextInt(20)) {
            case 0 -> Move.of(at, Kind.USER, member(), random.nextInt(3));
            case 1 -> Move.of(at, Kind.BACKUP, member());
            case 2, 3, 4, 5 -> Move.of(at, Kind.READ, member(), random.nextInt(KEYS));
            default ->
                Move.of(
                        at,
                        Kind.WRITE,
                        member(),
                        random.nextInt(KEYS),
                        random.nextInt(12),
                        random.nextInt(8) == 0 ? 1_000 + random.nextInt(4_000) : 0);
        };
    }

    private void fault(Kind kind, long at) {
        long until = at + 50 + random.nextInt(random.nextBoolean() ? 1_500 : 8_000);
        moments.add(at);
        moments.add(until);
        int one = member();
        int other = 1 + (one + random.nextInt(Math.max(1, members - 1))) % members;
        switch (kind) {
            case KILL, POWER, STOP -> {
                moves.add(Move.of(at, kind, one));
                moves.add(Move.of(until, Kind.START, one));
            }
            case EMPTY -> {
                moves.add(Move.of(at, Kind.KILL, one));
                moves.add(Move.of(at + 1, Kind.EMPTY, one));
                moves.add(Move.of(until, Kind.START, one));
                if (random.nextBoolean()) {
                    interruptTheReturn(one, other, until);
                }
            }
            case BLACKOUT -> {
                moves.add(Move.of(at, kind));
                for (int id = 1; id <= members; id++) {
                    moves.add(Move.of(at + 1 + random.nextInt(3_000), Kind.START, id));
                }
            }
            case KILL_AT_FORCE, FAIL_AT_FORCE -> {
                moves.add(Move.of(at, kind, one, random.nextInt(30)));
                moves.add(Move.of(until, Kind.START, one));
            }
            case SLOW -> {
                moves.add(Move.of(at, kind, one, 10 + random.nextInt(2_000)));
                moves.add(Move.of(until, kind, one, 0));
            }
            case PAUSE -> moves.add(Move.of(at, kind, one, 100 + random.nextInt(4_000)));
            case CLOCK -> moves.add(Move.of(at, kind, one, random.nextInt(60_000) - 30_000));
            case CUT -> {
                boolean whole = random.nextBoolean();
                for (int id = 1; id <= members; id++) {
                    if (id != one && (whole || id == other)) {
                        moves.add(Move.of(at, kind, one, id));
                        if (random.nextInt(4) != 0) {
                            moves.add(Move.of(at, kind, id, one));
                        }
                    }
                }
                moves.add(Move.of(until, Kind.HEAL));
            }
            case DELAY -> {
                moves.add(Move.of(at, kind, one, other, random.nextInt(1_500)));
                moves.add(Move.of(until, Kind.HEAL));
            }
            case ROT -> moves.addAll(DamageMoves.generate(random, members, one, at, until));
            case ADD -> {
                moves.add(Move.of(at, kind, one));
                if (random.nextBoolean()) {
                    separateTheNewcomer(one, at + logUniform(50, 3_000), until + 3_000);
                }
            }
            case REMOVE -> moves.add(Move.of(at, at % 2 == 0 ? kind : Kind.RETIRE, until % 2 == 0 ? other : one, one));
            case THROTTLE -> {
                // It falls behind, and then catches up slowly.
                moves.add(Move.of(at, Kind.KILL, one));
                moves.add(Move.of(until, kind, one, (int) logUniform(1_000, 50_000)));
                moves.add(Move.of(until, Kind.START, one));
                moves.add(Move.of(until + random.nextInt(8_000), Kind.HEAL));
            }
            default -> throw new IllegalArgumentException(kind + " is no fault");
        }
    }

    // It is alone with one member, which may lead it.
    private void separateTheNewcomer(int companion, long from, long until) {
        for (int id = 1; id <= members; id++) {
            if (id != companion) {
                for (int separated : new int[] {companion, members + 1}) {
                    moves.add(Move.of(from, Kind.CUT, separated, id));
                    moves.add(Move.of(from, Kind.CUT, id, separated));
                }
            }
        }
        moves.add(Move.of(until, Kind.HEAL));
    }

    // A member with an empty disk is stopped before it has received everything, and another one is lost.
    private void interruptTheReturn(int returning, int other, long at) {
        moves.add(Move.of(at, Kind.KILL_AT_FORCE, returning, 2 + random.nextInt(12)));
        moves.add(Move.of(at + logUniform(1, 1_000), Kind.KILL, other));
        for (int i = 1; i <= 4; i++) {
            moves.add(Move.of(at + i * 200L, Kind.START, returning));
        }
        moves.add(Move.of(at + 2_000 + random.nextInt(3_000), Kind.START, other));
    }

    private int member() {
        return 1 + random.nextInt(members);
    }
}
