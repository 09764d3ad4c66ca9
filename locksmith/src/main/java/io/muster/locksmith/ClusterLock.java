package io.muster.locksmith;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.reboot.LockOutcome;
import io.muster.keyspace.reboot.Quorum;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.HealthJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/// The lock in the keyspace of a cluster, which is asked over HTTP.
final class ClusterLock {
    private final Cluster cluster;
    private final Supplier<String> localUrl;
    private final RebootLock lock;

    /// @param localUrl replaces the endpoints unless empty; it changes when the machine adopts a cluster secret
    ClusterLock(Cluster cluster, Supplier<String> localUrl, String group) {
        this.localUrl = localUrl;
        this.cluster = cluster;
        this.lock =
                new RebootLock(command -> outcome(V2Request.of(command)), read -> outcome(V2Request.of(read)), group);
    }

    LockOutcome status() throws CommandFailure {
        return await(lock.status());
    }

    /// Takes a place for this machine or, when it is told to by hand, for another one.
    LockOutcome take(String machine, boolean isThis) throws CommandFailure {
        return await(lock.take(machine, quorum(isThis)));
    }

    /// Like [#take], for this machine, which may have a place already.
    LockOutcome hold(String machine) throws CommandFailure {
        return await(lock.hold(machine, quorum(true)));
    }

    /// Whether the member that is asked serves clients.
    boolean isHealthy() throws CommandFailure {
        try {
            return HealthJson.read(ask(HttpRequest.get("/health")).body());
        } catch (MalformedBytesException _) {
            return false;
        }
    }

    /// Creates a missing lock, as locksmith does and FleetLock must not.
    LockOutcome release(String machine) throws CommandFailure {
        LockOutcome status = status();
        return status instanceof LockOutcome.Done ? await(lock.release(machine)) : status;
    }

    LockOutcome resize(int places) throws CommandFailure {
        return await(lock.resize(places));
    }

    private static LockOutcome await(CompletableFuture<LockOutcome> outcome) throws CommandFailure {
        try {
            return outcome.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CommandFailure failure) {
                throw failure;
            }
            throw e;
        }
    }

    private CompletableFuture<Outcome> outcome(V2Request request) {
        try {
            HttpResponse answer = ask(HttpRequest.of(request));
            return switch (EventJson.read(answer.body())) {
                case Reply.Happened happened -> CompletableFuture.completedFuture(happened.event());
                case Reply.Refused refused
                when refused.code().isPresent() ->
                    CompletableFuture.completedFuture(
                            new Failure(refused.code().get(), refused.cause(), refused.index()));
                case Reply.Refused refused -> CompletableFuture.failedFuture(unusable(refused.message()));
            };
        } catch (MalformedBytesException e) {
            return CompletableFuture.failedFuture(unusable("no etcd with the v2 API answered: " + e.getMessage()));
        } catch (CommandFailure e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private HttpResponse ask(HttpRequest request) throws CommandFailure {
        String url = localUrl.get();
        if (!url.isEmpty()) {
            cluster.replaceEndpoints(List.of(Endpoint.parse(url)));
        }
        try {
            return cluster.ask(request);
        } catch (ClusterUnavailable e) {
            throw unusable(e.asSingleLine().lines());
        }
    }

    private static CommandFailure unusable(String reason) {
        return new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error initializing etcd client: " + reason);
    }

    /// The voters and whether each serves clients. An old cluster that cannot tell has none.
    private Quorum quorum(boolean isThis) throws CommandFailure {
        HttpResponse answer = ask(HttpRequest.get("/v2/members"));
        List<Quorum.Member> members = new ArrayList<>();
        if (answer.status() == 200) {
            List<MemberInfo> listed = MembersJson.read(answer.body(), answer.header(MembersJson.LEARNERS_HEADER));
            var health = new MemberHealth(cluster, listed);
            for (MemberInfo member : listed) {
                if (member.learner()) {
                    continue;
                }
                members.add(new Quorum.Member(
                        member.hexId(),
                        member.name().isEmpty() ? member.hexId() : member.name(),
                        health.isUp(member),
                        isThis && isHere(member),
                        health.wasRefusedByTls(member)));
            }
        }
        String target = answer.header(MembersJson.TARGET_SIZE_HEADER);
        return new Quorum(members, target.matches("[0-9]{1,9}") ? Integer.parseInt(target) : members.size());
    }

    /// Whether other members reach it at an address of this machine.
    private static boolean isHere(MemberInfo member) {
        for (String url : member.peerUrls()) {
            try {
                for (InetAddress address :
                        InetAddress.getAllByName(URI.create(url).getHost())) {
                    // a loopback address is every machine's
                    if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) != null) {
                        return true;
                    }
                }
            } catch (IOException | IllegalArgumentException _) {
                // then it is not here
            }
        }
        return false;
    }
}
