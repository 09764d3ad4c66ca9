package io.muster.backup.store;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;

/// Repeats the reads of a restore, which would otherwise begin again after each short outage. A member's
/// rounds need none of this, and must report a failure at once.
final class ReadRetries {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    private final Duration limit;
    private final Consumer<String> warnings;
    private volatile boolean reached;

    /// @param limit how long a read may fail without progress
    ReadRetries(Duration limit, Consumer<String> warnings) {
        this.limit = limit;
        this.warnings = warnings;
    }

    /// The failures of one read.
    final class Attempts {
        private final String subject;
        private Duration pause = Duration.ZERO;
        private long firstNanos;

        private Attempts(String subject) {
            this.subject = subject;
        }

        void progressed() {
            reached = true;
            pause = Duration.ZERO;
        }

        /// Waits and returns true, if the read should be repeated.
        boolean repeatAfter(Exception failure) throws InterruptedIOException {
            if (pause.isZero()) {
                firstNanos = System.nanoTime();
            }
            if (!isTransient(failure) || System.nanoTime() - firstNanos >= limit.toNanos()) {
                return false;
            }
            if (pause.isZero()) {
                warnings.accept("cannot read " + subject + ": " + S3Store.describe(failure) + "; trying again for "
                        + limit.toSeconds() + " s");
            }
            pause = pause.isZero() ? FIRST_PAUSE : pause.multipliedBy(2);
            pause = pause.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : pause;
            try {
                Thread.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(Reason.of(failure));
            }
            return true;
        }
    }

    /// The server has responded, so a network failure is no longer a sign of a wrong address.
    void reached() {
        reached = true;
    }

    Attempts of(String subject) {
        return new Attempts(subject);
    }

    private boolean isTransient(Exception failure) {
        if (failure instanceof AwsServiceException refusal) {
            int status = refusal.statusCode();
            return status == 408 || status == 429 || (status >= 500 && status != 501);
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException || cause instanceof ApiCallAttemptTimeoutException) {
                return reached;
            }
        }
        return false;
    }
}
