package io.muster.keyspace.server.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.api.keys.ClientSettings;
import io.muster.api.v3.port.GrpcListener;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.bytes.MetricsText;
import io.muster.host.process.ProcessMeters;
import io.muster.http.server.Gatekeeper;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.server.OpenTransfers;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Routes;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.keyspace.wire.Exposure;
import io.muster.member.v3.V3Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// The client port of a proxy, on any number of addresses.
public final class ProxyPort implements AutoCloseable {

    private final ClusterEndpoints endpoints;
    private final PrometheusMeterRegistry meters;
    private final Forwarder forwarder;
    private final MemberDialer dialer;
    private final GrpcForwarder grpc;
    private final OpenTransfers transfers;
    private final Javalin javalin;
    private final ConditionList conditions;
    private final ProxyProbes probes;
    private final ProxyHandler handler;

    private ProxyPort(
            List<HttpServerSetup.Listener> sockets,
            ClusterEndpoints endpoints,
            ProxyProbes probes,
            ClientTls tls,
            ProxySettings settings,
            ClientSettings clients,
            V3Settings v3,
            ConditionList conditions,
            PrometheusMeterRegistry meters) {
        this.endpoints = endpoints;
        this.meters = meters;
        this.conditions = conditions;
        this.forwarder = new Forwarder(endpoints, settings, tls, meters);
        PortUsage usage = PortUsage.ofProxyPort(clients.limits(), meters);
        this.transfers = usage.transfers;
        Routes routes = new Routes("proxy", Gatekeeper.withoutUsers(Audience.ANYONE, Audience.UPSTREAM_USERS));
        this.probes = probes;
        GrpcListener limits = new GrpcListener(v3, usage, meters);
        this.dialer = new MemberDialer(endpoints, tls, settings.dialTimeout(), limits.connectionBytes);
        CallRules rules = new CallRules(settings.readonly());
        var webSockets = new WebSocketForwarder(forwarder, dialer, limits);
        this.handler = new ProxyHandler(routes, forwarder, webSockets, rules, usage, clients, v3.servesGateway());
        routes.serve(ProxyHandler.METRICS, "GET", Audience.ANYONE, this::showMetrics);
        routes.serve(ProxyHandler.CONFIG, "GET", Audience.ANYONE, context -> showEndpoints(context, settings));
        routes.serve(Diagnosis.PROXY_PATH, "GET", Audience.ANYONE, this::showConditions);
        probes.addTo(routes);
        routes.add(
                new Route(Route.ANY_METHOD, "/*", Audience.UPSTREAM_USERS, Body.flat(clients.maxRequestBytes())),
                handler::forward);
        this.grpc = new GrpcForwarder(forwarder, endpoints, dialer, rules, limits, v3, usage);
        this.javalin = Javalin.create(config -> configure(config, sockets, handler, usage));
        new ProcessMeters().bindTo(meters);
    }

    /// Starts to serve.
    ///
    /// @param sockets already bound; closed together with this port
    /// @param tls for `https` endpoints
    /// @param v3 whether to forward gRPC and the JSON gateway, and their limits
    /// @param meters the registry that `/metrics` shows; this port adds its own meters
    public static ProxyPort start(
            List<HttpServerSetup.Listener> sockets,
            ClusterEndpoints endpoints,
            ProxyProbes probes,
            ClientTls tls,
            ProxySettings settings,
            ClientSettings clients,
            V3Settings v3,
            ConditionList conditions,
            PrometheusMeterRegistry meters) {
        ProxyPort port = new ProxyPort(sockets, endpoints, probes, tls, settings, clients, v3, conditions, meters);
        port.forwarder.start();
        port.dialer.start();
        port.javalin.start();
        return port;
    }

    /// Adds what a port for monitoring alone offers.
    public void addMonitoringTo(Routes routes) {
        routes.serve(ProxyHandler.METRICS, "GET", Audience.ANYONE, this::showMetrics);
        probes.addTo(routes);
        for (String path : List.of("/health", "/version")) {
            routes.add(new Route("GET", path, Audience.ANYONE, Body.IGNORED), handler::forward);
        }
    }

    /// Stops accepting clients, ends open requests and releases the ports.
    @Override
    public void close() {
        CompletableFuture<Void> responses = transfers.ended();
        grpc.close();
        responses.join();
        javalin.stop();
        probes.close();
        forwarder.close();
        endpoints.close();
    }

    private void configure(
            JavalinConfig config, List<HttpServerSetup.Listener> sockets, ProxyHandler handler, PortUsage usage) {
        HttpServerSetup.apply(config);
        config.jetty.modifyServer(server -> server.setHandler(handler));
        HttpServerSetup.listen(config, sockets, usage, grpc);
    }

    private void showMetrics(Context context) {
        context.status(200)
                .contentType(MetricsText.CONTENT_TYPE)
                .result(MetricsText.withGoNumbers(meters.scrape(MetricsText.CONTENT_TYPE)));
    }

    // Only this proxy knows whether it reaches every voter.
    private void showConditions(Context context) {
        Routes.respondWhen(context, probes.voterFault(), fault -> {
            List<Problem> found = new ArrayList<>(conditions.current());
            if (!fault.isEmpty()) {
                found.add(new Problem(
                        false,
                        "proxy-fallback",
                        "",
                        "/readyz fails: " + fault,
                        "stop no other machine until it passes"));
            }
            context.status(200)
                    .contentType(Routes.JSON)
                    .result(Diagnosis.ofProxy(found).toJson());
        });
    }

    private void showEndpoints(Context context, ProxySettings settings) {
        context.header(Diagnosis.PROXY_HEADER, settings.fallback() ? Diagnosis.FALLBACK : "configured");
        context.header(
                Exposure.PROXY_HEADER,
                conditions.current().stream().map(Problem::check).collect(Collectors.joining(",")));
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode urls = json.putArray("endpoints");
        endpoints.available().forEach(urls::add);
        Routes.text(context, 200, json + "\n");
    }
}
