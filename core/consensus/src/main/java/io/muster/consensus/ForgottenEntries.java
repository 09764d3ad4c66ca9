package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.RaftMessage;

/// The repair of a leader's view of a follower that has lost entries it acknowledged, because it has lost
/// its disk.
///
/// MicroRaft relies on the acknowledgement and never sends earlier entries, so such a follower gets
/// nothing more from this leader. Here, the follower counts as empty until [PositionSearch] finds its log.
final class ForgottenEntries {
    private ForgottenEntries() {}

    /// Examines a message before the engine gets it. For the engine's thread.
    static void lookAt(RaftMessage message, EngineNode node) {
        if (message.getTerm() == node.term() && message instanceof AppendEntriesFailureResponse answer) {
            long lacking = answer.getExpectedNextIndex() - 1;
            if (lacking > 0 && lacking <= node.matchIndex(answer.getSender())) {
                node.sendFromTheBeginning(answer.getSender());
            }
        }
    }
}
