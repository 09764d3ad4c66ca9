package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HealthProbe;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.HealthJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The command `cluster-health`, which checks every member.
record ClusterHealth(Cluster cluster, Terminal terminal) {
    private static final Duration PAUSE = Duration.ofSeconds(10);

    ExitCode check(boolean forever) throws CommandFailure, InterruptedException {
        List<MemberInfo> members = members();
        if (!forever) {
            return checkAll(members) ? ExitCode.OK : ExitCode.CLUSTER_UNHEALTHY;
        }
        try (var _ = new InterruptExit(terminal)) {
            checkAll(members);
            while (terminal.printLine("\nnext check after 10 second...\n")) {
                Thread.sleep(PAUSE);
                checkAll(members);
            }
        }
        return ExitCode.OK;
    }

    private List<MemberInfo> members() throws CommandFailure {
        try {
            HttpResponse response = cluster.ask(HttpRequest.get("/v2/members"));
            if (response.status() == 404) {
                terminal.printLine("cluster may be unhealthy: failed to list members");
                throw CommandFailure.error(
                        ExitCode.SERVER_ERROR,
                        "the endpoint does not serve /v2/members; start it with --enable-v2, or use 'etcdctl endpoint health'");
            }
            return MembersJson.read(response.body());
        } catch (ClusterUnavailable e) {
            terminal.printLine("cluster may be unhealthy: failed to list members");
            throw e.asError(ExitCode.SERVER_ERROR);
        } catch (MalformedBytesException e) {
            terminal.printLine("cluster may be unhealthy: failed to list members");
            throw CommandFailure.error(ExitCode.SERVER_ERROR, String.valueOf(e.getMessage()));
        }
    }

    private boolean checkAll(List<MemberInfo> members) throws CommandFailure {
        boolean healthy = false;
        Set<String> divergences = new LinkedHashSet<>();
        var probe = new HealthProbe(cluster, new ClientUrls(members));
        for (MemberInfo member : members) {
            healthy |= check(probe, member, divergences);
        }
        if (members.stream().allMatch(member -> member.clientUrls().isEmpty())) {
            divergenceAtEndpoint().ifPresent(divergences::add);
        }
        Palette palette = terminal.palette();
        for (String divergence : divergences) {
            terminal.printLine("divergence: " + divergence.replaceAll("\\p{Cc}", " "));
        }
        if (healthy && !divergences.isEmpty()) {
            terminal.printLine(palette.bad("cluster is degraded"));
            return false;
        }
        terminal.printLine(healthy ? palette.good("cluster is healthy") : palette.bad("cluster is unhealthy"));
        return healthy;
    }

    // Members that were restored from different files have no quorum to publish their URLs.
    private Optional<String> divergenceAtEndpoint() throws CommandFailure {
        try {
            return HealthJson.divergence(cluster.askOne(cluster.preferred(), HttpRequest.get("/health"))
                    .body());
        } catch (IOException | MalformedBytesException e) {
            return Optional.empty();
        }
    }

    private boolean check(HealthProbe probe, MemberInfo member, Set<String> divergences) throws CommandFailure {
        String id = "member " + member.hexId();
        if (member.clientUrls().isEmpty()) {
            terminal.printLine(id + " is unreachable: no available published client urls");
            return false;
        }
        for (String url : member.clientUrls()) {
            Optional<Boolean> health = health(probe, member, url, divergences);
            if (health.isPresent()) {
                String word = health.get() ? "healthy" : "unhealthy";
                terminal.printLine(id + " is " + word + ": got " + word + " result from " + url);
                return health.get();
            }
        }
        terminal.printLine(id + " is unreachable: [" + String.join(" ", member.clientUrls()) + "] are all unreachable");
        return false;
    }

    private Optional<Boolean> health(HealthProbe probe, MemberInfo member, String url, Set<String> divergences)
            throws CommandFailure {
        try {
            HttpResponse reply = probe.ask(member, url);
            HealthJson.divergence(reply.body()).ifPresent(divergences::add);
            boolean healthy = HealthJson.read(reply.body());
            // On standard error, because scripts parse the other lines.
            HealthJson.reason(reply.body())
                    .filter(_ -> !healthy)
                    .ifPresent(reason -> terminal.printError("member " + member.hexId() + ": "
                            + reason.replaceAll("\\p{Cc}", " ") + "; see etcdctl doctor"));
            return Optional.of(healthy);
        } catch (IOException | IllegalArgumentException | MalformedBytesException e) {
            // That is to be expected of a load balancer, and the member's own URL decides.
            if (e instanceof HealthProbe.WrongResponder
                    && !probe.urls().mostSpecific(member).contains(url)) {
                return Optional.empty();
            }
            terminal.printLine("failed to check the health of member %s on %s: Get %s/health: %s"
                    .formatted(member.hexId(), url, url, e.getMessage()));
            if (e instanceof IOException failure) {
                cluster.tlsAdvice(failure)
                        .ifPresent(advice -> terminal.printError("member " + member.hexId()
                                + " may be running: TLS fails with " + url + "; " + advice.remedy()));
            }
            return Optional.empty();
        }
    }
}
