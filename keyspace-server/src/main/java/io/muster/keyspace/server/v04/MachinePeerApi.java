package io.muster.keyspace.server.v04;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.keyspace.server.api.Authenticator;
import io.muster.keyspace.server.peer.ClusterView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Promise;

/// The API that etcd 0.4 had on its peer port: `/v2/admin/` for administrators ([MachineAdminApi]) and
/// `/join` for machines ([MachineJoinApi]).
public final class MachinePeerApi extends Handler.Abstract.NonBlocking {
    private static final int BODY_MAX = 1 << 16;

    private final ClusterView cluster;
    private final MachineRequestCheck check;
    private final Authenticator authenticator;

    /// @param changeable whether this member behaves like etcd 0.4, so that machines may change the cluster
    ///     here
    public MachinePeerApi(ClusterView cluster, boolean changeable) {
        this.cluster = cluster;
        this.check = new MachineRequestCheck(changeable);
        this.authenticator = Authenticator.of(cluster::access);
    }

    @Override
    protected void doStop() throws Exception {
        super.doStop();
        authenticator.close();
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String path = Request.getPathInContext(request);
        // Both are made when somebody asks: few do, and the library for their JSON costs each member 3 MB.
        if (path.startsWith(MachineAdminApi.PREFIX)) {
            String below = path.substring(MachineAdminApi.PREFIX.length());
            serve(
                    request,
                    body -> new MachineAdminApi(cluster).answer(request.getMethod(), below, body),
                    response,
                    callback);
        } else if (path.equals(MachineJoinApi.PATH)) {
            serve(request, body -> new MachineJoinApi(cluster).join(body), response, callback);
        } else {
            return false;
        }
        return true;
    }

    private void serve(
            Request request,
            Function<byte[], CompletableFuture<MachineResponse>> api,
            Response response,
            Callback callback) {
        String path = Request.getPathInContext(request);
        if (!MachineRequestCheck.isChange(request, path)) {
            readAndAnswer(request, api, response, callback);
            return;
        }
        Optional<MachineResponse> refusal = check.refusal(request, path);
        if (refusal.isPresent()) {
            write(refusal.get(), response, callback);
            return;
        }
        authenticator.askForRoot(request, response, callback, isRoot -> {
            if (isRoot) {
                readAndAnswer(request, api, response, callback);
            } else {
                write(MachineRequestCheck.unauthorized(), response, callback);
            }
        });
    }

    private static void readAndAnswer(
            Request request,
            Function<byte[], CompletableFuture<MachineResponse>> api,
            Response response,
            Callback callback) {
        Content.Source.asByteArrayAsync(request, BODY_MAX, new Promise.Invocable<>() {
            @Override
            public void succeeded(byte[] body) {
                var _ = api.apply(body).thenAccept(result -> write(result, response, callback));
            }

            @Override
            public void failed(Throwable fault) {
                callback.failed(fault);
            }

            @Override
            public InvocationType getInvocationType() {
                return InvocationType.NON_BLOCKING;
            }
        });
    }

    private static void write(MachineResponse answer, Response response, Callback callback) {
        response.setStatus(answer.status());
        JsonNode json = answer.json();
        if (json != null) {
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        }
        byte[] bytes = json == null ? new byte[0] : json.toString().getBytes(StandardCharsets.UTF_8);
        response.write(true, ByteBuffer.wrap(bytes), callback);
    }
}
