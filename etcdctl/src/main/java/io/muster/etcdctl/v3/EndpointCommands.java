package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.JsonWriter;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.grpc.Code;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmResponse;
import io.muster.grpc.v3.DefragmentRequest;
import io.muster.grpc.v3.DefragmentResponse;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The commands that ask each endpoint separately: `endpoint` and `defrag`.
final class EndpointCommands {
    private EndpointCommands() {}

    private interface Query<A> {
        A ask(String endpoint, V3Client client) throws CommandFailure, CallFailure, InterruptedException;
    }

    /// @param response null after an error
    private record Result<A>(String endpoint, @Nullable A response, String error, long nanos) {
        String took() {
            return String.format(Locale.ROOT, "%.6fms", nanos / 1e6);
        }
    }

    /// @param version34 whether the member reports etcd 3.4, whose etcdctl prints even success on standard error
    private record Healthy(boolean version34) {}

    static ExitCode health(Invocation run) throws CommandFailure, InterruptedException {
        List<Result<Healthy>> results = askAll(run, (endpoint, client) -> check(run, endpoint, client));
        Printer out = run.printer();
        if (out.format() == Format.SIMPLE) {
            for (Result<Healthy> result : results) {
                String success = " is healthy: successfully committed proposal: took = " + result.took();
                if (result.response() == null) {
                    out.warn(result.endpoint() + " is unhealthy: failed to commit proposal: " + result.error());
                } else if (result.response().version34()) {
                    out.warn(result.endpoint() + success);
                } else {
                    out.line(result.endpoint() + success);
                }
            }
        } else {
            out.rows(
                    List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                    results.stream()
                            .map(r -> List.of(
                                    r.endpoint(), String.valueOf(r.error().isEmpty()), r.took(), r.error()))
                            .toList(),
                    json -> json.list(results, EndpointCommands::healthJson),
                    () -> results.forEach(result -> healthFields(out, result)));
        }
        if (results.stream().anyMatch(result -> result.response() == null)) {
            run.host().out().flush();
            throw Invocation.failure(ExitCode.BAD_ARGUMENTS, "unhealthy cluster");
        }
        return ExitCode.OK;
    }

    private static Healthy check(Invocation run, String endpoint, V3Client client)
            throws CommandFailure, CallFailure, InterruptedException {
        try {
            client.probe(
                    RangeRequest.newBuilder().setKey(GoText.bytes("health")).build(), RangeResponse.class);
        } catch (CallFailure e) {
            // Permissions are checked after the quorum.
            if (e.code() != Code.PERMISSION_DENIED) {
                requireNo(HttpStatus.instead(e, run, List.of(endpoint), HttpStatus::health));
                return new Healthy(false);
            }
        }
        // etcdctl 3.4 ignores alarms.
        if (client.isVersion34()) {
            return new Healthy(true);
        }
        try {
            String alarms = client.call(AlarmRequest.getDefaultInstance(), AlarmResponse.class).getAlarmsList().stream()
                    .map(alarm -> alarm.getAlarm().name() + " ")
                    .collect(Collectors.joining());
            requireNo(alarms.isEmpty() ? "" : "Active Alarm(s): " + alarms);
        } catch (CallFailure e) {
            if (e.lacksV3()) {
                // A read-only proxy does not forward the call, but /health covers the alarms.
                requireNo(HttpStatus.instead(e, run, List.of(endpoint), HttpStatus::healthNow));
            } else if (!e.deniesAccess()) {
                requireNo("Unable to fetch the alarm list");
            }
        }
        return new Healthy(false);
    }

    private static void requireNo(String error) throws CommandFailure {
        if (!error.isEmpty()) {
            throw Invocation.failure(ExitCode.BAD_ARGUMENTS, error);
        }
    }

    private static void healthJson(JsonWriter json, Result<Healthy> result) {
        json.open().member("endpoint", result.endpoint());
        json.member("health").raw(String.valueOf(result.error().isEmpty())).member("took", result.took());
        (result.error().isEmpty() ? json : json.member("error", result.error())).close();
    }

    private static void healthFields(Printer out, Result<Healthy> result) {
        out.quoted("Endpoint", result.endpoint());
        out.field("Health", result.error().isEmpty());
        out.field("Took", result.took());
        out.field("Error", result.error());
        out.line("");
    }

    static ExitCode status(Invocation run) throws CommandFailure, InterruptedException {
        List<Result<StatusResponse>> results = askAll(run, (endpoint, client) -> {
            try {
                return client.probe(StatusRequest.getDefaultInstance(), StatusResponse.class);
            } catch (CallFailure e) {
                return HttpStatus.instead(e, run, List.of(endpoint), HttpStatus::status);
            }
        });
        Printer out = run.printer();
        List<Map.Entry<String, StatusResponse>> answered = answered(out, results, "status");
        StatusTable table =
                StatusTable.of(answered.stream().map(Map.Entry::getValue).toList());
        out.rows(
                table.heads(),
                answered.stream()
                        .map(each -> table.row(each.getKey(), each.getValue()))
                        .toList(),
                json -> json.list(answered, (item, each) -> json(item, "Status", each)),
                () -> answered.forEach(each -> table.fields(out, each.getKey(), each.getValue())));
        return answered.size() == results.size() ? ExitCode.OK : ExitCode.BAD_ARGUMENTS;
    }

