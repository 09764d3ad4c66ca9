package io.muster.member;

import io.muster.consensus.AppendStats;
import io.muster.consensus.RaftProgress;
import io.muster.consensus.RaftStatus;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Counts;
import io.muster.keyspace.store.Survey;
import io.muster.member.health.DiskReport;
import io.muster.member.health.Divergence;
import io.muster.member.peer.MemberFigures;
import io.muster.member.v3.V3Log;
import io.muster.storage.SnapshotContent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A running member as the APIs ask about it. Every method may be called from any thread and none blocks.
public interface MemberView {
    /// The [#engineStall] from which a member needs a restart.
    Duration STALL_MAX = Duration.ofSeconds(30);

    /// The member's own id, as in [#members()].
    long id();

    String name();

    long clusterId();

    /// The cluster version and the history ID, as far as this member has applied the log.
    ClusterRecord cluster();

    /// The ID of the history that this member's log belongs to; 0 while it has none.
    long history();

    /// Whether a member with this ID has been removed. Its ID is never used again.
    boolean wasRemoved(long id);

    /// The IDs of the voters, as far as this member knows.
    Set<Long> voters();

    /// The keyspace as this member serves it: writes and linearizable reads go through the group.
    Keyspace keyspace();

    /// The v3 store. The first call loads its classes, so a member that only serves v2 must not make it.
    V3Log v3();

    /// Completes once this member has v3 data: during its start, or when it sees the first v3 command committed.
    CompletableFuture<Void> v3InUse();

    /// What this member has of a node and all below it, without asking others and without counting it as a read.
    Outcome look(Key key);

    /// What this member has of the keyspace, for people who look around.
    Survey survey();

    /// What a member tells of itself; empty when it does not answer within a few seconds.
    CompletableFuture<Optional<MemberFigures>> figures(MemberInfo member);

    /// How this member sees its group.
    RaftStatus status();

    /// How far the log has come, as this member knows it.
    RaftProgress progress();

    /// The members of the cluster, by id. One that has not published itself yet has an empty name and no client
    /// URLs.
    List<MemberInfo> members();

    /// Whether this member was added as a learner and has not been promoted.
    boolean isLearner();

    /// Asks a connected voter to take over from this leader. Completes with false when that fails.
    CompletableFuture<Boolean> handOver(long voter);

    /// Whether this member is connected to another one.
    boolean isConnected(long other);

    /// Changes the members. Completes once the keyspace has taken the change, and a promotion or the removal of
    /// another member once the Raft group has followed.
    CompletableFuture<CommandOutcome> change(MemberChange change);

    /// Changes users, roles or whether access control is on.
    CompletableFuture<CommandOutcome> change(AccessChange change);

    /// Whether this member is receiving the state from its beginning, and may lack the users and roles.
    boolean isPartial();

    /// Runs a request, which must not block, once this member has been up to date since its start.
    CompletableFuture<CommandOutcome> onceCaughtUp(Supplier<CompletableFuture<CommandOutcome>> request);

    /// Users, roles and whether access control is on, as far as this member knows.
    Access access();

    /// The keyspace as this member has it a moment from now; completes on a thread that must not be
    /// held. It includes the v3 store, so call [SnapshotContent#release] afterwards.
    CompletableFuture<SnapshotContent> state();

    /// How often each operation was asked of this member's copy of the tree.
    Counts counts();

    /// How the disk serves this member, and why writes are refused, if they are.
    DiskReport disk();

    /// The members whose data differs from this member's.
    Divergence divergence();

    /// How long the Raft engine's thread has made no progress. Waiting for the disk, for a snapshot or for a quorum
    /// does not count.
    Duration engineStall();

    /// How appends between this member and the others went so far.
    AppendStats appends();
}
