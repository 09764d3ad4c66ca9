package io.muster.keyspace.server.v3.call;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.keyspace.server.loop.Scheduler;
import io.muster.keyspace.server.raft.MemberView;
import io.muster.keyspace.server.raft.V3Log;
import io.muster.keyspace.server.raft.engine.MemberRole;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What every service needs.
///
/// @param scheduler the only source of time and randomness, so that services can be simulated
/// @param readers runs tasks that may wait for the disk
public record V3Context(
        MemberView member,
        V3Log log,
        V3Settings settings,
        Scheduler scheduler,
        Executor readers,
        MeterRegistry meters) {
    /// The identity of the member's own commands.
    public static final Identity MEMBER = Identity.newBuilder().setRoot(true).build();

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

    /// Why an identity that was admitted earlier may not read a range at present; null if it may. No I/O.
    public @Nullable V3Error checkRead(Identity identity, KeyRange range) {
        return log.state().auth().checkRead(identity, range);
    }

    /// Proposes a command. The response's header has only the revision.
    public <A extends Message> CompletableFuture<Result<A>> propose(
            V3Command.Builder command, Identity identity, Class<A> response) {
        if (identity.getSerializedSize() > 0) {
            command.setIdentity(identity);
        }
        if (settings.quotaBytes() > 0) {
            command.setQuotaBytes(settings.quotaBytes()).setMemberId(member.id());
        }
        V3Command built = command.build();
        if (built.getSerializedSize() > settings.maxRequestBytes() && !built.hasLease()) {
            return CompletableFuture.completedFuture(V3Error.REQUEST_TOO_LARGE.result());
        }
        return log.propose(built).thenApply(result -> result.map(response::cast));
    }

    /// Reads the store on a thread that may wait for the disk.
    public <A> CompletableFuture<Result<A>> read(boolean linearizable, Function<MvccView, Result<A>> query) {
        return (linearizable ? log.linearize() : log.caughtUp())
                .thenApplyAsync(
                        ready -> ready.flatMap(_ -> {
                            try (MvccView view = log.view()) {
                                return query.apply(view);
                            }
                        }),
                        readers);
    }
}
