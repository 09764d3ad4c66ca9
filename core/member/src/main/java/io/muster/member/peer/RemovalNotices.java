package io.muster.member.peer;

import io.muster.keyspace.membership.MemberInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The notices of other members that this one was removed from the cluster. It gets them when it connects.
///
/// A member that has had no leader since its start believes a single notice. Otherwise members left behind by
/// `--force-new-cluster` would continue as the old cluster next to the new one. A member that has had a
/// leader needs notices from a majority of the others, because one address may belong to a different cluster
/// by now. Until then it keeps asking.
final class RemovalNotices {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalNotices.class);

    // After a removal, the other members learn of it one after the other.
    private static final int WORDS_BEFORE_A_LINE = 10;

    private final ClusterView cluster;
    private final long selfId;
    private final Set<Long> witnesses = new HashSet<>();
    private boolean wasLed;
    private int words;

    RemovalNotices(ClusterView cluster, long selfId) {
        this.cluster = cluster;
        this.selfId = selfId;
    }

    /// Handles a member's response to a hello.
    ///
    /// @param verdict one of the constants of [Hello]
    synchronized void received(long from, int verdict) {
        wasLed |= cluster.leaderId() != 0;
        if (verdict != Hello.GONE) {
            witnesses.remove(from);
            return;
        }
        witnesses.add(from);
        words++;
        List<Long> others = cluster.members().stream()
                .map(MemberInfo::id)
                .filter(id -> id != selfId)
                .toList();
        // A member that has applied its own removal only needs to know that the other members have too.
        boolean known = others.size() == cluster.members().size();
        long agreeing = others.stream().filter(witnesses::contains).count();
        int needed = wasLed ? others.size() / 2 + 1 : 1;
        if (known || agreeing >= needed) {
            cluster.thisMemberIsGone();
        } else if (words == WORDS_BEFORE_A_LINE) {
            LOG.warn(
                    "{} of {} other members say that this one was removed from the cluster; retrying until {} do. If it"
                            + " was removed, stop it and remove its data-dir",
                    agreeing,
                    others.size(),
                    needed);
        }
    }
}
