package io.muster.keyspace.server.v04;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.MachineConfig;
import io.muster.member.cluster.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start of a machine without data as in etcd 0.4. It finds its cluster through discovery, otherwise
/// through the given peers. Without either, it founds a cluster.
public final class MachineStart {
    private static final Logger LOG = LoggerFactory.getLogger(MachineStart.class);

    private final MemberInfo machine;
    private final WebClient http;

    private MachineStart(MemberInfo machine, WebClient http) {
        this.machine = machine;
        this.http = http;
    }

    /// Finds the machine's role in its cluster.
    ///
    /// @param machine its name and addresses; the id is ignored
    /// @throws StartFailure in etcd's words when the machine cannot join
    public static StartRole find(MemberInfo machine, ClusterSource.V04Peers source)
            throws StartFailure, InterruptedException {
        try (WebClient http = BootstrapHttp.open(Optional.empty())) {
            return new MachineStart(machine, http).find(source);
        }
    }

    /// Asks each member once whether there is room for a machine.
    ///
    /// @throws StartFailure when no member responds
    public static StartRole askAgain(MemberInfo machine, List<String> peerUrls)
            throws StartFailure, InterruptedException {
        try (WebClient http = BootstrapHttp.open(Optional.empty())) {
            return new MachineStart(machine, http).join(peerUrls, 1, Duration.ZERO);
        }
    }

    /// Sets `/_etcd/config` in a cluster that this machine founded alone, unless it has been set since.
    public static void configure(ClusterSource source, Membership membership, Keyspace keyspace) {
        if (!(source instanceof ClusterSource.V04Peers peers)
                || peers.config() == null
                || !membership.founders().equals(List.of(membership.self().id()))) {
            return;
        }
        String config = peers.config();
        Condition preset = new Condition(MachineConfig.DEFAULT.text(), 0);
        var _ = keyspace.submit(new Command.Create(MachineConfig.KEY, false, config, null))
                .thenCompose(outcome -> outcome instanceof Failure failure && failure.code() == ErrorCode.KEY_EXISTS
                        ? keyspace.submit(new Command.CompareAndSwap(MachineConfig.KEY, config, null, preset, false))
                        : CompletableFuture.completedFuture(outcome))
                .thenAccept(outcome ->
                        LOG.info("cluster config = {}: {}", config, outcome instanceof Event ? "set" : outcome));
    }

    private StartRole find(ClusterSource.V04Peers source) throws StartFailure, InterruptedException {
        String discovery = source.discovery();
        List<String> peers =
                source.peers().stream().map(peer -> "http://" + peer).toList();
        if (discovery == null) {
            return peers.isEmpty() ? alone(null) : join(peers, source.rounds(), source.pause());
        }
        return switch (MachineDiscovery.ask(http, Thread::sleep, LOG::info, discovery, machine.name(), peerUrl())) {
            case MachineDiscovery.Finding.Leads _ -> alone(discovery);
            case MachineDiscovery.Finding.Peers registered -> {
                LOG.info("Discovery fetched back peer list: {}", registered.urls());
                yield join(registered.urls(), source.rounds(), source.pause());
            }
            case MachineDiscovery.Finding.Nothing nothing -> {
                LOG.warn("{} failed to connect discovery service[{}]: {}", machine.name(), discovery, nothing.reason());
                if (!peers.isEmpty()) {
                    yield join(peers, source.rounds(), source.pause());
                }
                throw new StartFailure(
                        nothing.registered()
                                ? nothing.reason()
                                : machine.name() + " failed to connect discovery service[" + discovery + "]: "
                                        + nothing.reason() + "\n" + machine.name()
                                        + ", the new instance, must register itself to discovery service as required");
            }
        };
    }

    private StartRole join(List<String> peers, int rounds, Duration pause) throws StartFailure, InterruptedException {
        MachineJoin.Machine joining = new MachineJoin.Machine(
                machine.name(), peerUrl(), machine.clientUrls().getFirst());
        return switch (new MachineJoin(http, Thread::sleep, LOG::info).join(joining, peers, rounds, pause)) {
            case MachineJoin.Result.Member member ->
                new StartRole.Member(new Membership(
                        member.cluster().clusterId(),
                        machine(member.id()),
                        member.cluster().members(),
                        member.cluster().founders()));
            case MachineJoin.Result.Standby standby ->
                new StartRole.Standby(peers, standby.activeSize(), standby.syncInterval());
            case MachineJoin.Result.Failed failed ->
                throw new StartFailure(failed.reason() + ": "
                        + failed.answers().entrySet().stream()
                                .map(answer -> answer.getKey() + ": " + answer.getValue())
                                .collect(Collectors.joining(", "))
                        + "; set -peers to running members of the cluster");
        };
    }

    // No other member computes this cluster's ids. So they are random, and never equal those of another
    // cluster that started at the same address.
    private StartRole alone(@Nullable String discovery) {
        String token = Objects.requireNonNullElse(discovery, "") + UUID.randomUUID();
        MemberInfo founder = InitialCluster.member(machine.name(), machine.peerUrls(), token);
        return new StartRole.Member(Membership.ofFounder(machine(founder.id()), new InitialCluster(List.of(founder))));
    }

    private MemberInfo machine(long id) {
        return new MemberInfo(id, machine.name(), machine.peerUrls(), machine.clientUrls());
    }

    private String peerUrl() {
        return machine.peerUrls().getFirst();
    }
}
