package io.muster.backup.restore;

import java.time.Instant;

/// The state to restore. Its `toString` names it in messages.
public sealed interface RestorePoint {
    record Newest() implements RestorePoint {
        @Override
        public String toString() {
            return "the newest state";
        }
    }

    /// The moment at which a v3 revision was written.
    record AtRevision(long revision) implements RestorePoint {
        @Override
        public String toString() {
            return "revision " + revision;
        }
    }

    /// All writes up to a time, by the leaders' clocks.
    record AtTime(Instant time) implements RestorePoint {
        @Override
        public String toString() {
            return "the state at " + time;
        }
    }

    /// The option of `etcdctl backup restore` that selects it; `newest` if that needs none.
    default String option() {
        return switch (this) {
            case Newest _ -> "newest";
            case AtTime(Instant time) -> "--time=" + time;
            case AtRevision(long revision) -> "--revision=" + revision;
        };
    }
}
