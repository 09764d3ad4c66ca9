package io.muster.keyspace.server.join;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.StartProgress;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.JoinProtocol.Admitted;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.JoinProtocol.JoinPlan;
import io.muster.member.cluster.Membership;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.membership.VersionGuard;
import io.muster.storage.DataDir;
import io.muster.storage.MemberDir;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has this server added to a running cluster.
public final class Joiner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    /// How long a member must stay unreachable to be replaced, or reachable for the join to be refused.
    private static final Duration GRACE = Duration.ofSeconds(10);

    /// The units do not restart after this exit code. A retry would replace the live member during its next reboot.
    static final int CONFLICT = 75;

    private final ServerConfig config;
    private final Applicant self;
    private final boolean grows;
    private final JoinClient client;
    private final WebClient peers;
    private String state = "";
    private long stateSince;
    private long loggedAt;

    /// The end of a join.
    sealed interface Result {
        record Joined(StartRole.Member member) implements Result {}

        record NoPlace(String reason) implements Result {}
    }

    private Joiner(ServerConfig config, Applicant self, boolean grows, JoinClient client, WebClient peers) {
        this.config = config;
        this.self = self;
        this.grows = grows;
        this.client = client;
        this.peers = peers;
    }

    /// Returns once the cluster at the URLs of `--join` has added this server.
    public static StartRole.Member join(ServerConfig config, JoinSettings settings, ClientTls toPeers)
            throws StartFailure, InterruptedException {
        try (Joiner joiner = open(config, settings, applicant(config, settings, 0, 0), true, toPeers)) {
            return switch (joiner.await(settings.endpoints())) {
                case Result.Joined(StartRole.Member member) -> member;
                case Result.NoPlace(String reason) -> throw refusal(reason);
            };
        }
    }

    static Applicant applicant(ServerConfig config, JoinSettings settings, long initialId, int initialSize) {
        var candidate = new Candidate(config.name(), config.peerUrls());
        return new Applicant(candidate, settings.replaceAfter().toMillis(), initialId, initialSize);
    }

    /// @param grows whether this server may raise the target size
    static Joiner open(ServerConfig config, JoinSettings settings, Applicant self, boolean grows, ClientTls toPeers)
            throws StartFailure {
        JoinClient client = new JoinClient(settings, config.tls().clients().rules());
        return new Joiner(config, self, grows, client, BootstrapHttp.toPeers(toPeers));
    }

    /// Waits for as long as the cluster is unreachable, has no quorum or admits another server.
    Result await(List<String> clientUrls) throws StartFailure, InterruptedException {
        while (true) {
            Optional<Result> result = attempt(clientUrls);
            if (result.isPresent()) {
                return result.get();
            }
            Thread.sleep(PAUSE);
        }
    }

    /// Joins if that is possible at once.
    Optional<StartRole.Member> once(List<String> clientUrls) throws InterruptedException {
        try {
            return poll(clientUrls);
        } catch (StartFailure e) {
            LOG.warn("{}", e.getMessage());
            return Optional.empty();
        }
    }

    /// One attempt of many.
    Optional<StartRole.Member> poll(List<String> clientUrls) throws StartFailure, InterruptedException {
        return attempt(clientUrls).flatMap(result -> switch (result) {
            case Result.Joined(StartRole.Member member) -> Optional.of(member);
            case Result.NoPlace _ -> Optional.empty();
        });
    }

    @Override
    public void close() {
        client.close();
        peers.close();
    }

    // Nothing may be removed for a member that then fails to start.
    private static void requireStartable(ServerConfig config) throws StartFailure {
        if (config.forceNewCluster()) {
            throw refusal("--force-new-cluster contradicts --join; remove one of them");
        }
        if (!config.addresses().namesPeers()) {
            throw refusal("the other members need this one's address; set --initial-advertise-peer-urls");
        }
        Path wal = config.data().walDir();
        try {
            DataDir.check(config.dataDir(), wal);
            Path log = wal == null ? MemberDir.in(config.dataDir()).resolve("wal") : wal;
            if (DataDir.holdsLog(log) || DataDir.holdsLog(log.resolve("muster"))) {
                throw refusal(log + " holds a log, but " + config.dataDir()
                        + " has no member; mount its disk, or move the log away");
            }
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    // Empty while it must wait. The client URLs may include this server's own.
    private Optional<Result> attempt(List<String> clientUrls) throws StartFailure, InterruptedException {
        List<String> endpoints = clientUrls.stream()
                .filter(url -> !config.clientUrls().contains(url))
                .toList();
        if (endpoints.isEmpty()) {
            throw refusal("--join=" + config.join().orElseThrow()
                    + " leads to no usable client URL of another member; name one");
        }
        requireStartable(config);
        Map<String, JoinPlan> plans = new LinkedHashMap<>();
        List<JoinClient.Declined> failures = new ArrayList<>();
        for (String endpoint : endpoints) {
            try {
                plans.put(endpoint, client.plan(endpoint, self, grows));
            } catch (JoinClient.Declined e) {
                failures.add(e);
            }
        }
        // Only the leader knows of absent members, so one plan outweighs the other responses.
        Optional<JoinClient.Declined> full =
                failures.stream().filter(e -> e.noPlace).findFirst();
        if (plans.isEmpty() && full.isPresent() && failures.stream().noneMatch(e -> e.conflict)) {
            if (!full.get().reason.equals(state)) {
                state = full.get().reason;
                LOG.info("not joining: {}", state);
            }
            return Optional.of(new Result.NoPlace(state));
        }
        Optional<JoinClient.Declined> lasting = failures.stream()
                .filter(e -> e.conflict || (plans.isEmpty() && !e.temporary))
                .findFirst();
        if (lasting.isPresent()) {
            return refuseIfLasting(
                    String.valueOf(lasting.get().getMessage()),
                    lasting.get().conflict ? CONFLICT : StartFailure.REFUSED);
        }
        if (plans.isEmpty()) {
            String reasons = failures.stream().map(Exception::getMessage).collect(Collectors.joining(". "));
            boolean rejected = config.tls().secret().isPresent() && reasons.contains("alert: certificate_unknown");
            return waitBecause(
                    rejected
                            ? reasons
                                    + ". The cluster does not accept the first secret in --cluster-secret-file; copy a member's file, and compare the clocks"
                            : reasons);
        }
        Map.Entry<String, JoinPlan> first = plans.entrySet().iterator().next();
        if (!plans.values().stream().allMatch(first.getValue()::hasHistoryOf)) {
            return refuseIfLasting(
                    plans.keySet()
                            + " belong to different clusters or histories; stop the members whose data you do not need, or name only the others in --join");
        }
        return carryOut(first.getKey(), first.getValue());
    }

    private Optional<Result> carryOut(String endpoint, JoinPlan plan) throws StartFailure, InterruptedException {
        List<PeerProbe> probes = PeerProbe.all(peers, plan.members());
        List<PeerProbe.Responding> responding = PeerProbe.responding(probes).stream()
                .filter(found -> found.cluster().clusterId() == plan.clusterId())
                .toList();
        if (responding.isEmpty()) {
            return refuseIfLasting("no member responds on its peer URL "
                    + probes.stream().map(PeerProbe::describe).toList()
                    + "; check the network and " + config.tls().peerSettingsName());
        }
        // During an upgrade, only some members know the mode.
        ClusterMode mode =
                responding.stream().map(found -> found.cluster().mode()).reduce(ClusterMode.UNSET, ClusterMode::merge);
        RunningCluster running = responding.getFirst().cluster();
        Optional<String> objection =
                VersionGuard.objection(running.version(), config.raft().maxClusterVersion());
        if (objection.isPresent()) {
            throw refusal(objection.get());
        }
        for (MemberInfo old : plan.members()) {
            if (old.id() != plan.replaces()) {
                continue;
            }
            String member = "member " + old.hexId() + " at " + String.join(",", old.peerUrls());
            if (probes.stream().anyMatch(probe -> old.peerUrls().contains(probe.url()) && mayBeLive(probe, plan))) {
                return refuseIfLasting(
                        member
                                + " accepts connections, and has this name or peer URL; stop or remove it, or choose others",
                        CONFLICT);
            }
            if (!hasLasted(member + " has this name or peer URL, and will be replaced if it stays unreachable for "
                    + GRACE.toSeconds() + " s")) {
                return Optional.empty();
            }
        }
        try {
            Admitted admitted = client.commit(endpoint, self, grows, plan);
            LOG.info(
                    "added to cluster {} as member {}{}",
                    Long.toHexString(plan.clusterId()),
                    Long.toHexString(admitted.id()),
                    plan.replaces() == 0 ? "" : ", replacing " + Long.toHexString(plan.replaces()));
            return Optional.of(new Result.Joined(new StartRole.Member(
                    new Membership(
                            plan.clusterId(), config.member(admitted.id()), admitted.members(), running.founders()),
                    Optional.of(mode))));
        } catch (JoinClient.Declined e) {
            return waitBecause(String.valueOf(e.getMessage()));
        }
    }

    // A paused member accepts connections. So does a relay in front of this server's own peer URL.
    private boolean mayBeLive(PeerProbe probe, JoinPlan plan) {
        // After readdress, another member may have taken over the URL.
        return probe.expecting(plan.clusterId(), plan.replaces()).mayRun()
                && (probe instanceof PeerProbe.Responding || !config.peerUrls().contains(probe.url()));
    }

    private Optional<Result> waitBecause(String reason) {
        var _ = hasLasted(reason);
        return Optional.empty();
    }

    private Optional<Result> refuseIfLasting(String reason) throws StartFailure {
        return refuseIfLasting(reason, StartFailure.REFUSED);
    }

    // The cluster may not have noticed yet that a member is gone.
    private Optional<Result> refuseIfLasting(String reason, int exitCode) throws StartFailure {
        if (hasLasted(reason)) {
            throw new StartFailure(exitCode, List.of("cannot join: " + reason));
        }
        return Optional.empty();
    }

    private boolean hasLasted(String reason) {
        long now = System.nanoTime();
        boolean changed = !reason.equals(state);
        if (changed) {
            state = reason;
            stateSince = now;
        }
        if (changed || now - loggedAt > LOG_INTERVAL.toNanos()) {
            loggedAt = now;
            LOG.warn("waiting to join: {}", reason);
            StartProgress.report("waiting to join: " + reason);
        }
        return now - stateSince >= GRACE.toNanos();
    }

    private static StartFailure refusal(String reason) {
        return new StartFailure("cannot join: " + reason);
    }
}
