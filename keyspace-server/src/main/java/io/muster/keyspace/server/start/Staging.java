package io.muster.keyspace.server.start;

import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.TargetState;
import java.time.Duration;
import java.util.Optional;

/// What the staging directory holds after the latest restore into it. A new process begins without one.
///
/// @param history the ID of the history that it would begin; 0 after it was discarded
/// @param reply `Staged` or `Failed`; `Done` after it was discarded
public record Staging(long history, BackupReply reply) {
    static final Staging DISCARDED = new Staging(0, new BackupReply.Done());

    // Each attempt may download the whole backup.
    private static final Duration RETRY = Duration.ofSeconds(30);

    /// The history that this start would begin; 0 for none.
    static long history(StartInput in) {
        return in.seen().earlier(Staging.class).map(Staging::history).orElse(0L);
    }

    /// Empty once all of this state is staged. Otherwise it is staged, and the round ends, because that takes
    /// long; or the result says why the last attempt has failed.
    static Optional<String> obstacle(StartInput in, TargetState.Restorable state, int targetSize) {
        Staging last = in.seen().earlier(Staging.class).orElse(DISCARDED);
        if (last.reply instanceof BackupReply.Staged(TargetState.Restorable staged)
                && staged.timeline().equals(state.timeline())
                && staged.index() >= state.index()) {
            return Optional.empty();
        }
        if (last.reply instanceof BackupReply.Failed(String reason) && in.seen().isRecent(Staging.class, RETRY)) {
            return Optional.of("the restore has failed, and is repeated every " + RETRY.toSeconds() + " s: " + reason);
        }
        long history = last.history == 0 ? in.seen().random() | Long.MIN_VALUE : last.history;
        long memberId = Long.rotateLeft(history, Integer.SIZE) | 1;
        in.report(
                StartStep.Level.WARNING,
                "restoring the state at " + state.time() + " of the timeline " + state.timeline());
        var successor = new BackupTarget.Successor(in.settings().member(memberId), history, targetSize);
        throw new StartInput.Decided(in.change(new StartEffect.StageRestore(state, successor)));
    }

    /// Deletes what this process or an earlier one has staged.
    static void discard(StartInput in) {
        if (!in.seen().earlier(Staging.class).equals(Optional.of(DISCARDED))) {
            var _ = in.need(new StartEffect.DiscardRestore());
        }
    }
}
