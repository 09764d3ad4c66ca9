package io.muster.keyspace.membership;

import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The replicated facts about a cluster as a whole. Immutable.
///
/// The cluster version decides which log entries, snapshot formats and frames members may use. It never decreases.
/// Version 1 cannot store this record, so it is [#INITIAL] until the first raise.
///
/// @param version the cluster version
/// @param supported the highest version that each member supports, by member ID, as of the last report
/// @param historyId distinguishes this history from others with the same cluster ID; 0 until it is set
/// @param restoredIndex the index at which the store continued after the last restore or forced start; 0 without one
/// @param repair the grant of the member that is being repaired
/// @param mode the etcd that the cluster behaves as
/// @param plan the target size and the latest join
/// @param tokenCredential lets the leader publish the members' addresses at the discovery token; empty for none
/// @param revocations those of the client certificates that come from a cluster secret
public record ClusterRecord(
        int version,
        PSortedMap<Long, Integer> supported,
        long historyId,
        long restoredIndex,
        RepairGrant repair,
        ClusterMode mode,
        MemberPlan plan,
        String tokenCredential,
        Revocations revocations,
        ClientRecord clients) {
    /// The `restoredIndex` of a restored store that has not applied an entry yet.
    public static final long RESTORE_PENDING = -1;

    /// The version of a cluster that has not committed one.
    public static final int FIRST_VERSION = 1;

    /// The highest version that this build supports: that of the newest `Feature`.
    public static final int LATEST_VERSION = 5;

    public static final ClusterRecord INITIAL = new ClusterRecord(FIRST_VERSION, byId(Map.of()), 0, 0);

    /// A record without the facts of cluster version 4 and later.
    public ClusterRecord(int version, PSortedMap<Long, Integer> supported, long historyId, long restoredIndex) {
        this(
                version,
                supported,
                historyId,
                restoredIndex,
                RepairGrant.NONE,
                ClusterMode.UNSET,
                MemberPlan.NONE,
                "",
                Revocations.NONE,
                ClientRecord.NONE);
    }

    /// Sorts by member ID, so that equal maps have equal encodings.
    public static PSortedMap<Long, Integer> byId(Map<Long, Integer> versions) {
        return TreePMap.from(Long::compareUnsigned, versions);
    }

    /// Records what all members support, and raises the version to the minimum.
    public ClusterRecord withSupported(Map<Long, Integer> versions) {
        int minimum = versions.values().stream().min(Integer::compare).orElse(version);
        return new ClusterRecord(
                Math.max(version, minimum),
                byId(versions),
                historyId,
                restoredIndex,
                repair,
                mode,
                plan,
                tokenCredential,
                revocations,
                clients);
    }

    public ClusterRecord withRepair(RepairGrant grant) {
        return new ClusterRecord(
                version, supported, historyId, restoredIndex, grant, mode, plan, tokenCredential, revocations, clients);
    }

    public ClusterRecord withMode(ClusterMode other) {
        return new ClusterRecord(
                version,
                supported,
                historyId,
                restoredIndex,
                repair,
                other,
                plan,
                tokenCredential,
                revocations,
                clients);
    }

    public ClusterRecord withPlan(MemberPlan other) {
        return new ClusterRecord(
                version,
                supported,
                historyId,
                restoredIndex,
                repair,
                mode,
                other,
                tokenCredential,
                revocations,
                clients);
    }

    public ClusterRecord withTokenCredential(String other) {
        return new ClusterRecord(
                version, supported, historyId, restoredIndex, repair, mode, plan, other, revocations, clients);
    }

    public ClusterRecord withRevocations(Revocations other) {
        return new ClusterRecord(
                version, supported, historyId, restoredIndex, repair, mode, plan, tokenCredential, other, clients);
    }

    public ClusterRecord withClients(ClientRecord other) {
        return new ClusterRecord(
                version, supported, historyId, restoredIndex, repair, mode, plan, tokenCredential, revocations, other);
    }

    public ClusterRecord withHistory(long id) {
        return new ClusterRecord(
                version, supported, id, restoredIndex, repair, mode, plan, tokenCredential, revocations, clients);
    }

    public ClusterRecord restoredAt(long index) {
        return new ClusterRecord(
                version, supported, historyId, index, repair, mode, plan, tokenCredential, revocations, clients);
    }

    /// Whether the next entry bumps the index.
    public boolean isRestorePending() {
        return restoredIndex == RESTORE_PENDING;
    }

    /// The record of another cluster that starts from this cluster's data, which may need this version.
    public ClusterRecord forNewCluster() {
        return new ClusterRecord(version, INITIAL.supported, 0, restoredIndex)
                .withMode(mode)
                .withTokenCredential(tokenCredential)
                .withRevocations(revocations)
                .withClients(clients);
    }
}
