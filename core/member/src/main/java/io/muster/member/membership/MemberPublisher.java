package io.muster.member.membership;

import io.muster.consensus.RaftEngine;
import io.muster.keyspace.Command;
import io.muster.keyspace.Failure;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.ReplicatedKeyspace;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The publisher of this member's name and client URLs. It publishes them once there is a leader, and again
/// whenever the keyspace has different ones.
///
/// A new member becomes a voter by that, so it must count for majorities first. Otherwise the group could
/// lose a member in between, and rely on this one in vain. A member that may have lost its disk counts again
/// when a write of its own is committed. This class proposes one, which changes nothing.
public final class MemberPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(MemberPublisher.class);

    private final long clusterId;
    private final MemberInfo self;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private final RaftEngine engine;
    private final LongSupplier snapshotsLoaded;
    private volatile boolean underWay;
    private long snapshotsAtProposal;

    public MemberPublisher(
            long clusterId,
            MemberInfo self,
            Store store,
            ReplicatedKeyspace keyspace,
            RaftEngine engine,
            LongSupplier snapshotsLoaded) {
        this.clusterId = clusterId;
        this.self = self;
        this.store = store;
        this.keyspace = keyspace;
        this.engine = engine;
        this.snapshotsLoaded = snapshotsLoaded;
    }

    /// Call often, on the engine's thread.
    public void tick() {
        // A proposal that arrives inside a snapshot has no outcome until its timeout. Repeating it does no harm.
        boolean waiting = underWay && snapshotsAtProposal == snapshotsLoaded.getAsLong();
        if (waiting || engine.status().leaderId() == 0) {
            return;
        }
        if (!engine.counts()) {
            propose(new Command.Expire(), () -> {}, engine::ownWriteFailed);
        } else if (isNews(store.members())) {
            propose(new Command.PublishMember(self), this::tell, () -> {});
        }
    }

    /// Whether the member list lacks the name or the client URLs of this member.
    public boolean isPending() {
        return isNews(store.members());
    }

    private void propose(Command command, Runnable onceApplied, Runnable onFailure) {
        underWay = true;
        snapshotsAtProposal = snapshotsLoaded.getAsLong();
        var _ = keyspace.propose(command).whenComplete((outcome, _) -> {
            if (outcome instanceof Failure) {
                onFailure.run();
            } else if (outcome != null) {
                onceApplied.run();
            }
            underWay = false;
        });
    }

    // This is the text that etcd's guides show.
    private void tell() {
        LOG.info(
                "published {} to cluster {}",
                "{Name:" + self.name() + " ClientURLs:[" + String.join(" ", self.clientUrls()) + "]}",
                Long.toHexString(clusterId));
    }

    private boolean isNews(ClusterMembers members) {
        return !members.removed().contains(self.id())
                && members.member(self.id())
                        .filter(known -> known.name().equals(self.name())
                                && known.clientUrls().equals(self.clientUrls()))
                        .isEmpty();
    }
}
