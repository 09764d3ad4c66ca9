package io.muster.backup.upload;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.backup.format.Head;
import io.muster.backup.lineage.LineageText;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.common.os.Reason;
import io.muster.host.process.ProcessMeters;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.backup.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The age and the failures of a backup, for the log, the metrics and `doctor`. May be used from any thread.
final class BackupHealth {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final int LAGS_UNTIL_WARNING = 3;

    /// The jobs, which fail independently.
    enum Job {
        CHANGES("continue the backup"),
        SNAPSHOT("upload a full snapshot"),
        RETENTION("delete expired objects"),
        LINEAGE("compare the timelines");

        private final String text;

        Job(String text) {
            this.text = text;
        }
    }

    private final BackupSettings settings;
    private final InstantSource clock;
    private final Instant started;
    private final Counter failed;
    private final Map<Job, String> failures = new ConcurrentSkipListMap<>();
    private volatile @Nullable Instant newest;
    private volatile boolean stopped;
    private volatile Optional<Problem> conflict = Optional.empty();
    private volatile int rivalCount;

    BackupHealth(BackupSettings settings, InstantSource clock, MeterRegistry meters) {
        this.settings = settings;
        this.clock = clock;
        this.started = clock.instant();
        this.failed = Counter.builder("muster_backup_failures")
                .description("Failed attempts to read, write or clean up the backup.")
                .register(meters);
        ProcessMeters.gauge(
                "muster_backup_age_seconds",
                "Age of the newest restorable state; the uptime while none is known.",
                () -> age().toMillis() / 1e3,
                meters);
        ProcessMeters.gauge(
                "muster_backup_restorable",
                "Whether this member has seen a restorable state since its start.",
                () -> newest == null ? 0 : 1,
                meters);
        ProcessMeters.gauge(
                "muster_backup_conflicting_timelines",
                "Timelines with writes that this cluster lacks, or that a restore would take in place of its own.",
                () -> rivalCount,
                meters);
        ProcessMeters.gauge(
                "muster_backup_max_lag_seconds",
                "The value of --backup-max-lag.",
                () -> settings.maxLag().toMillis() / 1e3,
                meters);
    }

    /// Takes note of a head that is at the target.
    void saw(Head head) {
        if (head.restorable()) {
            newest = head.time();
        }
    }

    /// Takes note of the timelines that keep a restore from giving this cluster's state.
    ///
    /// @param lacked false if the cluster has their writes, but an operator has dropped its own
    void found(List<TimelineSummary> rivals, boolean lacked) {
        String names = LineageText.names(rivals);
        String backup = "the backup at " + settings.url();
        String problem = lacked
                ? backup + " has writes that this cluster is not known to have, in the timeline " + names
                : "a restore of " + backup + " would not have this cluster's writes, which an operator has dropped"
                        + " in favour of the timeline " + names;
        String remedy = "compare the timelines with etcdctl backup list. To get that state, stop all members and run"
                + " etcdctl backup restore with its --timeline; to keep this one, run etcdctl backup drop"
                + " with the members' --backup-url and --timeline " + names;
        Optional<Problem> now = rivals.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(true, "backup-conflict", "", problem, remedy));
        if (!now.equals(conflict)) {
            now.ifPresentOrElse(
                    found -> LOG.error("{}", found.line()),
                    () -> LOG.info("{} no longer conflicts with this cluster", backup));
        }
        conflict = now;
        rivalCount = rivals.size();
    }

    void failed(Job job, Exception cause) {
        if (stopped) {
            return;
        }
        failed.increment();
        String text = "cannot " + job.text + " at " + settings.url() + ": " + Reason.of(cause);
        String before = failures.put(job, text);
        // Only the numbers differ between attempts with the same cause.
        if (before == null || !before.replaceAll("\\d", "").equals(text.replaceAll("\\d", ""))) {
            LOG.warn("{}; retrying", text);
        }
    }

    void succeeded(Job job) {
        if (failures.remove(job) != null) {
            LOG.info("able to {} again", job.text);
        }
    }

    /// Forgets the failures of the jobs that another member has taken over.
    void relieved() {
        failures.remove(Job.SNAPSHOT);
        failures.remove(Job.RETENTION);
    }

    /// Call before the jobs are interrupted.
    void stop(boolean finished) {
        stopped = true;
        if (!finished || isFailing(Job.CHANGES) || isFailing(Job.SNAPSHOT)) {
            LOG.warn("stopping while the backup at {} may lack the last {} s", settings.url(), age().toSeconds());
        }
    }

    boolean isFailing(Job job) {
        return failures.containsKey(job);
    }

    List<Problem> warnings() {
        List<Problem> found = new ArrayList<>(conflict.stream().toList());
        if (age().compareTo(settings.maxLag().multipliedBy(LAGS_UNTIL_WARNING)) > 0) {
            Instant known = newest;
            found.add(
                    new Problem(
                            false,
                            "backup-age",
                            "",
                            "the backup at " + settings.url()
                                    + (known == null
                                            ? " has not been seen complete since the member started"
                                            : " is " + age().toSeconds() + " s behind, at "
                                                    + known.truncatedTo(ChronoUnit.SECONDS)),
                            "it catches up by itself once the cluster has a quorum and the target accepts the uploads; see the leader's log"));
        }
        failures.values().stream()
                .findFirst()
                .ifPresent(
                        text -> found.add(
                                new Problem(
                                        false,
                                        "backup-target",
                                        "",
                                        text,
                                        "the member keeps trying; correct the target or the credentials file, or correct another setting and restart it")));
        return found;
    }

    private Duration age() {
        Duration age = Duration.between(Objects.requireNonNullElse(newest, started), clock.instant());
        return age.isNegative() ? Duration.ZERO : age;
    }
}
