package io.muster.fleetctl;

import io.muster.client.HttpRequest;
import io.muster.client.MemberUnreachable;
import io.muster.client.socket.HttpResponse;
import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.api.ApiJson;
import io.muster.fleet.api.Printout;
import io.muster.fleet.json.JsonValue;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The API of fleet. An answer that is an error becomes an `ApiRefusal`.
final class FleetApi implements Fleet {
    private static final String AWAY = """
            Error retrieving list of active machines from fleet API (%s)
            Is fleetd running on that machine, with its socket? See: systemctl status fleet.socket fleet.service
            Does --endpoint or FLEETCTL_ENDPOINT name that socket, and may you open it?
            From outside the cluster, --tunnel reaches it by SSH.""";

    // how long a daemon waits at most for another machine, or for the next line of a journal
    private static final Duration PRINTING = Duration.ofSeconds(28);

    private final Server server;
    private final String token;

    /// Creates a client.
    ///
    /// @param token the proof that the API asks for on some ports; empty for none
    FleetApi(Server server, String token) {
        this.server = server;
        this.token = token;
    }

    @Override
    public Duration timeout() {
        return server.timeout();
    }

    @Override
    public List<Machine> machines() throws IOException, CommandFailure {
        return list("/machines?closed=true", "machines", ApiJson::machine);
    }

    @Override
    public List<StoredUnit> units() throws IOException, CommandFailure {
        return list("/units", "units", ApiJson::unit);
    }

    @Override
    public List<UnitStatus> states() throws IOException, CommandFailure {
        return list("/state", "states", ApiJson::status);
    }

    @Override
    public List<UnitStatus> states(String unit) throws IOException, CommandFailure {
        return list("/state?unitName=" + Server.escaped(unit), "states", ApiJson::status);
    }

    @Override
    public Optional<StoredUnit> unit(String name) throws IOException, CommandFailure {
        HttpResponse answer = send("GET", "/units/" + Server.escaped(name), "");
        if (isUnknownUnit(answer)) {
            return Optional.empty();
        }
        StoredUnit unit = ApiJson.unit(read(accepted(answer)));
        if (!unit.name().equals(name)) {
            throw foreign(answer);
        }
        return Optional.of(unit);
    }

    @Override
    public void submit(String name, UnitFile file, TargetState desired) throws IOException, CommandFailure {
        accepted(send("PUT", "/units/" + Server.escaped(name), document(name, desired, file.options())));
    }

    @Override
    public void setDesired(String name, TargetState state) throws IOException, CommandFailure {
        accepted(send("PUT", "/units/" + Server.escaped(name), document(name, state, List.of())));
    }

    @Override
    public boolean destroy(String name) throws IOException, CommandFailure {
        HttpResponse answer = send("DELETE", "/units/" + Server.escaped(name), "");
        return !isUnknownUnit(answer) && accepted(answer).status() / 100 == 2;
    }

    @Override
    public void close(String machine) throws IOException, CommandFailure {
        accepted(added(send("PUT", "/closed/" + Server.escaped(machine), "")));
    }

    @Override
    public void open(String machine) throws IOException, CommandFailure {
        accepted(added(send("DELETE", "/closed/" + Server.escaped(machine), "")));
    }

    @Override
    public boolean move(String unit, String from, String to) throws IOException, CommandFailure {
        JsonWriter json = new JsonWriter().open();
        json.member("from", from).member("to", to).member("unit", unit).close();
        HttpResponse answer = added(send("POST", "/moves", text(json)));
        return answer.status() != 409 && accepted(answer).status() / 100 == 2;
    }

    /// The answer of a route that fleet 1.0.0 lacks.
    private static HttpResponse added(HttpResponse answer) throws CommandFailure {
        if (answer.status() == 404) {
            throw new CommandFailure("This fleetd cannot move units. The keyspace can: add --driver=etcd, and let"
                    + " --endpoint name its members (default " + FleetKeyspace.ENDPOINTS + ").");
        }
        return answer;
    }

