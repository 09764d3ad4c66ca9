package io.muster.etcdctl.limit;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Printer;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.etcdctl.v3.V3Command;
import io.muster.keyspace.wire.MessageJson;
import io.muster.member.cluster.JoinProtocol;
import io.muster.traffic.limit.LimitProtocol;
import io.muster.traffic.limit.LimitProtocol.LimitChanged;
import io.muster.traffic.limit.LimitProtocol.LimitList;
import io.muster.traffic.limit.LimitProtocol.LimitedName;
import io.muster.traffic.limit.LimitProtocol.NamedLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The group `limit`.
public final class LimitVerbs {

    private LimitVerbs() {}

    public static V3Command group() {
        return V3Command.group(
                "limit",
                "set, remove and list request limits of users and certificates",
                V3Command.leaf(
                                "set",
                                "limit a user or certificate name to a number of requests per second on each member",
                                "<name> <rate>",
                                List.of(),
                                LimitVerbs::set)
                        .printingText(),
                V3Command.leaf("remove", "remove the limit of a name", "<name>", List.of(), LimitVerbs::remove)
                        .printingText(),
                V3Command.leaf("list", "list the limits", "", List.of(), LimitVerbs::list)
                        .printing(Format.SIMPLE, Format.JSON, Format.TABLE, Format.FIELDS));
    }

    private static ExitCode set(Invocation run) throws CommandFailure {
        run.expect(2, 2, "limit set takes a name and a number of requests per second, such as: limit set app 100");
        String name = name(run);
        String rate = run.words().get(1);
        if (!rate.matches("[0-9]{1,9}") || !LimitProtocol.isRate(Long.parseLong(rate))) {
            throw Invocation.usage("invalid rate " + GoText.quote(rate) + "; " + LimitProtocol.RATE_RULE
                    + ", or use etcdctl limit remove");
        }
        long perSecond = Long.parseLong(rate);
        LimitChanged changed = ask(run, post(LimitProtocol.SET, new NamedLimit(name, perSecond)), LimitChanged.class);
        run.printer()
                .line("Limited " + name + " to " + perSecond + (perSecond == 1 ? " request" : " requests")
                        + " per second on each member");
        if (!changed.warning().isEmpty()) {
            run.host().printError("Warning: " + changed.warning());
        }
        return ExitCode.OK;
    }

    private static ExitCode remove(Invocation run) throws CommandFailure {
        run.expect(1, 1, "limit remove takes one argument, the name");
        String name = name(run);
        var _ = ask(run, post(LimitProtocol.REMOVE, new LimitedName(name)), LimitChanged.class);
        run.printer().line("Removed the limit of " + name);
        return ExitCode.OK;
    }

    private static ExitCode list(Invocation run) throws CommandFailure {
        run.expect(0, 0, "limit list takes no arguments");
        List<NamedLimit> limits =
                ask(run, HttpRequest.get(LimitProtocol.LIST), LimitList.class).limits();
        Printer printer = run.printer();
        printer.rows(
                List.of("NAME", "REQUESTS PER SECOND"),
                limits.stream()
                        .map(limit -> List.of(limit.name(), Long.toString(limit.perSecond())))
                        .toList(),
                json -> json.open()
                        .member("limits", limits, (out, limit) -> out.open()
                                .member("name", limit.name())
                                .member("perSecond", limit.perSecond())
                                .close())
                        .close(),
                () -> limits.forEach(limit -> {
                    printer.quoted("Name", limit.name());
                    printer.field("PerSecond", limit.perSecond());
                }));
        return ExitCode.OK;
    }

    private static String name(Invocation run) throws CommandFailure {
        String name = run.words().getFirst();
        if (!ClusterSecret.redact(name).equals(name)) {
            throw Invocation.usage(
                    "the name is a cluster secret; give the client's name, and the secret with --cluster-secret-file");
        }
        Optional<String> objection = LimitProtocol.objection(name);
        if (objection.isPresent()) {
            throw Invocation.usage("invalid name " + GoText.quote(name) + "; " + objection.get());
        }
        return name;
    }

    private static HttpRequest post(String path, Record message) {
        return HttpRequest.json("POST", path, JoinProtocol.write(message).getBytes(StandardCharsets.UTF_8));
    }

    // The next endpoint may be a newer member, a writable proxy, or one that reaches the quorum.
    private static <R extends Record> R ask(Invocation run, HttpRequest request, Class<R> type) throws CommandFailure {
        List<String> errors = new ArrayList<>();
        for (String url : run.options().endpoints()) {
            try {
                HttpResponse response =
                        run.options().cluster(List.of(url)).askOne(run.options().endpoint(url), request);
                if (response.status() == 200) {
                    return JoinProtocol.read(response.body(), type);
                }
                errors.add(url + ": " + explain(response));
                if (response.status() < 500 && response.status() != 404) {
                    break;
                }
            } catch (IOException e) {
                errors.add(url + ": " + Reason.of(e));
            }
        }
        throw Invocation.failure(ExitCode.BAD_ARGUMENTS, String.join("; ", errors));
    }

    private static String explain(HttpResponse response) {
        return switch (response.status()) {
            case 401 ->
                "only root manages request limits; give --user with a user that has the root role"
                        + " (of v2, if both APIs have authentication)";
            case 404 -> "it has no request limits; upgrade all members to Muster 0.4 or later";
            case 501 -> "it is a read-only proxy; give --endpoints a member or a writable proxy";
            default ->
                MessageJson.read(response.body())
                        .orElseGet(() -> "HTTP status " + response.status() + " "
                                + GoText.quote(new String(response.body(), StandardCharsets.UTF_8).strip()));
        };
    }
}
