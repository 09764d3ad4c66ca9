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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's task of committing the versions that the members announce on their links. The minimum becomes the
/// cluster version.
///
/// A member that is down counts with the version that it announced last: the one in the log, or else the one that
/// the others [have seen][SeenVersions]. If there is none, it blocks the raise, because it may run any release.
public final class VersionRaiser {
    private static final Logger LOG = LoggerFactory.getLogger(VersionRaiser.class);

    // A member that is only starting is not worth a message.
    private static final int REPORT_AFTER_TICKS = 100;

    private final long self;
    private final RaftEngine engine;
    private final Outbox links;
    private final KnownMembers known;
    private final SeenVersions seen;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private volatile boolean underWay;
    private Map<Long, Integer> lastAnnounced = Map.of();
    private long unchangedTicks;

    public VersionRaiser(
            long self,
            RaftEngine engine,
            Outbox links,
            KnownMembers known,
            SeenVersions seen,
            Store store,
            ReplicatedKeyspace keyspace) {
        this.self = self;
        this.engine = engine;
        this.links = links;
        this.known = known;
        this.seen = seen;
        this.store = store;
        this.keyspace = keyspace;
    }

    /// Call often, on the engine's thread.
    ///
    /// @param hasV3 whether the log has v3 entries
    public void tick(boolean hasV3) {
        Map<Long, Integer> announced = announced();
        seen.note(announced, store.cluster().version());
        if (underWay || engine.status().role() != MemberRole.LEADER) {
            return;
        }
        if (hasV3 && !Feature.V3_API.isIn(store.cluster().version())) {
            // They come from etcd. No member without v3 can follow this log, so none is waited for.
            announced.replaceAll((_, _) -> Feature.V3_API.version());
            propose(announced);
        } else if (news(announced).isPresent()) {
            underWay = true;
            // A new leader may not have applied the addition of a member yet.
            engine.readIndex(this::commit, () -> underWay = false);
        } else if (store.cluster().version() < known.supportedVersion()) {
            reportBlockers(withRemembered(announced));
        }
    }

    /// Raises the version for a v3 request without waiting for members that have never started or may be restarting,
    /// so that a quorum of a new cluster can serve it. For the engine's thread of any member that is up to date.
    public void raiseForV3() {
        raiseFor(Feature.V3_API);
    }

    /// Does the same for a publication at the discovery token. For any thread of any member, because the leader may
    /// have no token.
    public void raiseForToken() {
        raiseWhenCurrent(Feature.MEMBER_PLAN);
    }

    /// Does the same for any feature, on any thread.
    public void raiseWhenCurrent(Feature feature) {
        var _ = keyspace.barrier().thenAccept(failure -> {
            if (failure.isEmpty()) {
                engine.execute(() -> raiseFor(feature));
            }
        });
    }

    private void raiseFor(Feature feature) {
        Map<Long, Integer> announced = announced();
        if (underWay || feature.isIn(store.cluster().version()) || !hasCollected(announced)) {
            return;
        }
        Map<Long, Integer> versions = withRemembered(announced);
        for (MemberInfo member : known.members()) {
            long id = member.id();
            // A member publishes its client URLs at its first start.
            if (member.clientUrls().isEmpty() && isDown(id, announced) && !feature.isIn(versions.getOrDefault(id, 0))) {
                versions.remove(id);
            }
        }
        if (feature.isIn(Collections.min(versions.values()))) {
            // No higher, so that the missing members may run any release that has it. The leader corrects this entry.
            versions.put(self, feature.version());
            propose(versions);
        }
    }

    /// Whether every member is known to support version 1, which is never committed. The first release does not.
    public boolean allSupportFirstVersion() {
        return store.cluster().version() > ClusterRecord.FIRST_VERSION
                || Collections.min(announced().values()) >= ClusterRecord.FIRST_VERSION;
    }

    /// Whether all members announce more than the cluster version. For the engine's thread.
    public boolean isPending() {
        return Collections.min(announced().values()) > store.cluster().version();
    }

    private void commit(long readIndex) {
        underWay = false;
        if (engine.status().index() >= readIndex) {
            news(announced()).ifPresent(this::propose);
        }
    }

    private void propose(Map<Long, Integer> versions) {
        underWay = true;
        var _ = keyspace.propose(new Command.SetVersions(versions)).whenComplete((_, _) -> underWay = false);
    }

    // The versions to commit, if the log lacks something that it may hold.
    private Optional<Map<Long, Integer>> news(Map<Long, Integer> announced) {
        if (!hasCollected(announced)) {
            return Optional.empty();
        }
        ClusterRecord cluster = store.cluster();
        Map<Long, Integer> versions = withRemembered(announced);
        // A member of which nothing better is known keeps the cluster at its version.
        versions.replaceAll((_, version) -> Math.max(version, cluster.version()));
        int minimum = Collections.min(versions.values());
        List<Long> down =
                announced.keySet().stream().filter(id -> isDown(id, announced)).toList();
        boolean isNews;
        if (minimum > cluster.version()) {
            isNews = down.stream().noneMatch(seen::mayBeRestarting);
        } else if (down.isEmpty()) {
            isNews = !versions.equals(cluster.supported());
        } else {
            isNews = versions.entrySet().stream().anyMatch(member -> !member.getValue()
                    .equals(cluster.supported().getOrDefault(member.getKey(), minimum)));
        }
        return isNews && minimum > ClusterRecord.FIRST_VERSION ? Optional.of(versions) : Optional.empty();
    }

    // False while the others are asked about a member that is down and has no record in the log.
    private boolean hasCollected(Map<Long, Integer> announced) {
        ClusterRecord cluster = store.cluster();
        return cluster.version() >= known.supportedVersion()
                || announced.keySet().stream()
                        .noneMatch(id ->
                                isDown(id, announced) && !cluster.supported().containsKey(id))
                || seen.collectFrom(announced.keySet());
    }

    private Map<Long, Integer> withRemembered(Map<Long, Integer> announced) {
        Map<Long, Integer> versions = new TreeMap<>(announced);
        versions.replaceAll((id, version) -> isDown(id, announced) ? remembered(id) : version);
        return versions;
    }

    private int remembered(long member) {
        return store.cluster().supported().getOrDefault(member, seen.of(member));
    }

    // A build before the first release is connected without a version.
    private boolean isDown(long member, Map<Long, Integer> announced) {
        return announced.getOrDefault(member, 0) == 0 && !links.isConnected(member);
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
                                    : "is unreachable; etcdctl doctor shows whether to start or remove it");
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