    static ExitCode hashKv(Invocation run) throws CommandFailure, InterruptedException {
        var request = HashKVRequest.newBuilder()
                .setRevision(run.line().number(StandardCommands.HASH_REV))
                .build();
        List<Result<HashKVResponse>> results = askAll(run, (_, client) -> client.call(request, HashKVResponse.class));
        Printer out = run.printer();
        List<Map.Entry<String, HashKVResponse>> answered = answered(out, results, "hash");
        out.rows(
                List.of("ENDPOINT", "HASH"),
                answered.stream()
                        .map(each -> List.of(
                                each.getKey(),
                                Integer.toUnsignedString(each.getValue().getHash())))
                        .toList(),
                json -> json.list(answered, (item, each) -> json(item, "HashKV", each)),
                () -> answered.forEach(each -> {
                    out.header(each.getValue().getHeader());
                    out.quoted("Endpoint", each.getKey());
                    out.field("Hash", Integer.toUnsignedString(each.getValue().getHash()));
                    out.line("");
                }));
        for (Result<HashKVResponse> result : results.reversed()) {
            requireNo(result.error());
        }
        return ExitCode.OK;
    }

    // One at a time, because etcd blocks a member meanwhile.
    static ExitCode defrag(Invocation run) throws CommandFailure, InterruptedException {
        String dataDir = run.line().text(StandardCommands.DATA_DIR);
        if (!dataDir.isEmpty()) {
            run.host().defragment(dataDir);
            return ExitCode.OK;
        }
        ExitCode code = ExitCode.OK;
        for (EndpointTarget target : endpoints(run)) {
            String endpoint = target.url();
            try {
                target.connect(run).call(DefragmentRequest.getDefaultInstance(), DefragmentResponse.class);
                run.printer().line("Finished defragmenting etcd member[" + endpoint + "]");
                run.printer().flush();
            } catch (CommandFailure | CallFailure e) {
                run.printer().warn("Failed to defragment etcd member[" + endpoint + "] (" + text(e) + ")");
                code = ExitCode.BAD_ARGUMENTS;
            }
        }
        return code;
    }

    private static void json(JsonWriter json, String name, Map.Entry<String, ? extends Message> result) {
        GoJson.PLAIN.object(json.open().member("Endpoint", result.getKey()).member(name), result.getValue());
        json.close();
    }

    private static <A> List<Map.Entry<String, A>> answered(Printer out, List<Result<A>> results, String what) {
        List<Map.Entry<String, A>> answered = new ArrayList<>();
        for (Result<A> result : results) {
            A response = result.response();
            if (response == null) {
                out.warn("Failed to get the " + what + " of endpoint " + result.endpoint() + " (" + result.error()
                        + ")");
            } else {
                answered.add(Map.entry(result.endpoint(), response));
            }
        }
        return answered;
    }

    private static <A> List<Result<A>> askAll(Invocation run, Query<A> query)
            throws CommandFailure, InterruptedException {
        List<FutureTask<Result<A>>> tasks = new ArrayList<>();
        for (EndpointTarget target : endpoints(run)) {
            tasks.add(new FutureTask<>(() -> ask(run, query, target)));
        }
        tasks.forEach(task -> Thread.ofPlatform().daemon().start(task));
        List<Result<A>> results = new ArrayList<>();
        for (FutureTask<Result<A>> task : tasks) {
            try {
                results.add(task.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        return results;
    }

    private static <A> Result<A> ask(Invocation run, Query<A> query, EndpointTarget target)
            throws InterruptedException {
        String endpoint = target.url();
        long start = System.nanoTime();
        try {
            return new Result<>(endpoint, query.ask(endpoint, target.connect(run)), "", System.nanoTime() - start);
        } catch (CommandFailure | CallFailure e) {
            return new Result<>(endpoint, null, text(e), System.nanoTime() - start);
        }
    }

    private static String text(Exception failure) {
        return String.valueOf(failure.getMessage()).replaceFirst("^Error: ", "");
    }

    private static List<EndpointTarget> endpoints(Invocation run) throws CommandFailure, InterruptedException {
        List<EndpointTarget> targets = selected(run);
        for (EndpointTarget target : targets) {
            // An invalid URL or TLS file ends the command.
            var _ = run.client(target.url());
        }
        return targets;
    }

    private static List<EndpointTarget> selected(Invocation run) throws CommandFailure, InterruptedException {
        if (!run.words().isEmpty()) {
            throw Invocation.usage(
                    "unexpected argument '" + run.words().getFirst() + "'; name members with --endpoints");
        }
        if (!run.line().isSet(StandardCommands.CLUSTER)) {
            return run.options().endpoints().stream()
                    .<EndpointTarget>map(EndpointTarget.Given::new)
                    .toList();
        }
        try {
            List<EndpointTarget> targets = EndpointTarget.of(MembershipCommands.infos(
                    MembershipCommands.members(run, false).getMembersList()));
            requireNo(targets.isEmpty() ? "no member has published a client URL" : "");
            return targets;
        } catch (CallFailure e) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS, "failed to fetch endpoints from etcd cluster member list: " + e.text());
        }
    }
}
