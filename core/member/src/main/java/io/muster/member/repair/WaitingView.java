package io.muster.member.repair;

import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.health.DiskReport;
import io.muster.member.peer.ClusterView;
import io.muster.member.peer.MemberFigures;
import io.muster.storage.MemberIdentity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The cluster as a member knows it that waits for its repair: by its identity alone. Its peer port has no
/// [io.muster.member.peer.PeerApi], which is the only user of the data.
///
/// @param removed called when the other members have removed this one
record WaitingView(MemberIdentity identity, int supportedVersion, String finding, Runnable removed)
        implements ClusterView {
    @Override
    public List<MemberInfo> members() {
        return identity.members();
    }

    @Override
    public List<Long> founders() {
        return identity.founders();
    }

    @Override
    public boolean isGone(long id) {
        return false;
    }

    @Override
    public void thisMemberIsGone() {
        removed.run();
    }

    @Override
    public int version() {
        return identity.clusterVersion();
    }

    @Override
    public long leaderId() {
        return 0;
    }

    @Override
    public MemberFigures figures() {
        return new DiskReport(Duration.ZERO, 0, null, finding, false, false).figures(0, null, null, 0);
    }

    @Override
    public Keyspace keyspace() {
        throw withoutData();
    }

    @Override
    public Access access() {
        throw withoutData();
    }

    @Override
    public CompletableFuture<CommandOutcome> change(MemberChange change) {
        throw withoutData();
    }

    private static IllegalStateException withoutData() {
        return new IllegalStateException("a member that waits for its repair has no data");
    }
}
