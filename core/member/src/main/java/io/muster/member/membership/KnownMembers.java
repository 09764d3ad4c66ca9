package io.muster.member.membership;

import io.muster.consensus.Group;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.store.Store;
import io.muster.member.peer.ClusterView;
import io.muster.member.peer.MemberFigures;
import io.muster.storage.MemberIdentity;
import io.muster.storage.PendingAddresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The members as this member knows them. The keyspace is more recent than the data directory, which holds
/// the members at the first start.
public final class KnownMembers implements ClusterView {
    private final MemberIdentity identity;
    private final List<MemberInfo> born;
    private final int supportedVersion;
    private final Store store;
    private final Supplier<Group> group;
    private final Keyspace keyspace;
    private final LongSupplier leaderId;
    private final Function<MemberChange, CompletableFuture<CommandOutcome>> change;
    private final Supplier<MemberFigures> figures;
    private final Supplier<PendingAddresses> addresses;
    private final List<MemberInfo> leftBehind;
    private final BooleanSupplier leavingOthers;
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final LongSupplier appliedIndex;
    private final LongUnaryOperator fingerprints;
    private final LongSupplier history;
    private volatile Function<String, Optional<String>> sides = _ -> Optional.empty();
    private volatile UnaryOperator<String> clients = _ -> "";

    // Several tasks ask for the members at every tick.
    private volatile @Nullable Listing listing;

    private record Listing(ClusterMembers stored, boolean leaving, List<MemberInfo> members) {}

    KnownMembers(
            MemberIdentity identity,
            int supportedVersion,
            Store store,
            Supplier<Group> group,
            Keyspace keyspace,
            LongSupplier leaderId,
            LongSupplier appliedIndex,
            LongUnaryOperator fingerprints,
            LongSupplier history,
            Function<MemberChange, CompletableFuture<CommandOutcome>> change,
            Supplier<MemberFigures> figures,
            Supplier<PendingAddresses> addresses,
            List<MemberInfo> leftBehind,
            BooleanSupplier leavingOthers) {
        this.leftBehind = leftBehind;
        this.leavingOthers = leavingOthers;
        this.addresses = addresses;
        this.figures = figures;
        this.keyspace = keyspace;
        this.leaderId = leaderId;
        this.appliedIndex = appliedIndex;
        this.fingerprints = fingerprints;
        this.history = history;
        this.change = change;
        this.identity = identity;
        this.born = identity.members().stream()
                .map(member -> new MemberInfo(member.id(), "", member.peerUrls(), List.of()))
                .toList();
        this.supportedVersion = supportedVersion;
        this.store = store;
        this.group = group;
    }

    @Override
    public List<MemberInfo> members() {
        ClusterMembers stored = store.members();
        boolean leaving = !leftBehind.isEmpty() && leavingOthers.getAsBoolean();
        Listing last = listing;
        if (last == null || last.leaving() != leaving || !last.stored().equals(stored)) {
            last = new Listing(stored, leaving, list(stored, leaving));
            listing = last;
        }
        return last.members();
    }

    private List<MemberInfo> list(ClusterMembers stored, boolean leaving) {
        Map<Long, MemberInfo> members = new TreeMap<>(Long::compareUnsigned);
        for (MemberInfo known : born()) {
            if (!stored.removed().contains(known.id())) {
                members.put(known.id(), known);
            }
        }
        members.putAll(stored.present());
        // If it is a copy, a call would tell them its address, where they would then hear that they were removed.
        if (leaving) {
            leftBehind.forEach(former -> members.remove(former.id()));
        }
        return List.copyOf(members.values());
    }

    @Override
    public List<String> peerUrls(long id) {
        return addresses.get().of(id).orElseGet(() -> ClusterView.super.peerUrls(id));
    }

    /// The members at this member's first start. They have no names, because a member without a name counts
    /// as not started.
    List<MemberInfo> born() {
        return born;
    }

    /// Whether a member is joining to replace this member.
    boolean isSuccessor(MemberInfo other) {
        MemberPlan plan = store.cluster().plan();
        return plan.newcomer() == other.id() && plan.replaces() == identity.memberId();
    }

    @Override
    public List<Long> founders() {
        return identity.founders();
    }

    @Override
    public boolean isGone(long id) {
        return store.members().removed().contains(id) && !group.get().members().contains(id);
    }

    @Override
    public void thisMemberIsGone() {
        // Until it has applied its recovery, a survivor may call former peers, which may have been recovered too.
        if (!leavingOthers.getAsBoolean()) {
            gone.complete(null);
        }
    }

    /// Sets what responds to [#reportClients].
    public void reportClientsWith(UnaryOperator<String> responder) {
        clients = responder;
    }

    @Override
    public String reportClients(String question) {
        return clients.apply(question);
    }

    /// Sets what responds to [#compareSides], which itself needs the members.
    public void compareSidesWith(Function<String, Optional<String>> responder) {
        sides = responder;
    }

    @Override
    public Optional<String> compareSides(String statement) {
        return sides.apply(statement);
    }

    @Override
    public int version() {
        return store.cluster().version();
    }

    @Override
    public long appliedIndex() {
        return appliedIndex.getAsLong();
    }

    @Override
    public long fingerprintOf(long index) {
        return fingerprints.applyAsLong(index);
    }

    @Override
    public long history() {
        return history.getAsLong();
    }

    @Override
    public int supportedVersion() {
        return supportedVersion;
    }

    @Override
    public Keyspace keyspace() {
        return keyspace;
    }

    @Override
    public Access access() {
        return store.access();
    }

    @Override
    public long leaderId() {
        return leaderId.getAsLong();
    }

    @Override
    public MemberFigures figures() {
        return figures.get();
    }

    @Override
    public CompletableFuture<CommandOutcome> change(MemberChange asked) {
        return change.apply(asked);
    }

    /// Completes when this member has been removed and the Raft group has dropped it.
    public CompletableFuture<Void> gone() {
        return gone;
    }
}
