package io.muster.member.peer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.server.EntryHandler;
import io.muster.http.server.Exchange;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.PortUsage;
import io.muster.http.server.RequestPath;
import io.muster.http.server.Routes;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.RunningCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// The HTTP paths of the peer port: `/members` for a member that wants to join, `/version`, `/muster/figures` for
/// the page of another member, those of [SideCalls] and [AddressCalls], and those of [PeerPort#api].
final class PeerHttp extends EntryHandler {
    /// The path of a member's [MemberFigures].
    static final String FIGURES = "/muster/figures";

    private static final JsonFactory JSON = new JsonFactory();

    private final long clusterId;
    private final long selfId;
    private final ClusterView cluster;

    private final @Nullable PeerApi api;

    private PeerHttp(PeerSettings settings, Routes routes, PortUsage usage, @Nullable PeerApi api) {
        super(routes, usage);
        this.clusterId = settings.clusterId();
        this.selfId = settings.selfId();
        this.cluster = settings.cluster();
        this.api = api;
    }

    static PeerHttp of(PeerSettings settings, PortUsage usage, PeerSearch search) {
        Function<ClusterView, PeerApi> more = settings.port().api();
        PeerApi api = more == null ? null : more.apply(settings.cluster());
        Routes routes = new Routes("peer", api == null ? Gatekeeper.withoutUsers(Audience.ANYONE) : api);
        PeerHttp http = new PeerHttp(settings, routes, usage, api);
        routes.add(open("/members"), exchange -> {
            exchange.response().getHeaders().put(RunningCluster.FOUNDERS_HEADER, http.founders());
            exchange.response().getHeaders().put(RunningCluster.VERSION_HEADER, http.cluster.version());
            exchange.response()
                    .getHeaders()
                    .put(RunningCluster.LEADER_HEADER, Long.toHexString(http.cluster.leaderId()));
            exchange.response()
                    .getHeaders()
                    .put(
                            RunningCluster.MODE_HEADER,
                            settings.port().mode().get().inherited().toText());
            exchange.response()
                    .getHeaders()
                    .put(RunningCluster.HISTORY_HEADER, Long.toHexString(http.cluster.history()));
            http.send(exchange, PeerHttp::writeMembers);
        });
        routes.add(
                open("/version"),
                exchange -> http.send(
                        exchange,
                        (out, _) -> writeVersion(out, settings.port().mode().get())));
        routes.add(
                open(FIGURES),
                exchange ->
                        http.send(exchange, (out, _) -> out.writeRawValue(PeerFigures.write(http.cluster.figures()))));
        routes.add(
                new Route("PUT", SideCalls.PATH, Audience.ANYONE, Body.flat(SideCalls.MAX_BYTES)),
                exchange -> Thread.startVirtualThread(() -> http.compareSides(exchange)));
        routes.add(
                new Route("PUT", AddressCalls.PATH, Audience.ANYONE, Body.json(AddressCalls.MAX_BYTES)),
                exchange -> Thread.startVirtualThread(() -> exchangeAddresses(exchange, search)));
        if (api != null) {
            api.addTo(routes);
        }
        return http;
    }

    private static Route open(String path) {
        return new Route(Route.ANY_METHOD, path, Audience.ANYONE, Body.IGNORED);
    }

    @Override
    protected RequestPath prepare(RequestPath path, Request request, Response response, Callback callback) {
        response.getHeaders().put("X-Etcd-Cluster-ID", Long.toHexString(clusterId));
        response.getHeaders().put(RunningCluster.MEMBER_HEADER, Long.toHexString(selfId));
        return path;
    }

    @Override
    protected void doStop() throws Exception {
        super.doStop();
        if (api != null) {
            api.close();
        }
    }

    private void compareSides(Exchange exchange) {
        int status;
        String text;
        try {
            Optional<String> own = cluster.compareSides(new String(exchange.body(), StandardCharsets.UTF_8));
            status = own.isPresent() ? 200 : 503;
            text = own.orElse("this member has no data yet\n");
        } catch (IllegalArgumentException e) {
            status = 400;
            text = "malformed statement: " + e.getMessage() + "\n";
        }
        exchange.response().setStatus(status);
        exchange.response().getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");
        exchange.response().write(true, StandardCharsets.UTF_8.encode(text), exchange.callback());
    }

    private static void exchangeAddresses(Exchange exchange, PeerSearch search) {
        Response response = exchange.response();
        ByteBuffer body;
        try {
            body = ByteBuffer.wrap(AddressCalls.encode(search.respond(AddressCalls.decode(exchange.body()))));
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        } catch (IOException e) {
            body = StandardCharsets.UTF_8.encode("malformed report of addresses\n");
            response.setStatus(400);
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");
        }
        response.write(true, body, exchange.callback());
    }

    private String founders() {
        return cluster.founders().stream().map(Long::toHexString).collect(Collectors.joining(","));
    }

    private void send(Exchange exchange, Json body) {
        Response response = exchange.response();
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            body.write(out, cluster.members());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        response.write(true, ByteBuffer.wrap(bytes.toByteArray()), exchange.callback());
    }

    private interface Json {
        void write(JsonGenerator out, List<MemberInfo> members) throws IOException;
    }

    // Ids are numbers here, unlike in the client API.
    private static void writeMembers(JsonGenerator out, List<MemberInfo> members) throws IOException {
        out.writeStartArray();
        for (MemberInfo member : members) {
            out.writeStartObject();
            out.writeFieldName("id");
            out.writeNumber(Long.toUnsignedString(member.id()));
            writeList(out, "peerURLs", member.peerUrls());
            if (member.learner()) {
                out.writeBooleanField("isLearner", true);
            }
            if (!member.name().isEmpty()) {
                out.writeStringField("name", member.name());
            }
            if (!member.clientUrls().isEmpty()) {
                writeList(out, "clientURLs", member.clientUrls());
            }
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeRaw('\n');
    }

    private static void writeList(JsonGenerator out, String name, List<String> values) throws IOException {
        out.writeArrayFieldStart(name);
        for (String value : values) {
            out.writeString(value);
        }
        out.writeEndArray();
    }

    private static void writeVersion(JsonGenerator out, PeerPort.Mode mode) throws IOException {
        out.writeStartObject();
        out.writeStringField("etcdserver", mode.serverVersion());
        out.writeStringField("etcdcluster", mode.clusterVersion());
        out.writeEndObject();
    }
}
