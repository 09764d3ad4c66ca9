package io.muster.api.v2;

import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.muster.api.keys.LargeResponse;
import io.muster.common.admission.Audience;
import io.muster.common.bytes.ByteSink;
import io.muster.common.cluster.Feature;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.keyspace.Failure;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.member.MemberStores;
import io.muster.member.bolt.BoltExport;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.storage.SnapshotContent;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;

/// `GET /v2/snapshot`, an API of Muster alone. It returns the whole keyspace with users, roles and indices as
/// one [SnapshotFile], or with v3 data as a [BoltExport]. The file contains every write acknowledged before the
/// request. With access control, only root may read it. With `?v3=false`, it omits the v3 store.
final class SnapshotApi {
    static final String PATH = "/v2/snapshot";

    private final MemberStores member;
    private final String origin;

    SnapshotApi(MemberStores member, String origin) {
        this.member = member;
        this.origin = origin;
    }

    void addTo(Routes routes) {
        routes.serve(PATH, "GET", Audience.ADMIN, this::snapshot);
    }

    private void snapshot(Context context) {
        // encoding takes time and the client may read slowly, so neither the engine's thread nor one of the
        // pool waits
        context.future(() -> member.keyspace()
                .barrier()
                .thenCompose(failure -> new V3Roots(member)
                        .linearize()
                        .thenApply(current -> current ? failure : Optional.of(V3Roots.NO_QUORUM)))
                .thenCompose(this::state)
                .thenAcceptAsync(
                        state -> {
                            try {
                                send("false".equals(context.queryParam("v3")) ? state.withoutV3() : state, context);
                            } finally {
                                state.release();
                            }
                        },
                        Thread::startVirtualThread)
                .exceptionally(fault -> {
                    refuse(fault, context);
                    return null;
                }));
    }

    private CompletableFuture<SnapshotContent> state(Optional<Failure> failure) {
        return failure.isPresent() ? CompletableFuture.failedFuture(new NotAgreed(failure.get())) : member.state();
    }

    private void send(SnapshotContent state, Context context) {
        // A starting member may have learned the permissions since admission.
        Exchange exchange = Exchange.of(context);
        if (exchange.isDenied()) {
            Routes.message(context, 401, "Insufficient credentials");
            return;
        }
        context.contentType("application/octet-stream");
        // Until the cluster version is raised, earlier releases must be able to restore the file.
        boolean raised = Feature.SNAPSHOT_ORIGIN.isIn(member.cluster().version());
        ByteSink output = LargeResponse.sink(context.outputStream());
        ByteSink client = (bytes, offset, count) -> {
            if (exchange.isDenied()) {
                throw new HttpResponseException(401, Forbidden.CREDENTIALS.message());
            }
            output.take(bytes, offset, count);
        };
        if (state.v3Bytes() > 0) {
            BoltExport.of(state, origin).write(client);
        } else {
            SnapshotFile.write(raised ? origin : "", state::copyTo, client);
        }
    }

    // Once bytes have been sent, only a broken connection tells the client that the file is incomplete.
    private void refuse(Throwable fault, Context context) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        if (context.res().isCommitted()) {
            ServletContextRequest.getServletContextRequest(context.req())
                    .getConnectionMetaData()
                    .getConnection()
                    .getEndPoint()
                    .close();
        }
        Optional<DamagedStoreException> damage = DamagedStoreException.behind(cause);
        if (member.v3InUse().isDone()) {
            damage.ifPresent(member.v3()::damaged);
        }
        if ((damage.isEmpty() && !(cause instanceof NotAgreed)) || context.res().isCommitted()) {
            throw cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
        }
        Routes.message(
                context, 503, String.valueOf(damage.isPresent() ? damage.get().getMessage() : cause.getMessage()));
    }

    private static final class NotAgreed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotAgreed(Failure failure) {
            super("no snapshot: " + failure.cause());
        }
    }
}
