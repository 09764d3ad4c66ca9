package io.muster.member.membership;

import static java.util.function.Predicate.not;

import io.muster.consensus.Group;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.MemberLinks;
import io.muster.storage.Storage;
import java.util.List;

/// Keeps the links and the data directory's list of members in step with the cluster.
final class MemberTracker {
    private final Store store;
    private final RaftEngine engine;
    private final MemberLinks links;
    private final KnownMembers known;
    private final Storage storage;
    private ClusterMembers followed = ClusterMembers.NONE;
    private long followedSince;
    private boolean isSaved = true;
    private List<MemberInfo> remembered = List.of();

    MemberTracker(Store store, RaftEngine engine, MemberLinks links, KnownMembers known, Storage storage) {
        this.store = store;
        this.engine = engine;
        this.links = links;
        this.known = known;
        this.storage = storage;
    }

    /// Call often, on the engine's thread.
    void tick() {
        ClusterMembers members = store.members();
        Group group = engine.group();
        if (!members.equals(followed) || group.sinceIndex() != followedSince) {
            followed = members;
            followedSince = group.sinceIndex();
            links.follow(group.members());
            isSaved = false;
        }
        // A member that receives the log again passes through former member lists.
        if (!isSaved && engine.counts()) {
            isSaved = true;
            rememberMembers();
        }
    }

    private void rememberMembers() {
        // A member that shares this one's place and is in this list is taken for its predecessor.
        List<MemberInfo> members =
                known.members().stream().filter(not(known::isSuccessor)).toList();
        if (members.stream()
                        .anyMatch(member -> member.id() == storage.identity().memberId())
                && !members.equals(remembered)) {
            remembered = members;
            engine.watchdog().excuse(() -> storage.remember(members));
        }
    }
}
