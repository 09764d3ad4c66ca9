package io.muster.fleetd.api;

import io.muster.fleet.plan.ScheduledUnit;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import io.muster.keyspace.Key;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the requests below `/fleet/v1`.
public final class FleetApi {
    private static final Logger LOG = LoggerFactory.getLogger(FleetApi.class);
    private static final String GET = "GET";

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

    ApiAnswer answer(ApiRequest request) {
        if (!connected.getAsBoolean()) {
            return ApiAnswer.error(503, "fleet server unable to communicate with etcd");
        }
        try {
            return switch (request.path().size()) {
                case 0 -> ApiAnswer.error(405, "");
                case 1 -> collection(request, request.path().getFirst());
                case 2 ->
                    item(request, request.path().getFirst(), request.path().getLast());
                case 3 -> printout(request, request.path());
                default -> ApiAnswer.error(404, "");
            };
        } catch (KeyspaceUnavailable e) {
            LOG.warn("no answer for {} {}: {}", request.method(), request.path(), e.getMessage());
            return ApiAnswer.error(500, "");
        }
    }

    private ApiAnswer collection(ApiRequest request, String name) {
        boolean reads = request.method().equals(GET);
        return switch (name) {
            case "units" -> reads ? paged(request, units::list) : ApiAnswer.onlySupported(GET);
            case "state" -> reads ? paged(request, page -> states.list(request, page)) : ApiAnswer.onlySupported(GET);
            case "machines" ->
                switch (request.method()) {
                    case GET -> paged(request, page -> machines.list(request, page));
                    case "PATCH" -> machines.patch(request.body());
                    default -> ApiAnswer.onlySupported("GET and PATCH");
                };
            case "moves" ->
                request.method().equals("POST") ? moves.move(request.body()) : ApiAnswer.onlySupported("POST");
            case "discovery" ->
                reads
                        ? new ApiAnswer(200, ApiAnswer.JSON, DiscoveryDocument.text())
                        : ApiAnswer.error(400, "only HTTP GET supported against this resource");
            case "metrics" ->
                reads ? new ApiAnswer(200, "text/plain; version=0.0.4", metrics.get()) : ApiAnswer.onlySupported(GET);
            default -> ApiAnswer.error(404, "");
        };
    }

    private ApiAnswer item(ApiRequest request, String collection, String name) {
        // a name such as `..` is that of no key
        boolean possible = !name.isEmpty() && Key.of(name).path().equals("/" + name) && !name.contains("/");
        return switch (collection) {
            case "units" ->
                possible || (request.method().equals("PUT") && !name.isEmpty())
                        ? units.one(request, name)
                        : ApiAnswer.error(404, "");
            case "closed" -> possible ? moves.closed(request.method(), name) : ApiAnswer.error(404, "");
            case "state" -> {
                if (name.isEmpty()) {
                    yield ApiAnswer.error(404, "");
                }
                yield request.method().equals(GET) ? states.one(name) : ApiAnswer.onlySupported(GET);
            }
            default -> ApiAnswer.error(404, "");
        };
    }

    private ApiAnswer printout(ApiRequest request, List<String> path) {
        String kind = path.getFirst().equals("units") ? path.getLast() : "";
        if (!kind.equals("status") && !kind.equals("journal")) {
            return ApiAnswer.error(404, "");
        }
        if (!request.method().equals(GET)) {
            return ApiAnswer.onlySupported(GET);
        }
        String unit = path.get(1);
        return kind.equals("status") ? printouts.status(unit) : printouts.journal(request, unit);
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
