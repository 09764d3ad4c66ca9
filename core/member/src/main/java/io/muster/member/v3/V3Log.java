package io.muster.member.v3;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.access.Access;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.backend.DamagedStoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A member's v3 store behind the Raft log. Every method may be called from any thread, and none blocks. Futures
/// complete on threads that must not be held, and never exceptionally.
public interface V3Log {

    /// Hears of changes on the thread that applies them, in order. It must not block.
    interface Listener {
        /// Called after [V3Log#state] and new views include the entry, and before its proposer gets the results.
        void applied(List<Revision> revisions, MvccState state);

        /// [#applied] gets the most that any listener wants when the entry starts.
        default EventDetail wantedEvents() {
            return EventDetail.PREVIOUS;
        }

        /// The store was replaced by a later one from a snapshot, without a call of [#applied] for the difference.
        void replaced(MvccState state);
    }

    /// This member's timers of the leases.
    interface LeaseExtender {
        /// Calls `then` only if the lease exists, and this member will not let it expire within a TTL from now, even
        /// if the keepalive is never applied. It must not block.
        void extend(V3Command keepAlive, Consumer<LeaseKeepAliveResponse> then);
    }

    /// Completes once this member has applied the command. After [V3Error#TIMEOUT] it may still be applied, once.
    ///
    /// A keepalive may complete earlier, and be applied several times: see [#relayKeepAlives].
    CompletableFuture<Result<Message>> propose(V3Command command);

    /// Like [#propose], for a put, a delete or a transaction whose response may be large.
    default CompletableFuture<Result<V3Written>> write(V3Command command) {
        return propose(command).thenApply(result -> result.map(V3Written.Complete::new));
    }

    /// Sends overdue keepalives to all members. One completes once any member has applied it, or the extenders of all
    /// members have accepted it. Call often, on a thread that does not wait for the disk.
    default void relayKeepAlives(LeaseExtender extender) {}

    /// The leader's result of [#serveTtls] for a lease. It is empty if this member's own timer applies: the member
    /// leads, or the leader runs a release before 0.5.0.
    CompletableFuture<Result<OptionalLong>> leaderTtl(long lease);

    /// Responds to the followers' [#leaderTtl] while this member leads.
    ///
    /// @param ttls the remaining seconds by lease ID; must not block
    void serveTtls(LongFunction<CompletableFuture<Result<Long>>> ttls);

    /// Completes once [#state] and new views include every write that was acknowledged before this call.
    CompletableFuture<Result<MvccState>> linearize();

    /// Completes at once if this member has been up to date since its start and so has current permissions;
    /// otherwise as [#linearize].
    CompletableFuture<Result<MvccState>> caughtUp();

    /// Completes once [#state] includes the entries that this member knows to be committed. It needs no quorum.
    CompletableFuture<Result<MvccState>> applied();

    MvccState state();

    /// The v2 users of a snapshot that is being installed; otherwise null. The v3 store has its state first, so
    /// `MemberStores.access` may then be older than the keys.
    default @Nullable Access incomingAccess() {
        return null;
    }

    /// Whether the store has yet to apply an `AuthEnable` from a time when v2 auth was enabled.
    default boolean isBehindV2Auth() {
        return false;
    }

    /// Close it soon. Reading it may wait for the disk, and throws `IllegalStateException` once the store is replaced
    /// or the member has stopped.
    MvccView view();

    /// Answers a range as a [#view] would, but without waiting for the disk; null if that is not possible.
    default @Nullable Result<RangeResponse> cachedRange(RangeRequest request, Identity identity) {
        return null;
    }

    /// Records that a read has found the store damaged. The member keeps serving until it can be repaired.
    void damaged(DamagedStoreException damage);

    /// Stops the member, because it cannot work correctly without the damaged part of its store.
    void halt(DamagedStoreException damage);

    void subscribe(Listener listener);

    /// The present time by the clock that stamps the store's entries. Setting the log's clock does not change it.
    Instant now();

    /// Completes once this member has deleted all history that it knows to be compacted.
    CompletableFuture<Void> purged();

    /// Frees the disk space of deleted history, while requests continue. The result is the size afterwards.
    CompletableFuture<Result<Long>> defragment();

    long diskBytes();

    /// How long this member's WAL or store has been holding up the present entries; zero when neither does.
    Duration stall();

    /// Whether a long garbage collection of this member or of most others has just held up all writes.
    boolean wasPaused();
}