    @Override
    public Optional<Printout> printout(String unit, String what) throws IOException, CommandFailure {
        Server patient = new Server(server.dialer(), server.timeout().plus(PRINTING), server.trace());
        HttpResponse answer = send(patient, "GET", "/units/" + Server.escaped(unit) + "/" + what, "");
        // the original has no such resource
        return answer.status() == 404 ? Optional.empty() : Optional.of(ApiJson.printout(read(accepted(answer))));
    }

    private <T> List<T> list(String target, String name, Function<JsonValue, T> item)
            throws IOException, CommandFailure {
        List<T> all = new ArrayList<>();
        String token = "";
        do {
            String separator = target.contains("?") ? "&" : "?";
            String next = token.isEmpty() ? target : target + separator + "nextPageToken=" + Server.escaped(token);
            HttpResponse response = accepted(send("GET", next, ""));
            JsonValue.Members page = read(response);
            if (!page.values().isEmpty()
                    && Collections.disjoint(page.values().keySet(), Set.of(name, "nextPageToken"))) {
                throw foreign(response);
            }
            page.member(name).map(JsonValue::items).orElse(List.of()).forEach(value -> all.add(item.apply(value)));
            token = page.text("nextPageToken");
        } while (!token.isEmpty());
        return all;
    }

    /// Any web server can respond with 404, so the body must be fleet's.
    private static boolean isUnknownUnit(HttpResponse response) throws IOException {
        if (response.status() != 404) {
            return false;
        }
        try {
            Optional<JsonValue> error = JsonValue.parse(response.text()).member("error");
            if (error.flatMap(body -> body.member("code")).isPresent()
                    && Set.of("", "unit does not exist").contains(reason(response.text()))) {
                return true;
            }
        } catch (IllegalArgumentException _) {
            // reported below, like JSON of another kind
        }
        throw foreign(response);
    }

    private static IOException foreign(HttpResponse response) {
        return new IOException("the response (HTTP " + response.status()
                + ") is not from the fleet API: check --endpoint, or add --driver=etcd if it names etcd");
    }

    private static HttpResponse accepted(HttpResponse answer) throws ApiRefusal {
        if (answer.status() / 100 != 2) {
            throw new ApiRefusal(answer.status(), reason(answer.text()));
        }
        return answer;
    }

    private static String reason(String text) {
        try {
            return JsonValue.parse(text)
                    .member("error")
                    .map(error -> error.text("message"))
                    .orElse("");
        } catch (IllegalArgumentException _) {
            // something between us and the API answered in its own words
            return text.strip().lines().findFirst().orElse("");
        }
    }

    private static JsonValue.Members read(HttpResponse answer) throws IOException {
        try {
            if (JsonValue.parse(answer.text()) instanceof JsonValue.Members members) {
                return members;
            }
        } catch (IllegalArgumentException _) {
            // told below, like a document of another kind
        }
        throw new IOException("the answer is no JSON object: is this the API of fleet?");
    }

    private HttpResponse send(String method, String target, String body) throws FleetAway, CommandFailure {
        return send(server, method, target, body);
    }

    private HttpResponse send(Server to, String method, String target, String body) throws FleetAway, CommandFailure {
        String type = body.isEmpty() ? "" : "application/json";
        var request = new HttpRequest(method, "/fleet/v1" + target, type, body, body, false, method.equals("GET"));
        try {
            HttpResponse response = to.send(request, token.isEmpty() ? "" : "Bearer " + token);
            if (response.status() == 500 && !request.idempotent()) {
                throw new IOException("status 500 from " + response.source() + "; see fleetd's log");
            }
            return response;
        } catch (IOException e) {
            boolean unknown = !request.idempotent() && !(e instanceof MemberUnreachable);
            throw new FleetAway((unknown ? FleetAway.UNKNOWN_OUTCOME : AWAY).formatted(e.getMessage()));
        }
    }

    private static String document(String name, TargetState state, List<UnitOption> options) {
        JsonWriter json = new JsonWriter();
        ApiJson.write(json, name, state, options);
        return text(json);
    }

    private static String text(JsonWriter json) {
        return new String(json.toByteArray(), StandardCharsets.UTF_8);
    }
}
