package io.muster.keyspace.server.simulation;

import io.muster.backup.restore.RestorePoint;
import io.muster.keyspace.server.simulation.Coverage.Item;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;

/// Lets the machines of a healthy cluster boot with a wrong clock, for seconds each time, and then restores past
/// moments. Every moment is within the retention.
final class ClockTrial {
    /// The target's, in the schedules with this trial.
    static final int RETENTION_MILLIS = 600_000;

    private static final List<Duration> ERRORS =
            List.of(Duration.ofDays(365), Duration.ofDays(30), Duration.ofHours(2));
    private static final int WRONG_MILLIS_MAX = 8_000;
    // Longer than two runs of the expiry.
    private static final int LAGS_TO_EXPIRE = 65;

    private final World world;
    private final SimulatedBackups backups;
    private final SimulatedHistory history;
    private final RandomGenerator random;
    private final List<Sample> samples = new ArrayList<>();

    /// The true time of a moment between two writes, and the last write before it.
    ///
    /// @param exact whether the clocks were right for both writes
    private record Sample(Instant time, WriteNode last, boolean exact) {}

    ClockTrial(World world, SimulatedBackups backups, SimulatedHistory history) {
        this.world = world;
        this.backups = backups;
        this.history = history;
        this.random = world.random(world.timeline().nanos());
    }

    void run(int boots) {
        world.clients().trustNoClock();
        sample(true);
        samples.forEach(this::check);
        for (int i = 0; i < boots; i++) {
            Duration error = ERRORS.get(random.nextInt(ERRORS.size()));
            boot(random.nextBoolean() ? error : error.negated());
            sample(false);
            pass(Duration.ofMillis(random.nextInt(WRONG_MILLIS_MAX)));
            boot(Duration.ZERO);
            // The leader corrects the log's clock a moment later.
            pass(backups.settings().maxLag().multipliedBy(10));
            sample(true);
        }
        pass(backups.settings().maxLag().multipliedBy(LAGS_TO_EXPIRE));
        samples.forEach(this::check);
    }

    private void boot(Duration error) {
        world.tell("all members boot with a clock that is wrong by " + error);
        for (SimulatedMember member : List.copyOf(world.members())) {
            member.kill();
            member.setClock(error);
            member.start();
        }
    }

    private void sample(boolean exact) {
        write();
        samples.add(new Sample(world.now(), backups.tree().last(history), exact));
        pass(Duration.ofMillis(50));
        write();
    }

    // The pause lets repeated attempts end, and the target catch up.
    private void write() {
        if (!new PromisedWrite(world).succeeds()) {
            throw new Violation("the cluster commits no write after a boot with another clock");
        }
        pass(backups.settings().maxLag().multipliedBy(2));
    }

    private void check(Sample sample) {
        List<String> warnings = new ArrayList<>();
        WriteNode restored;
        try {
            restored = new BackupOperator(world, backups)
                    .rebuild("", new RestorePoint.AtTime(sample.time), warnings::add)
                    .last();
        } catch (IOException e) {
            if (sample.exact) {
                throw new Violation("a state within the retention cannot be restored: " + e.getMessage());
            }
            return;
        }
        world.coverage().count(Item.PAST_STATE);
        BitSet later = sample.last.lacking(restored.path());
        if (!later.isEmpty() && (sample.exact || warnings.isEmpty())) {
            throw new Violation("the state at " + sample.time + " has later "
                    + backups.tree().describe(later) + " " + warnings);
        }
        if (sample.exact && !restored.lacking(sample.last.path()).isEmpty()) {
            throw new Violation("the state at " + sample.time + " lacks earlier writes " + warnings);
        }
    }

    private void pass(Duration time) {
        world.runUntil(world.timeline().nanos() + time.toNanos());
        world.check();
    }
}
