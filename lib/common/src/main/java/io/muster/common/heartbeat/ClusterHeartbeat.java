package io.muster.common.heartbeat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// A cluster's statement that it runs, or a new machine's claim to succeed it.
///
/// @param history the ID of the history that holds the register
/// @param nonce new in each renewal and claim; the heartbeat is stale while it stays the same
/// @param restoreAfter the writer's `--backup-restore-after`
/// @param restorable whether new machines may succeed the cluster; false while a member might not stay out
/// @param time the writer's clock when the cluster last had a quorum
/// @param index a Raft index such that a state with that index has every write up to `time`
/// @param targetSize the number of members that the cluster should have
/// @param peerUrls where its members may run
/// @param superseded the histories that must never serve again, the oldest first
/// @param waiting the peer URLs of machines without data, which find each other here; the latest last
public record ClusterHeartbeat(
        long clusterId,
        long history,
        long nonce,
        Duration restoreAfter,
        boolean restorable,
        Instant time,
        long index,
        int targetSize,
        List<String> peerUrls,
        List<Long> superseded,
        List<String> waiting) {
    /// Only the latest superseded histories are kept. The backup target has all of them.
    public static final int SUPERSEDED_MAX = 200;

    private static final int PEER_URLS_MAX = 40;
    private static final int WAITING_MAX = 16;

    public ClusterHeartbeat {
        restoreAfter = restoreAfter.truncatedTo(ChronoUnit.MILLIS);
        time = time.truncatedTo(ChronoUnit.MILLIS);
        peerUrls = peerUrls.stream().distinct().limit(PEER_URLS_MAX).toList();
        superseded = latest(superseded, SUPERSEDED_MAX);
        waiting = latest(waiting, WAITING_MAX);
    }

    private static <T> List<T> latest(List<T> values, int limit) {
        List<T> all = values.stream().distinct().toList();
        return List.copyOf(all.subList(Math.max(0, all.size() - limit), all.size()));
    }

    public boolean supersedes(long otherHistory) {
        return superseded.contains(otherHistory);
    }

    /// The same statement again, from a member that has not confirmed a quorum.
    public ClusterHeartbeat renewed(long newNonce) {
        return new ClusterHeartbeat(
                clusterId,
                history,
                newNonce,
                restoreAfter,
                restorable,
                time,
                index,
                targetSize,
                peerUrls,
                superseded,
                List.of());
    }

    /// The same heartbeat, as stale as before, with another list of waiting machines.
    public ClusterHeartbeat withWaiting(List<String> urls) {
        return new ClusterHeartbeat(
                clusterId,
                history,
                nonce,
                restoreAfter,
                restorable,
                time,
                index,
                targetSize,
                peerUrls,
                superseded,
                urls);
    }

    /// The claim of a successor. It keeps the time, the index and the old addresses, so that the next
    /// claimant makes the same checks if this one never serves.
    ///
    /// @param alsoSuperseded further histories that the successor replaces, such as the ancestors of this one
    public ClusterHeartbeat succeededBy(
            long successor, long newNonce, List<String> successorUrls, Collection<Long> alsoSuperseded) {
        return new ClusterHeartbeat(
                clusterId,
                successor,
                newNonce,
                restoreAfter,
                restorable,
                time,
                index,
                targetSize,
                Stream.concat(successorUrls.stream(), peerUrls.stream()).toList(),
                Stream.of(
                                alsoSuperseded.stream()
                                        .filter(id -> !supersedes(id) && id != history)
                                        .toList(),
                                superseded,
                                List.of(history))
                        .flatMap(List::stream)
                        .toList(),
                waiting);
    }
}
