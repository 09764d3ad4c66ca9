package io.muster.member.membership;

import io.muster.common.cluster.Feature;
import io.muster.consensus.MemberRole;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.ReplicatedKeyspace;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's task of committing the versions that the members announce on their links. The minimum becomes the
/// cluster version. A member that is not connected blocks this, because it may return with an older build.
public final class VersionRaiser {
    private static final Logger LOG = LoggerFactory.getLogger(VersionRaiser.class);

    // A member that is only starting is not worth a message.
    private static final int REPORT_AFTER_TICKS = 100;

    private final long self;
    private final RaftEngine engine;
    private final Outbox links;
    private final KnownMembers known;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private volatile boolean underWay;
    private Map<Long, Integer> lastAnnounced = Map.of();
    private long unchangedTicks;

    public VersionRaiser(
            long self, RaftEngine engine, Outbox links, KnownMembers known, Store store, ReplicatedKeyspace keyspace) {
        this.self = self;
        this.engine = engine;
        this.links = links;
        this.known = known;
        this.store = store;
        this.keyspace = keyspace;
    }

    /// Call often, on the engine's thread.
    ///
    /// @param hasV3 whether the log has v3 entries
    public void tick(boolean hasV3) {
        if (underWay || engine.status().role() != MemberRole.LEADER) {
            return;
        }
        Map<Long, Integer> announced = announced();
        if (hasV3 && !Feature.V3_API.isIn(store.cluster().version())) {
            // They come from etcd. No member without v3 can follow this log, so none is waited for.
            announced.replaceAll((_, _) -> Feature.V3_API.version());
            underWay = true;
            var _ = keyspace.propose(new Command.SetVersions(announced)).whenComplete((_, _) -> underWay = false);
        } else if (isNews(announced)) {
            underWay = true;
            // A new leader may not have applied the addition of a member yet.
            engine.readIndex(this::commit, () -> underWay = false);
        } else if (store.cluster().version() < known.supportedVersion()) {
            reportBlockers(announced);
        }
    }

    /// Raises the version for a v3 request if only members that have never started stand in the way, so that a quorum
    /// of a new cluster can serve it. For the engine's thread of any member that is up to date.
    public void raiseWithoutUnstarted() {
        Map<Long, Integer> announced = announced();
        for (MemberInfo member : known.members()) {
            // A member publishes its client URLs at its first start.
            if (member.id() != self
                    && member.clientUrls().isEmpty()
                    && !links.isConnected(member.id())
                    && links.versionOf(member.id()) == 0) {
                announced.remove(member.id());
            }
        }
        if (!underWay
                && Feature.V3_API.isIn(Collections.min(announced.values()))
                && !Feature.V3_API.isIn(store.cluster().version())) {
            // No higher, so that the missing members may run any release with v3.
            announced.replaceAll((_, _) -> Feature.V3_API.version());
            underWay = true;
            var _ = keyspace.propose(new Command.SetVersions(announced)).whenComplete((_, _) -> underWay = false);
        }
    }

    /// Whether every member is known to support version 1, which is never committed. The first release does not.
    public boolean allSupportFirstVersion() {
        return store.cluster().version() > ClusterRecord.FIRST_VERSION
                || Collections.min(announced().values()) >= ClusterRecord.FIRST_VERSION;
    }

    private void commit(long readIndex) {
        Map<Long, Integer> announced = announced();
        if (engine.status().index() >= readIndex && isNews(announced)) {
            var _ = keyspace.propose(new Command.SetVersions(announced)).whenComplete((_, _) -> underWay = false);
        } else {
            underWay = false;
        }
    }

    private boolean isNews(Map<Long, Integer> announced) {
        ClusterRecord cluster = store.cluster();
        int minimum = Collections.min(announced.values());
        return minimum > ClusterRecord.FIRST_VERSION
                && minimum >= cluster.version()
                && !announced.equals(cluster.supported());
    }

    private void reportBlockers(Map<Long, Integer> announced) {
        if (!announced.equals(lastAnnounced)) {
            lastAnnounced = announced;
            unchangedTicks = 0;
        } else if (++unchangedTicks == REPORT_AFTER_TICKS) {
            int version = store.cluster().version();
            announced.forEach((id, supported) -> {
                if (supported <= version) {
                    LOG.info(
                            "cluster version stays at {} because member {} {}",
                            version,
                            Long.toHexString(id),
                            links.isConnected(id)
                                    ? "runs an older release or has --max-cluster-version set"
                                    : "is unreachable; start or remove it");
                }
            });
        }
    }

    private Map<Long, Integer> announced() {
        Map<Long, Integer> versions = new TreeMap<>();
        engine.group().members().forEach(id -> versions.put(id, links.versionOf(id)));
        known.members().forEach(member -> versions.put(member.id(), links.versionOf(member.id())));
        versions.put(self, known.supportedVersion());
        return versions;
    }
}
