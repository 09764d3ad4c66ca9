package io.muster.keyspace.server.succession;

import io.muster.keyspace.condition.ConditionList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The running member, as its [HeartbeatJob] sees it. No method blocks.
interface LocalMember {
    enum Role {
        LEADER,
        FOLLOWER,
        /// It has no leader or no history yet, or is fenced.
        DETACHED
    }

    /// The cluster, after a quorum has confirmed that this member is up to date.
    ///
    /// @param index the applied Raft index
    /// @param ownUrls this member's peer URLs
    /// @param obstacle why an old member might serve beside a successor; empty if none is known to
    /// @param complete whether all members have reported their settings
    record Confirmed(
            long clusterId,
            long index,
            int targetSize,
            List<String> peerUrls,
            List<String> ownUrls,
            Optional<Obstacle> obstacle,
            boolean complete) {}

    record Obstacle(String problem, String remedy) {}

    Role role();

    /// 0 while it has no ID.
    long history();

    /// Completes within a few seconds, on any thread; empty without a quorum.
    CompletableFuture<Optional<Confirmed>> confirm();

    ConditionList conditions();
}
