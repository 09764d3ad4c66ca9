package io.muster.keyspace.server.agreement;

import io.muster.common.net.Deadline;
import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.StartProgress;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.RunningCluster;
import io.muster.storage.AgreementFile;
import io.muster.storage.UnusableDataDir;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The wait of a new initial member until all listed members have the cluster secret and the same list.
public final class InitialAgreement {
    private static final Logger LOG = LoggerFactory.getLogger(InitialAgreement.class);
    private static final Duration PAUSE_STEP = Duration.ofMillis(100);
    private static final int MAX_PAUSE_STEPS = 20;
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    private final ServerConfig config;
    private final InitialList list;
    private final String digest;
    private final AgreementFile file;
    private volatile boolean bound;
    private String reported = "";
    private Deadline nextReport = Deadline.in(LOG_INTERVAL);

    /// @param self this server's entry in `cluster`
    public InitialAgreement(ServerConfig config, InitialCluster cluster, MemberInfo self) {
        this.config = config;
        this.list = new InitialList(config, cluster, self);
        this.digest = list.digest();
        this.file = new AgreementFile(config.dataDir());
    }

    /// Returns true once this server may start as that initial member, and false if the cluster has formed with another
    /// data directory in its place. Requires a cluster secret.
    ///
    /// @param hints further peer URLs at which the cluster may run by now
    public boolean await(@Nullable ServerTls served, ClientTls toPeers, List<String> hints)
            throws StartFailure, InterruptedException {
        List<String> urls = Stream.concat(
                        list.others().stream().flatMap(member -> member.peerUrls().stream()), hints.stream())
                .toList();
        try {
            resume();
            try (AgreementPort _ = AgreementPort.open(
                            config,
                            served,
                            () -> new AgreementReply.Waiting(list.self().id(), digest, bound));
                    WebClient http = BootstrapHttp.toPeers(toPeers)) {
                return poll(http, urls);
            }
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private void resume() throws StartFailure {
        Optional<String> stored = file.digest();
        bound = stored.isPresent();
        if (stored.isEmpty()) {
            list.check(config.tls().secret().orElseThrow().clusterSize());
        } else if (!stored.get().equals(digest)) {
            throw list.refusal(
                    "this member has agreed to other initial members, which may have started. Restore its discovery settings; "
                            + file.reset());
        }
    }

    private boolean poll(WebClient http, List<String> urls) throws InterruptedException {
        int steps = 0;
        while (true) {
            Map<String, AgreementReply> replies = AgreementReply.at(http, urls);
            List<RunningCluster> formed = replies.values().stream()
                    .flatMap(reply -> reply instanceof AgreementReply.Started(RunningCluster cluster)
                            ? Stream.of(cluster)
                            : Stream.empty())
                    .filter(list::hasFormed)
                    .toList();
            if (!formed.isEmpty()) {
                return bound && formed.stream().allMatch(this::expectsFirstStart);
            }
            List<String> missing = list.others().stream()
                    .flatMap(member -> obstacle(member, replies).stream())
                    .toList();
            if (!missing.isEmpty()) {
                report(missing);
                steps = Math.min(steps + 1, MAX_PAUSE_STEPS);
                Thread.sleep(PAUSE_STEP.multipliedBy(steps));
            } else if (bound) {
                return true;
            } else {
                file.save(digest);
                bound = true;
                steps = 0;
                LOG.info(
                        "all initial members have the cluster secret and the same list: {}",
                        list.cluster().format());
            }
        }
    }

    // The disk may be an old copy.
    private boolean expectsFirstStart(RunningCluster running) {
        return running.member(list.self().id())
                .filter(own -> own.name().isEmpty())
                .isPresent();
    }

    // One URL is enough, because each member checks its own entry.
    private Optional<String> obstacle(MemberInfo member, Map<String, AgreementReply> replies) {
        List<String> faults = member.peerUrls().stream()
                .flatMap(url ->
                        fault(member, Objects.requireNonNull(replies.get(url)))
                                .map(fault -> url + ": " + fault)
                                .stream())
                .toList();
        return faults.size() < member.peerUrls().size()
                ? Optional.empty()
                : Optional.of(member.name() + " at " + String.join(", and at ", faults));
    }

    private Optional<String> fault(MemberInfo member, AgreementReply reply) {
        return switch (reply) {
            case AgreementReply.Missing(String reason) -> Optional.of(reason);
            case AgreementReply.Started(RunningCluster other) ->
                Optional.of("it belongs to another cluster, " + Long.toHexString(other.clusterId()));
            case AgreementReply.Waiting peer
            when !digest.equals(peer.digest()) ->
                Optional.of(
                        "it has a different list of initial members; compare the discovery settings, or use a new token");
            case AgreementReply.Waiting peer
            when peer.id() != member.id() ->
                Optional.of("this is another address of member " + Long.toHexString(peer.id())
                        + "; list each machine once");
            case AgreementReply.Waiting peer
            when bound && !peer.bound() -> Optional.of("it has not reached all initial members yet; see its log");
            case AgreementReply.Waiting _ -> Optional.empty();
        };
    }

    private void report(List<String> missing) {
        // The names are untrusted.
        String text = "waiting for %d of %d initial members. %s"
                .formatted(missing.size(), list.cluster().members().size(), String.join(". ", missing))
                .replaceAll("\\p{Cc}", " ");
        if (nextReport.hasPassed()) {
            LOG.warn("{}", text);
        } else if (!text.equals(reported)) {
            LOG.info("{}", text);
        } else {
            return;
        }
        reported = text;
        nextReport = Deadline.in(LOG_INTERVAL);
        StartProgress.report(text);
    }
}
