package io.muster.member.peer;

import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.LocalKeyspace;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;

/// Members that only a test changes.
final class FixedCluster implements ClusterView {
    volatile int version = 1;
    volatile int supportedVersion = 2;
    final List<MemberInfo> members;
    final Set<Long> gone = new CopyOnWriteArraySet<>();
    final List<MemberChange> changes = new CopyOnWriteArrayList<>();
    volatile boolean toldGone;
    volatile boolean isLed = true;
    private final LocalKeyspace keyspace = new LocalKeyspace(InstantSource.system());

    FixedCluster(List<MemberInfo> members) {
        this.members = new CopyOnWriteArrayList<>(members);
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int supportedVersion() {
        return supportedVersion;
    }

    @Override
    public List<MemberInfo> members() {
        return members;
    }

    @Override
    public List<Long> founders() {
        return List.of(0xAL, 0xFFL);
    }

    @Override
    public boolean isGone(long id) {
        return gone.contains(id);
    }

    @Override
    public Optional<String> compareSides(String statement) {
        return Optional.of("not " + statement);
    }

    @Override
    public Keyspace keyspace() {
        return keyspace;
    }

    @Override
    public Access access() {
        return keyspace.access();
    }

    /// The first one leads, unless a test says otherwise.
    @Override
    public long leaderId() {
        return isLed ? members.getFirst().id() : 0;
    }

    @Override
    public MemberFigures figures() {
        return new MemberFigures("0.1.0", 7, 90_000_000, 1L << 40, "", null);
    }

    @Override
    public CompletableFuture<CommandOutcome> change(MemberChange change) {
        changes.add(change);
        return CompletableFuture.completedFuture(new MembershipOutcome(MemberVerdict.DONE, 1));
    }

    @Override
    public void thisMemberIsGone() {
        toldGone = true;
    }
}
