package io.muster.consensus;

import io.microraft.MembershipChangeMode;

/// A step by which the engine's group changes. The numbers are written to disk and never change their
/// meaning.
public enum GroupStep {
    /// A member becomes a learner: it gets the log but has no vote.
    ADD_LEARNER(0, MembershipChangeMode.ADD_LEARNER),
    /// A learner becomes a voter.
    PROMOTE(1, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER),
    /// A member loses its vote and gets no more messages.
    REMOVE(2, MembershipChangeMode.REMOVE_MEMBER),
    /// A voter leaves the group, and may be added again. The engine is not told that this is a removal,
    /// because the member would stop when it later applies the entry.
    WITHDRAW(3, MembershipChangeMode.ADD_LEARNER);

    private final int number;
    private final MembershipChangeMode mode;

    GroupStep(int number, MembershipChangeMode mode) {
        this.number = number;
        this.mode = mode;
    }

    int number() {
        return number;
    }

    /// The engine's name for the step.
    MembershipChangeMode mode() {
        return mode;
    }

    static GroupStep of(MembershipChangeMode mode) {
        return switch (mode) {
            case ADD_LEARNER -> ADD_LEARNER;
            case ADD_OR_PROMOTE_TO_FOLLOWER -> PROMOTE;
            case REMOVE_MEMBER -> REMOVE;
        };
    }

    /// @throws IllegalArgumentException when no step has this number
    static GroupStep of(int number) {
        for (GroupStep step : values()) {
            if (step.number == number) {
                return step;
            }
        }
        throw new IllegalArgumentException("group change of unknown kind " + number);
    }
}
