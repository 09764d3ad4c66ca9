package io.muster.keyspace.server.raft;

import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.server.raft.engine.MemberRole;
import io.muster.keyspace.server.raft.engine.Outbox;
import io.muster.keyspace.server.raft.engine.RaftEngine;
import io.muster.keyspace.store.Store;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The leader's task of committing the versions that the members announce on their links. The minimum becomes the
/// cluster version. A member that is not connected blocks this, because it may return with an older build.
final class VersionRaiser {
    private final long self;
    private final RaftEngine engine;
    private final Outbox links;
    private final KnownMembers known;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private volatile boolean underWay;

    VersionRaiser(
            long self, RaftEngine engine, Outbox links, KnownMembers known, Store store, ReplicatedKeyspace keyspace) {
        this.self = self;
        this.engine = engine;
        this.links = links;
        this.known = known;
        this.store = store;
        this.keyspace = keyspace;
    }

    /// Call often, on the engine's thread.
    void tick() {
        if (underWay || engine.status().role() != MemberRole.LEADER) {
            return;
        }
        Map<Long, Integer> announced = announced();
        Command command = new Command.SetVersions(announced);
        ClusterRecord cluster = store.cluster();
        if (Collections.min(announced.values()) >= Math.max(command.clusterVersion(), cluster.version())
                && !announced.equals(cluster.supported())) {
            underWay = true;
            var _ = keyspace.propose(command).whenComplete((_, _) -> underWay = false);
        }
    }

    /// Whether every member is known to support version 1, which is never committed. The first release does not.
    boolean allSupportFirstVersion() {
        return store.cluster().version() > ClusterRecord.FIRST_VERSION
                || Collections.min(announced().values()) >= ClusterRecord.FIRST_VERSION;
    }

    private Map<Long, Integer> announced() {
        Map<Long, Integer> versions = new TreeMap<>();
        engine.group().members().forEach(id -> versions.put(id, links.versionOf(id)));
        known.members().forEach(member -> versions.put(member.id(), links.versionOf(member.id())));
        versions.put(self, known.supportedVersion());
        return versions;
    }
}
