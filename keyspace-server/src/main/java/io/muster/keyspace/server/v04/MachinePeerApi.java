package io.muster.keyspace.server.v04;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.api.v2.Authenticator;
import io.muster.api.v2.HttpAudit;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.server.Exchange;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.keyspace.access.Access;
import io.muster.member.peer.ClusterView;
import io.muster.member.peer.PeerApi;
import io.muster.traffic.audit.Audit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The API that etcd 0.4 had on its peer port: `/v2/admin/` for administrators ([MachineAdminApi]) and
/// `/join` for machines ([MachineJoinApi]).
public final class MachinePeerApi implements PeerApi {
    private static final Body BODY = Body.json(1 << 16);

    private final ClusterView cluster;
    private final MachineChanges changes;
    private final MachineRequestCheck check;
    private final Authenticator authenticator;
    private final HttpAudit audit;

    /// @param v3Roots the administrators while v2 auth is disabled
    public MachinePeerApi(ClusterView cluster, MachineChanges changes, Supplier<Access> v3Roots, Audit audit) {
        this.audit = HttpAudit.withoutKeys(audit);
        this.cluster = cluster;
        this.changes = changes;
        this.check = new MachineRequestCheck(
                changes, () -> cluster.access().enabled() || v3Roots.get().enabled());
        this.authenticator = Authenticator.of(cluster::access, v3Roots);
    }

    @Override
    public void close() {
        authenticator.close();
    }

    // The APIs are created when somebody asks: few do, and the library for their JSON costs each member 3 MB.
    @Override
    public void addTo(Routes routes) {
        RouteHandler admin = exchange -> respond(
                new MachineAdminApi(cluster, changes)
                        .answer(exchange.request().getMethod(), exchange.rest(), exchange.body()),
                exchange);
        routes.add(new Route("GET", MachineAdminApi.PREFIX + "*", Audience.ANYONE, Body.IGNORED), admin);
        routes.add(new Route(Route.ANY_METHOD, MachineAdminApi.PREFIX + "*", Audience.ADMIN, BODY), admin);
        routes.add(
                new Route(Route.ANY_METHOD, MachineJoinApi.PATH, Audience.ADMIN, BODY),
                exchange -> respond(new MachineJoinApi(cluster).join(exchange.body()), exchange));
    }

    @Override
    public Set<Audience> audiences() {
        return Set.of(Audience.ANYONE, Audience.ADMIN);
    }

    /// Only a password identifies a caller here. The certificates of members are made for another purpose.
    @Override
    public void identify(Exchange exchange) {
        // The port asks this for each route that changes the cluster.
        audit.begin(exchange);
        if (refusal(exchange).isEmpty() && exchange.request().getHeaders().contains(HttpHeader.AUTHORIZATION)) {
            authenticator.identify(exchange);
        } else {
            exchange.accept(null);
        }
    }

    @Override
    public boolean isAdmin(Exchange exchange) {
        return refusal(exchange).isEmpty() && authenticator.isAdmin(exchange);
    }

    @Override
    public void deny(Exchange exchange) {
        write(refusal(exchange).orElseGet(MachineRequestCheck::unauthorized), exchange.response(), exchange.callback());
    }

    private Optional<MachineResponse> refusal(Exchange exchange) {
        return check.refusal(exchange.request(), exchange.path());
    }

    private static void respond(CompletableFuture<MachineResponse> answer, Exchange exchange) {
        var _ = answer.whenComplete((result, fault) -> {
            if (fault == null) {
                write(result, exchange.response(), exchange.callback());
            } else {
                exchange.callback().failed(fault);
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
