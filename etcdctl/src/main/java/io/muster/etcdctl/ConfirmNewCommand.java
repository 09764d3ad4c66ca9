package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.flags.Arguments;
import io.muster.common.os.Reason;
import io.muster.keyspace.wire.MessageJson;
import io.muster.member.cluster.FirstStartProtocol;
import io.muster.member.cluster.FirstStartProtocol.Confirmed;
import io.muster.member.cluster.FirstStartProtocol.Statement;
import io.muster.member.cluster.JoinProtocol;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The command `confirm-new`: the operator states that a member has never run, so that it counts toward a quorum.
record ConfirmNewCommand(Cluster cluster, Terminal terminal) {
    // The member waits for the new member's response, and then for a quorum.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    ExitCode run(Arguments line) throws CommandFailure {
        if (line.words().size() != 1 || !line.words().getFirst().matches("\\p{XDigit}{1,16}")) {
            throw SnapshotCommands.fault("confirm-new takes one member ID in hexadecimal, not " + line.words()
                    + "; etcdctl doctor prints it");
        }
        String id = line.words().getFirst();
        if (!line.isSet(RecoveryVerbs.NEVER_RAN)) {
            throw SnapshotCommands.fault("nothing was changed, because " + FirstStartProtocol.RISK + ". If member " + id
                    + " has never run, repeat the command with --yes");
        }
        Confirmed confirmed = send(new Statement(Long.parseUnsignedLong(id, 16)));
        terminal.printLine("Member " + id + " has saved that it is new, and counts toward a quorum");
        if (!confirmed.quorum()) {
            terminal.printError("The cluster has no quorum yet: that member may still be catching up, or another one is"
                    + " needed; run etcdctl doctor");
            return ExitCode.CLUSTER_UNHEALTHY;
        }
        terminal.printLine("The cluster has a quorum");
        return ExitCode.OK;
    }

    // One refusal is final: another member may lack the evidence for it.
    private Confirmed send(Statement statement) throws CommandFailure {
        HttpRequest request = HttpRequest.json(
                "POST", FirstStartProtocol.PATH, JoinProtocol.write(statement).getBytes(StandardCharsets.UTF_8));
        Cluster patient = cluster.waitingAtLeast(TIMEOUT);
        List<String> errors = new ArrayList<>();
        for (Endpoint endpoint : patient.endpoints()) {
            try {
                HttpResponse response = patient.askOne(endpoint, request);
                if (response.status() == 200) {
                    return JoinProtocol.read(response.body(), Confirmed.class);
                }
                errors.add(endpoint.url() + ": " + reason(response));
                if (response.status() == 409 || response.status() == 401) {
                    break;
                }
            } catch (IOException e) {
                errors.add(endpoint.url() + ": " + Reason.of(e));
            }
        }
        throw SnapshotCommands.fault(String.join("; ", errors));
    }

    private static String reason(HttpResponse response) {
        return switch (response.status()) {
            case 404 -> "it is not a member of a release that has this command";
            case 401 -> "insufficient credentials; give root's with --user";
            default ->
                MessageJson.read(response.body())
                        .orElseGet(() -> response.text().strip());
        };
    }
}
