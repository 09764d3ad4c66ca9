package io.muster.member.doctor;

import io.muster.member.MemberStores;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Examines the cluster at most once a second, however many callers ask.
public final class Examiner {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemberStores member;
    private @Nullable Examination last;
    private long examinedAt;

    public Examiner(MemberStores member) {
        this.member = member;
    }

    /// Blocks for a few seconds at most.
    public synchronized Examination examine() {
        if (last == null || System.nanoTime() - examinedAt > FRESH_NANOS) {
            last = Examination.of(member);
            examinedAt = System.nanoTime();
        }
        return last;
    }
}
