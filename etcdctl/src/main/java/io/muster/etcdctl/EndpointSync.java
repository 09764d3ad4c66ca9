package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import java.util.ArrayList;
import java.util.List;

/// The sync of endpoints: one reachable member reports the client URLs of all. One working endpoint is therefore
/// enough.
final class EndpointSync {
    static final HttpRequest MEMBERS = HttpRequest.get("/v2/members");

    private EndpointSync() {}

    /// @param reply the response to [#MEMBERS]
    /// @param bare whether the command must work wherever that of etcdctl 3 does
    /// @param endless whether the command waits for a member without limit
    static void run(Cluster cluster, HttpResponse reply, boolean bare, boolean endless) throws CommandFailure {
        Endpoint responder = cluster.preferred();
        try {
            List<Endpoint> learned = reply.status() == 200 ? published(reply) : peersOf04(cluster);
            // A new member responds before it has published its URLs. Behind a published port, the URLs are out of
            // reach, and a lock would wait for them for ever.
            boolean starting =
                    learned.isEmpty() && !MembersJson.read(reply.body()).isEmpty();
            if (bare
                    && (starting || endless)
                    && learned.stream().noneMatch(each -> each.url().equals(responder.url()))) {
                learned.add(responder);
            }
            if (learned.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.SERVER_ERROR,
                        "etcd cluster has no published client endpoints.\n"
                                + "Try '--no-sync' if you want to access non-published client endpoints("
                                + cluster.list(",") + ").\nError:  client: no endpoints available");
            }
            cluster.replaceEndpoints(learned);
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.NO_CONNECTION);
        } catch (MalformedBytesException | IllegalArgumentException e) {
            throw CommandFailure.error(ExitCode.SERVER_ERROR, "cannot learn the members: " + e.getMessage());
        }
    }

    private static List<Endpoint> published(HttpResponse reply) {
        List<Endpoint> learned = new ArrayList<>();
        for (MemberInfo member : MembersJson.read(reply.body())) {
            for (String url : member.clientUrls()) {
                learned.add(Endpoint.parseAnyForm(url));
            }
        }
        return learned;
    }

    // Servers of 0.4 have no /v2/members. Their client URLs are one text, separated by commas and blanks.
    private static List<Endpoint> peersOf04(Cluster cluster) throws ClusterUnavailable, CommandFailure {
        HttpResponse reply = cluster.ask(HttpRequest.get("/v2/peers"));
        if (reply.status() != 200) {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR,
                    "client: neither /v2/members nor /v2/peers is served; is the endpoint an etcd server?"
                            + " If it serves only v3, use the commands and options of: ETCDCTL_API=3 etcdctl help."
                            + " v3 authentication closes a v2 API that was never used, unless the member has --enable-v2=true");
        }
        List<Endpoint> learned = new ArrayList<>();
        for (String url : reply.text().strip().split(", ", -1)) {
            learned.add(Endpoint.parse(url));
        }
        return learned;
    }
}
