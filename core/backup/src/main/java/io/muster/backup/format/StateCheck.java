package io.muster.backup.format;

import io.muster.member.replica.AppliedState;
import io.muster.member.replica.LogReplay;
import io.muster.member.v3.V3Snapshot;

/// Figures of the cluster's state after an entry, which a restore must reproduce.
public record StateCheck(long v2Index, long revision, long v3Digest) {
    public static StateCheck of(AppliedState state) {
        return state.content() instanceof V3Snapshot both
                ? new StateCheck(
                        state.v2Index(),
                        both.store().state().revision(),
                        both.store().state().digest())
                : new StateCheck(state.v2Index(), 0, 0);
    }

    public static StateCheck of(LogReplay replay) {
        return new StateCheck(replay.v2Index(), replay.revision(), replay.v3Digest());
    }
}
