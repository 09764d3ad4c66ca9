package io.muster.fleetd.api;

import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.admission.RouteTable;
import io.muster.common.bytes.MetricsText;
import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import io.muster.keyspace.Key;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the requests below `/fleet/v1`.
public final class FleetApi {
    private static final Logger LOG = LoggerFactory.getLogger(FleetApi.class);
    private static final String GET = "GET";

    /// The prefix of the routes' paths. The server maps other versions to it.
    private static final String PREFIX = "/fleet/v1";

    private static final Body JSON = Body.json(4 << 20);
    private static final Body NONE = new Body(Body.Format.IGNORED, JSON.maxBytes());
    private static final RouteTable<String, Resource> ROUTES = routes();

    /// What serves a route.
    interface Resource {
        ApiAnswer answer(FleetApi api, ApiRequest request);
    }

    private final UnitsResource units;
    private final StateResource states;
    private final MachinesResource machines;
    private final MovesResource moves;
    private final PrintoutResource printouts;
    private final Supplier<String> metrics;
    private final BooleanSupplier connected;
    private final int pageSize;

    /// @param stored all units, for checking the cluster's limits
    /// @param answers what a machine, by its id, answers to a question about a unit there
    /// @param metrics the text that Prometheus reads
    /// @param connected whether the daemon has its keyspace
    public FleetApi(
            Registry registry,
            Supplier<List<ScheduledUnit>> stored,
            Machines machines,
            BiFunction<String, Question, Answer> answers,
            Supplier<String> metrics,
            BooleanSupplier connected,
            int pageSize) {
        this.units = new UnitsResource(registry, stored);
        this.states = new StateResource(registry);
        this.machines = new MachinesResource(machines);
        this.moves = new MovesResource(registry, machines);
        this.printouts = new PrintoutResource(registry, machines, answers);
        this.metrics = metrics;
        this.connected = connected;
        this.pageSize = pageSize;
    }

    // Each resource rejects methods itself, in fleet's words.
    private static RouteTable<String, Resource> routes() {
        RouteTable<String, Resource> table = new RouteTable<>("fleet", Set.of(Audience.ADMIN));
        add(table, "", NONE, (_, _) -> ApiAnswer.error(405, ""));
        add(table, "/units", NONE, onlyGet((api, request) -> api.paged(request, api.units::list)));
        add(table, "/units/{name}", JSON, FleetApi::unit);
        add(table, "/units/{name}/status", NONE, onlyGet((api, request) -> api.printouts.status(name(request))));
        add(
                table,
                "/units/{name}/journal",
                NONE,
                onlyGet((api, request) -> api.printouts.journal(request, name(request))));
        add(
                table,
                "/state",
                NONE,
                onlyGet((api, request) -> api.paged(request, page -> api.states.list(request, page))));
        add(table, "/state/{name}", NONE, onlyGet((api, request) -> api.states.one(name(request))));
        add(table, "/machines", JSON, FleetApi::machines);
        add(table, "/moves", JSON, FleetApi::move);
        add(table, "/closed/{name}", NONE, FleetApi::closed);
        add(table, "/discovery", NONE, (_, request) -> discovery(request));
        add(
                table,
                "/metrics",
                NONE,
                onlyGet((api, _) ->
                        new ApiAnswer(200, "text/plain; version=0.0.4", MetricsText.withGoNumbers(api.metrics.get()))));
        add(table, "/*", NONE, (_, _) -> ApiAnswer.error(404, ""));
        return table;
    }

    private static void add(RouteTable<String, Resource> table, String path, Body body, Resource resource) {
        table.add(new Route(Route.ANY_METHOD, PREFIX + path, Audience.ADMIN, body), resource);
    }

    private static Resource onlyGet(Resource resource) {
        return (api, request) ->
                request.method().equals(GET) ? resource.answer(api, request) : ApiAnswer.onlySupported(GET);
    }

    /// The route of a request.
    ///
    /// @param parts the decoded segments below the version, which may contain slashes
    static RouteTable.Entry<String, Resource> route(String method, List<String> parts) {
        String path =
                parts.stream().map(part -> "/" + part.replace("/", "%2F")).collect(Collectors.joining("", PREFIX, ""));
        return Objects.requireNonNull(ROUTES.find(method, path, path), "the last route matches every path");
    }

    ApiAnswer answer(Resource resource, ApiRequest request) {
        if (!connected.getAsBoolean()) {
            return ApiAnswer.error(503, "fleet server unable to communicate with etcd");
        }
        try {
            return resource.answer(this, request);
        } catch (KeyspaceUnavailable e) {
            LOG.warn("no answer for {} {}: {}", request.method(), request.path(), e.getMessage());
            return ApiAnswer.error(500, "");
        }
    }

    private ApiAnswer unit(ApiRequest request) {
        return isPossible(name(request)) || request.method().equals("PUT")
                ? units.one(request, name(request))
                : ApiAnswer.error(404, "");
    }

    private ApiAnswer machines(ApiRequest request) {
        return switch (request.method()) {
            case GET -> paged(request, page -> machines.list(request, page));
            case "PATCH" -> machines.patch(request.body());
            default -> ApiAnswer.onlySupported("GET and PATCH");
        };
    }

    private ApiAnswer move(ApiRequest request) {
        return request.method().equals("POST") ? moves.move(request.body()) : ApiAnswer.onlySupported("POST");
    }

    private ApiAnswer closed(ApiRequest request) {
        return isPossible(name(request)) ? moves.closed(request.method(), name(request)) : ApiAnswer.error(404, "");
    }

    private static ApiAnswer discovery(ApiRequest request) {
        return request.method().equals(GET)
                ? new ApiAnswer(200, ApiAnswer.JSON, DiscoveryDocument.text())
                : ApiAnswer.error(400, "only HTTP GET supported against this resource");
    }

    private static String name(ApiRequest request) {
        return request.path().get(1);
    }

    // a name such as `..` is that of no key
    private static boolean isPossible(String name) {
        return Key.of(name).path().equals("/" + name) && !name.contains("/");
    }

    private interface Collection {
        ApiAnswer list(Page page);
    }

    private ApiAnswer paged(ApiRequest request, Collection collection) {
        Page page;
        try {
            page = Page.of(request, pageSize);
        } catch (IllegalArgumentException e) {
            return ApiAnswer.error(400, String.valueOf(e.getMessage()));
        }
        return collection.list(page);
    }
}
