package io.muster.bench.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/// The order of a run's faults: each requested kind once, shuffled, and then again. It depends only on the seed.
final class FaultSchedule {
    private static final int CLOCK_JUMP_MILLIS = 20_000;

    private final Random random;
    private final Predicate<Fault> wanted;
    private int rounds;

    FaultSchedule(long seed, Predicate<Fault> wanted) {
        this.random = new Random(seed);
        this.wanted = wanted;
    }

    /// The next round with each kind once.
    List<Fault> round() {
        rounds++;
        List<Fault> faults = everyKind();
        Collections.shuffle(faults, random);
        faults.sort(Comparator.comparingInt(FaultSchedule::stage));
        if (rounds > 1) {
            faults.addFirst(new HistoryFault.Bootstrap(pick()));
        }
        faults.removeIf(wanted.negate());
        return faults;
    }

    // Transfers come late, when the log's beginning is gone. Restores and forced starts follow the raise of the
    // cluster version, on which their guarantees for indexes depend.
    // Damage and slowness follow it too, because they need repairs and the v3 API.
    private static int stage(Fault fault) {
        return switch (fault) {
            case MembershipFault.NewcomerKilled _, MembershipFault.SlowTransfer _ -> 1;
            case OperatorFault.RestoreOne _, HistoryFault _, DamageFault _, SlowFault _ -> 2;
            default -> 0;
        };
    }

    /// The length of a fault. In the first round, many operations can meet it. Later ones sometimes last as long
    /// as an election, when a cluster is most easily confused.
    Duration length(Fault fault) {
        if (!fault.lasts()) {
            return Duration.ZERO;
        }
        if (fault instanceof NetworkFault.LongCut) {
            return Duration.ofMillis(random.nextLong(11_000, 20_000));
        }
        if (rounds == 1) {
            return Duration.ofMillis(random.nextLong(2_000, 3_000));
        }
        return Duration.ofMillis(random.nextInt(3) == 0 ? random.nextLong(200, 2_000) : random.nextLong(2_000, 4_000));
    }

    /// The time without faults after it.
    Duration calm() {
        return Duration.ofMillis(random.nextLong(300, 1_200));
    }

    private List<Fault> everyKind() {
        List<Fault> faults = new ArrayList<>(List.of(
                new ProcessFault.Kill(pick()),
                new ProcessFault.Pause(),
                new ProcessFault.PauseFollower(pick()),
                new ProcessFault.RollingRestart(),
                new NetworkFault.LeaderAlone(),
                new NetworkFault.Halves(pick()),
                new NetworkFault.OneWay(),
                new NetworkFault.LongCut(pick()),
                delay(),
                new DiskFault.DiskFull(pick()),
                new DiskFault.DiskFails(pick()),
                new DiskFault.FollowerWriteError(pick()),
                new DiskFault.LeaderWriteError(),
                new DiskFault.TornTail(pick()),
                new DamageFault.DamagedWitness(pick()),
                new SlowFault.SlowLeader(),
                new SlowFault.StalledLeader(true),
                new SlowFault.StalledLeader(false),
                new SlowFault.SlowDisks(),
                new SlowFault.NarrowLinks(pick()),
                jump(),
                new ClockFault.ClockHours(hours()),
                new ClockFault.WrongBoot(random.nextBoolean() ? hours() : hours().negated()),
                new MembershipFault.MemberReplace(pick()),
                new MembershipFault.Rejoin(pick()),
                new MembershipFault.NewcomerKilled(pick(), 2 + random.nextInt(3)),
                new MembershipFault.ReplaceInTrouble(pick()),
                new MembershipFault.SlowTransfer(pick()),
                new OperatorFault.RestoreOne(pick()),
                new OperatorFault.ForgottenForce(pick()),
                new OperatorFault.MixedVersions(),
                // The others wait 10 s for a late member, which the first round saves.
                new HistoryFault.RestoreAll(pick(), random.nextBoolean() && rounds > 1),
                new HistoryFault.RestoreDifferent(pick(), random.nextBoolean()),
                new HistoryFault.ForcedStart(pick()),
                new HistoryFault.Recover(pick()),
                new HistoryFault.EmptiedMajority(pick()),
                several(),
                everything()));
        for (FileKind kind : FileKind.values()) {
            faults.add(damage(kind));
        }
        return faults;
    }

    private Fault damage(FileKind kind) {
        Damage.Harm harm = oneOf(Damage.Harm.values());
        DamageFault.State state = oneOf(DamageFault.State.values());
        // A file gets shorter only while its file system is checked. Some small files exist only after a clean stop.
        if (kind == FileKind.SMALL_FILE || (harm == Damage.Harm.MISSING_BLOCKS && state == DamageFault.State.RUNNING)) {
            state = DamageFault.State.STOPPED;
        }
        return new DamageFault.DamagedFile(kind, harm, state, random.nextBoolean(), pick());
    }

    private <T> T oneOf(T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    // The first needs a leader or a follower, so it comes first. The other two need neither.
    private Fault several() {
        List<Fault> first = new ArrayList<>(List.of(
                new ProcessFault.Pause(),
                new ProcessFault.PauseFollower(pick()),
                new NetworkFault.LeaderAlone(),
                new NetworkFault.OneWay(),
                new ClockFault.ClockHours(hours())));
        List<Fault> more = new ArrayList<>(List.of(
                new ProcessFault.Kill(pick()),
                new NetworkFault.Halves(pick()),
                delay(),
                new DiskFault.TornTail(pick())));
        Collections.shuffle(first, random);
        Collections.shuffle(more, random);
        return new Fault.Several("several", List.of(first.getFirst(), more.getFirst(), more.getLast()));
    }

    // The leader is chosen first, since a cluster without a quorum may not have one for long.
    private Fault everything() {
        return new Fault.Several(
                "everything",
                List.of(
                        jump(),
                        new NetworkFault.OneWay(),
                        delay(),
                        new DiskFault.TornTail(pick()),
                        new ProcessFault.Kill(pick())));
    }

    private Fault delay() {
        return new NetworkFault.Delay(pick(), Duration.ofMillis(random.nextLong(20, 300)));
    }

    private Fault jump() {
        return new ClockFault.ClockJump(Duration.ofMillis(random.nextLong(-CLOCK_JUMP_MILLIS, CLOCK_JUMP_MILLIS)));
    }

    private Duration hours() {
        return Duration.ofHours(1 + random.nextInt(4));
    }

    private int pick() {
        return random.nextInt(1 << 16);
    }
}
