package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import org.jspecify.annotations.Nullable;

/// The first request of a command, whose response syncs the endpoints and decides the API.
final class MemberWait {
    /// Asks [GrpcOnly#is] with the v3 options of a line.
    interface GrpcCheck {
        boolean servesOnlyGrpc(Cluster cluster) throws CommandFailure;
    }

    private MemberWait() {}

    /// The response to [EndpointSync#MEMBERS]. The request is repeated until `end`.
    ///
    /// @param grpc null if the line cannot run as v3
    static HttpResponse await(Cluster cluster, Deadline end, @Nullable GrpcCheck grpc, Terminal terminal)
            throws ClusterUnavailable, CommandFailure, InterruptedException {
        // A wait with a limit ends with the reason anyway.
        Deadline report = end.limited() ? Deadline.NONE : Deadline.in(RetryingClient.REPORT_AFTER);
        while (true) {
            try {
                return cluster.ask(EndpointSync.MEMBERS);
            } catch (ClusterUnavailable e) {
                if (grpc != null && e.wasCutOff() && grpc.servesOnlyGrpc(cluster)) {
                    return GrpcOnly.RESPONSE;
                }
                if (end.hasPassed()) {
                    throw e;
                }
                if (report.hasPassed()) {
                    terminal.printError("waiting for a member: " + e.lastError());
                    report = Deadline.NONE;
                }
                Thread.sleep(RetryingClient.PAUSE);
            }
        }
    }
}
