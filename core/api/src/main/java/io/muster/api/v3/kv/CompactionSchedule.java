package io.muster.api.v3.kv;

import io.muster.member.v3.V3Settings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// The revision up to which automatic compaction is due. The periods are etcd's.
final class CompactionSchedule {
    private static final long REVISION_PERIOD = Duration.ofMinutes(5).toNanos();
    private static final long LONGEST_PERIOD = Duration.ofHours(1).toNanos();
    private static final int SAMPLES_PER_PERIOD = 10;

    private record Sample(long nanos, long revision) {}

    private final V3Settings.AutoCompaction setting;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long targetNanos;
    private long target;

    CompactionSchedule(V3Settings.AutoCompaction setting, long startNanos) {
        this.setting = setting;
        this.targetNanos = startNanos;
    }

    /// Notes the present revision; call it often.
    ///
    /// @return 0 or less until the first compaction is due
    long target(long nanos, long revision) {
        switch (setting) {
            case V3Settings.AutoCompaction.Off _ -> {}
            case V3Settings.AutoCompaction.Revisions revisions -> {
                if (nanos - targetNanos >= REVISION_PERIOD) {
                    targetNanos = nanos;
                    target = revision - revisions.retention();
                }
            }
            case V3Settings.AutoCompaction.Periodic periodic ->
                sample(periodic.retention().toNanos(), nanos, revision);
        }
        return target;
    }

    private void sample(long retention, long nanos, long revision) {
        long period = Math.min(retention, LONGEST_PERIOD);
        if (samples.isEmpty() || nanos - samples.getLast().nanos() >= period / SAMPLES_PER_PERIOD) {
            samples.add(new Sample(nanos, revision));
        }
        if (nanos - targetNanos >= period) {
            while (!samples.isEmpty() && nanos - samples.getFirst().nanos() >= retention) {
                targetNanos = nanos;
                target = samples.removeFirst().revision();
            }
        }
    }
}
