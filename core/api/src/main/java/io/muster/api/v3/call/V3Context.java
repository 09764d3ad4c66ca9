package io.muster.api.v3.call;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.admission.MemoryPool;
import io.muster.consensus.MemberRole;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.member.MemberView;
import io.muster.member.v3.V3Log;
import io.muster.member.v3.V3Settings;
import io.muster.member.v3.V3Written;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.DamagedStoreException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What every service needs.
///
/// @param scheduler the only source of time and randomness, so that services can be simulated
/// @param readers runs tasks that may wait for the disk
public record V3Context(
        MemberView member,
        V3Log log,
        V3Settings settings,
        Scheduler scheduler,
        Readers readers,
        MemoryPool memory,
        MeterRegistry meters)
        implements PartReader {
    private static final Logger LOG = LoggerFactory.getLogger(V3Context.class);

    /// The identity of the member's own commands.
    public static final Identity MEMBER = Identity.newBuilder().setRoot(true).build();

    /// The error of a read that has met a damaged file. Clients retry it on another member.
    public static final V3Error DAMAGED = new V3Error(
            V3Error.Code.UNAVAILABLE,
            "etcdserver: this member's data is damaged; use another member, and run etcdctl doctor");

    /// The error of a read whose store was closed under it.
    public static final V3Error STORE_CLOSED =
            new V3Error(V3Error.Code.UNAVAILABLE, "the member is stopping or installing a snapshot; try again");

    /// With a memory pool of its own.
    public V3Context(
            MemberView member,
            V3Log log,
            V3Settings settings,
            Scheduler scheduler,
            Readers readers,
            MeterRegistry meters) {
        this(member, log, settings, scheduler, readers, MemoryPool.ofProcess(), meters);
    }

    /// Logs a fault of this program, and returns the error for the client.
    public static V3Error report(String what, Throwable fault) {
        LOG.error("{} failed", what, fault);
        return new V3Error(V3Error.Code.INTERNAL, "internal error; see the log of the member");
    }

    /// Adds a job to the member's list of conditions.
    public JobStatus job(BackgroundJob job) {
        return member.conditions().add(job);
    }

    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(member.clusterId())
                .setMemberId(member.id())
                .setRevision(revision)
                .setRaftTerm(member.status().term())
                .build();
    }

    /// The header with the newest applied revision.
    public ResponseHeader header() {
        return header(log.state().revision());
    }

    public boolean isLeader() {
        return member.status().role() == MemberRole.LEADER;
    }

    /// Why an identity that was admitted earlier does not meet a requirement at present; null if it does. No I/O.
    public @Nullable V3Error check(Identity identity, Requires requires) {
        AuthState auth = log.state().auth();
        V3Error denied = checkV2(identity, auth);
        return switch (requires) {
            case NOTHING -> null;
            case USER -> denied != null ? denied : auth.checkUser(identity);
            case ROOT -> denied != null ? denied : auth.checkRoot(identity);
        };
    }

    /// Why an identity that was admitted earlier may not read a range at present; null if it may. No I/O.
    public @Nullable V3Error checkRead(Identity identity, KeyRange range) {
        AuthState auth = log.state().auth();
        V3Error denied = checkV2(identity, auth);
        return denied != null ? denied : auth.checkRead(identity, range);
    }

    /// Proposes a command. The response's header has only the revision.
    public <A extends Message> CompletableFuture<Result<A>> propose(
            V3Command.Builder command, Identity identity, Class<A> response) {
        return admit(command, identity).then(log::propose).thenApply(result -> result.map(response::cast));
    }

    /// Like [#propose], for a put, a delete or a transaction with a response of any size.
    public <A extends Message> CompletableFuture<Result<V3Reply<A>>> write(
            V3Command.Builder command, Identity identity, Class<A> response) {
        return admit(command, identity).then(built -> log.write(built)
                .thenCompose(result -> result.then(written -> switch (written) {
                    case V3Written.Complete complete ->
                        CompletableFuture.completedFuture(Result.of(V3Reply.of(response.cast(complete.response()))));
                    case V3Written.Incomplete incomplete ->
                        complete(built, response.cast(incomplete.response()), incomplete.takeView());
                })));
    }

    private <A extends Message> CompletableFuture<Result<V3Reply<A>>> complete(
            V3Command command, A response, @Nullable MvccView view) {
        if (view == null) {
            return CompletableFuture.completedFuture(V3Error.TIMEOUT.result());
        }
        SharedView shared = new SharedView(view.metered(readers::worked), readers);
        return readers.query(
                        () -> guarded(() -> Result.of(shared.reply(shared.view().complete(command, response)))))
                .whenComplete((_, _) -> shared.close())
                .thenApply(result -> result instanceof Result.Failed<V3Reply<A>> failed
                        ? executed(failed.error()).result()
                        : result);
    }

    // The advice of a read's error, to try again, would repeat the write.
    private static V3Error executed(V3Error cause) {
        return new V3Error(
                V3Error.Code.INTERNAL,
                "the request was executed, so do not repeat it; its response cannot be read: " + cause.text());
    }

    private Result<V3Command> admit(V3Command.Builder command, Identity identity) {
        // The store does not know v2's users, and a stream or a lock may have been admitted long ago.
        V3Error denied = checkV2(identity, log.state().auth());
        if (denied != null) {
            return denied.result();
        }
        if (identity.getSerializedSize() > 0) {
            command.setIdentity(identity.getRoot() ? MEMBER : identity);
        }
        if (settings.quotaBytes() > 0) {
            command.setQuotaBytes(settings.quotaBytes()).setMemberId(member.id());
        }
        V3Command built = command.build();
        if (built.getSerializedSize() > settings.maxRequestBytes() && !built.hasLease()) {
            return V3Error.REQUEST_TOO_LARGE.result();
        }
        return Result.of(built);
    }

    /// The store's present state, for queries of [#readers]. See [V3Log#view].
    public MvccView view() {
        return log.view().metered(readers::worked);
    }

    /// Reads the store on a thread that may wait for the disk. A long query may be abandoned and run again.
    ///
    /// @param identity is checked again, because the member may have learned of a change while the read waited
    public <A> CompletableFuture<Result<A>> read(
            Identity identity, boolean linearizable, Function<MvccView, Result<A>> query) {
        return readShared(identity, linearizable, () -> null, shared -> query.apply(shared.view()));
    }

    /// Like [#read], for a result that may keep reading from the view.
    public <A> CompletableFuture<Result<A>> readShared(
            Identity identity, boolean linearizable, Function<SharedView, Result<A>> query) {
        return readShared(identity, linearizable, () -> null, query);
    }

    /// Like [#readShared(Identity, boolean, Function)], but needs no other thread if the result is cached.
    ///
    /// @param cached must not wait; returns null if the result is not cached
    public <A> CompletableFuture<Result<A>> readShared(
            Identity identity,
            boolean linearizable,
            Supplier<@Nullable Result<A>> cached,
            Function<SharedView, Result<A>> query) {
        return (linearizable ? log.linearize() : log.caughtUp())
                .thenCompose(ready -> ready.then(_ -> {
                    Result<A> known = cached.get();
                    if (known == null) {
                        return readers.query(() -> guarded(() -> readView(identity, query)));
                    }
                    V3Error denied = check(identity, Requires.USER);
                    return CompletableFuture.completedFuture(denied == null ? known : denied.<A>result());
                }));
    }

    @Override
    public <T> CompletableFuture<Result<T>> readPart(Supplier<Result<T>> read) {
        return readers.query(() -> guarded(read)).exceptionally(fault -> report("reading a part of a response", fault)
                .result());
    }

    private <A> Result<A> readView(Identity identity, Function<SharedView, Result<A>> query) {
        try (SharedView shared = new SharedView(view(), readers)) {
            V3Error denied = check(identity, Requires.USER);
            return denied == null ? query.apply(shared) : denied.result();
        }
    }

    private <A> Result<A> guarded(Supplier<Result<A>> read) {
        try {
            return read.get();
        } catch (DamagedStoreException e) {
            log.damaged(e);
            return DAMAGED.result();
        } catch (BackendClosedException e) {
            return STORE_CLOSED.result();
        }
    }

    // While only v2 auth is enabled, v2's root users are the only users of the v3 API.
    private @Nullable V3Error checkV2(Identity identity, AuthState auth) {
        boolean fromV2 = !identity.getV2PasswordHash().isEmpty();
        if (auth.enabled()) {
            return fromV2 ? V3Error.INVALID_TOKEN : null;
        }
        Access incoming = log.incomingAccess();
        Access v2 = incoming != null && incoming.enabled() ? incoming : member.access();
        if (identity.equals(MEMBER)) {
            return null;
        }
        if (!v2.enabled()) {
            // The v2 store runs ahead, so v3 auth may have replaced v2 auth in an entry that `auth` lacks.
            return log.isBehindV2Auth() || log.state().auth().enabled() ? V3Error.USER_EMPTY : null;
        }
        if (!fromV2) {
            return V3Error.USER_EMPTY;
        }
        return v2.user(identity.getUser())
                        .filter(user ->
                                v2.isRoot(user.name()) && user.passwordHash().equals(identity.getV2PasswordHash()))
                        .isPresent()
                ? null
                : V3Error.INVALID_TOKEN;
    }
}
