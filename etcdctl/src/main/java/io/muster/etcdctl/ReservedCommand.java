package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.Invocation;
import io.muster.keyspace.wire.MessageJson;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.ReservationProtocol;
import io.muster.member.cluster.ReservationProtocol.ReservationOrder;
import io.muster.member.cluster.ReservationProtocol.ReservationState;
import io.muster.member.cluster.ReservationProtocol.ReservationStep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The commands of [ReservedVerbs]. Each prints the resulting state.
final class ReservedCommand {
    private ReservedCommand() {}

    static ExitCode list(Invocation run) throws CommandFailure {
        run.expect(0, 0, "reserved list takes no arguments");
        return perform(ReservationStep.LIST, run);
    }

    static ExitCode close(Invocation run) throws CommandFailure {
        return perform(ReservationStep.CLOSE, run);
    }

    static ExitCode open(Invocation run) throws CommandFailure {
        return perform(ReservationStep.OPEN, run);
    }

    private static ExitCode perform(ReservationStep step, Invocation run) throws CommandFailure {
        ReservationState state = send(
                new ReservationOrder(step, run.words()),
                run.options().cluster(run.options().endpoints()));
        state.closed().forEach(directory -> run.host().out().print("closed  " + directory + "\n"));
        state.open().forEach(directory -> run.host().out().print("open    " + directory + "\n"));
        return ExitCode.OK;
    }

    private static ReservationState send(ReservationOrder order, Cluster cluster) throws CommandFailure {
        HttpRequest request = HttpRequest.json(
                "POST", ReservationProtocol.PATH, JoinProtocol.write(order).getBytes(StandardCharsets.UTF_8));
        List<String> errors = new ArrayList<>();
        for (Endpoint endpoint : cluster.endpoints()) {
            try {
                HttpResponse response = cluster.askOne(endpoint, request);
                if (response.status() == 200) {
                    return JoinProtocol.read(response.body(), ReservationState.class);
                }
                errors.add(endpoint.url() + ": " + reason(response));
                // Another member would decide the same.
                if (List.of(400, 401, 409).contains(response.status())) {
                    break;
                }
            } catch (IOException e) {
                errors.add(endpoint.url() + ": " + Reason.of(e));
            }
        }
        throw Invocation.failure(ExitCode.BAD_ARGUMENTS, String.join("; ", errors));
    }

    private static String reason(HttpResponse response) {
        return switch (response.status()) {
            case 401 -> "insufficient credentials; use --cluster-secret-file, or give root's with --user";
            case 404 -> "it has no reserved keys, which need a cluster secret and release 0.4.0";
            case 501 -> "it is a read-only proxy; give --endpoints a member or a writable proxy";
            default ->
                MessageJson.read(response.body())
                        .orElseGet(() -> response.text().strip());
        };
    }
}
