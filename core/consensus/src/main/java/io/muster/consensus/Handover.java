package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transfer of leadership to the connected voter with the most complete log. For the engine's thread.
final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    private Handover() {}

    /// @param suited whether a member may become the leader
    /// @param result completed with whether another member has taken over
    static void start(EngineNode node, Outbox outbox, LongPredicate suited, CompletableFuture<Boolean> result) {
        Optional<RaftEndpoint> heir = node.otherVoters().stream()
                .filter(member -> node.isLeader()
                        && outbox.isConnected(MemberEndpoint.idOf(member))
                        && suited.test(MemberEndpoint.idOf(member)))
                .max(Comparator.comparingLong(node::matchIndex));
        if (heir.isEmpty()) {
            result.complete(false);
        } else {
            LOG.info("handing leadership over to={}", heir.get());
            var _ = node.node()
                    .transferLeadership(heir.get())
                    .whenComplete((_, fault) -> result.complete(fault == null));
        }
    }

    /// Makes a voter with the whole log stand for election. MicroRaft's transfer first waits until every entry is
    /// committed.
    static void force(EngineNode node, Outbox outbox, long heir) {
        if (node.matchIndex(new MemberEndpoint(heir)) == node.lastIndex()) {
            LOG.info("handing leadership over to={}, because this leader cannot commit", new MemberEndpoint(heir));
            RaftMessage request = node.models()
                    .createTriggerLeaderElectionRequestBuilder()
                    .setGroupId(MessageKind.GROUP)
                    .setSender(node.self())
                    .setTerm(node.term())
                    .setLastLogTerm(node.lastTerm())
                    .setLastLogIndex(node.lastIndex())
                    .build();
            outbox.send(heir, MessageWriter.encode(request, outbox::frameToSend));
        }
    }
}
