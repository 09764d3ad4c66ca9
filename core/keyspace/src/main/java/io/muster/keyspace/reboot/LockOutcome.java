package io.muster.keyspace.reboot;

/// What became of a request to the lock.
public sealed interface LockOutcome {
    /// The lock was read or changed.
    record Done(Semaphore before, Semaphore now) implements LockOutcome {}

    /// Nothing has changed.
    ///
    /// @param text the reason for people, in locksmith's words where it has some
    record Refused(Reason reason, String text) implements LockOutcome {}

    /// Why a request was refused.
    enum Reason {
        /// No place is free.
        FULL,
        /// The machine has a place already.
        HELD,
        /// The machine has no place.
        NOT_HELD,
        /// The keyspace could lose its quorum.
        UNSAFE,
        /// The key has no value that this lock can read.
        UNREADABLE,
        /// The keyspace did not answer, or could not agree.
        UNAVAILABLE
    }
}
