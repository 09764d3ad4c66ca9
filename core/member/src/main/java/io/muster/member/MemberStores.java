package io.muster.member;

import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.store.Counts;
import io.muster.keyspace.store.Survey;
import io.muster.member.v3.V3Log;
import io.muster.storage.SnapshotContent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A running member's v2 and v3 stores.
public interface MemberStores extends MemberStatus {
    /// The keyspace as this member serves it: writes and linearizable reads go through the group.
    Keyspace keyspace();

    /// The same for a client that v3 would refuse: it takes no more data once v2 holds half the memory at which v3
    /// writes stop.
    ///
    /// @param exempt asked only at that limit whether v3 admits the client after all; must not block
    Keyspace boundedKeyspace(Supplier<CompletableFuture<Boolean>> exempt);

    /// The v3 store. The first call loads its classes, so a member that only serves v2 must not make it.
    V3Log v3();

    /// Completes once this member has v3 data: during its start, or when it sees the first v3 command committed.
    CompletableFuture<Void> v3InUse();

    /// What this member has of a node and all below it, without asking others and without counting it as a read.
    Outcome look(Key key);

    /// What this member has of the keyspace, for people who look around.
    Survey survey();

    /// Whether this member is receiving the state from its beginning, and may lack the users and roles.
    boolean isPartial();

    /// Users, roles and whether access control is on, as far as this member knows.
    Access access();

    /// The v2 directories that this member closes to application certificates.
    default List<Key> reserved() {
        return cluster().clients().reserved().directories().stream()
                .map(Key::of)
                .toList();
    }

    /// Whether a linearizable request to [#keyspace] has succeeded since the start.
    default boolean hasCaughtUp() {
        return true;
    }

    /// The keyspace as this member has it a moment from now; completes on a thread that must not be
    /// held. It includes the v3 store, so call [SnapshotContent#release] afterwards.
    CompletableFuture<SnapshotContent> state();

    /// How often each operation was asked of this member's copy of the tree.
    Counts counts();

    /// A peer URL at which copies of the members' disks, or their originals, form another quorum.
    CompletableFuture<Optional<String>> findSecondQuorum();
}
