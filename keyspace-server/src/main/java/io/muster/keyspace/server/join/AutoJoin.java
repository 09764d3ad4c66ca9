package io.muster.keyspace.server.join;

import io.muster.common.cluster.Feature;
import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.KnownCluster;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.JoinSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.PeerProbe;
import io.muster.storage.AgreementFile;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The decision of `--join auto` between joining a running cluster and the normal bootstrap.
public final class AutoJoin {
    private static final Logger LOG = LoggerFactory.getLogger(AutoJoin.class);

    private AutoJoin() {}

    /// This server's role in the running cluster; empty for the normal bootstrap.
    public static Optional<StartRole> find(
            ServerConfig config, JoinSettings settings, KnownCluster known, ClientTls tls)
            throws StartFailure, InterruptedException {
        InitialCluster initial = known.initial();
        Candidate self = new Candidate(config.name(), config.peerUrls());
        boolean listed = initial.members().stream().anyMatch(self::matches);
        List<String> others = Sighting.addresses(known).stream()
                .filter(url -> !self.peerUrls().contains(url))
                .toList();
        if (listed && initial.members().size() == 1 && known.hints().stream().noneMatch(others::contains)) {
            // It could not find members that were added later, and would start a second cluster beside them.
            throw new StartFailure(
                    "cannot join: --join=auto needs other initial members; omit it for the first start, or name client URLs in --join");
        }
        LOG.info("--join=auto asks {} for a running cluster", others);
        Sighting seen;
        try (WebClient http = BootstrapHttp.toPeers(tls)) {
            seen = Sighting.at(http, others, listed && known.publishedId() == 0 ? 0 : Sighting.clusterId(known));
        }
        List<MemberInfo> members = seen.members();
        if (members.isEmpty()) {
            if (listed) {
                requireBootstrappable(config, initial, seen);
            } else if (needsAgreement(config) && config.mode() == ServerMode.MEMBER) {
                // The bootstrap would only report that the token is full.
                refuseTlsFailure(config, seen);
            }
            LOG.info("--join=auto found no running cluster {}", seen.describe());
            return Optional.empty();
        }
        if (isAwaited(config, initial, members)) {
            return Optional.empty();
        }
        if (!config.joining()
                && seen.responses().stream().anyMatch(found -> found.clusterId() != initial.clusterId())
                && !isDiscovered(config)) {
            throw new StartFailure(
                    "cannot join: the running cluster was bootstrapped with other members or another --initial-cluster-token; to join it, set --initial-cluster-state=existing, or name client URLs in --join");
        }
        long unstarted = initial.named(config.name())
                .map(MemberInfo::id)
                .filter(id -> members.stream()
                        .anyMatch(
                                member -> member.id() == id && member.name().isEmpty() && !self.sharesUrlWith(member)))
                .orElse(0L);
        // The size of an untrusted list must not raise the cluster's target size.
        int limit = needsAgreement(config) ? config.tls().secret().orElseThrow().clusterSize() : Integer.MAX_VALUE;
        Applicant applicant = Joiner.applicant(
                config, settings, unstarted, Math.min(initial.members().size(), limit));
        return Optional.of(
                join(config, settings, seen, listed || members.stream().anyMatch(self::matches), applicant, tls));
    }

    /// @param expected whether the cluster knows this server's name or peer URL, or once did
    private static StartRole join(
            ServerConfig config, JoinSettings settings, Sighting seen, boolean expected, Applicant self, ClientTls tls)
            throws StartFailure, InterruptedException {
        // A list that names this server states the operator's intent. Without a target size in the log, so does a
        // token.
        boolean grows = expected
                && self.initialId() == 0
                && (!isDiscovered(config)
                        || seen.responses().stream().allMatch(found -> !Feature.MEMBER_PLAN.isIn(found.version())));
        boolean mayFallBack = config.mode() == ServerMode.MEMBER_ELSE_PROXY;
        try (Joiner joiner = Joiner.open(config, settings, self, grows, tls)) {
            if (mayFallBack && !expected) {
                // As a proxy, it serves its clients while it waits.
                return joiner.once(seen.endpoints(config))
                        .map(StartRole.class::cast)
                        .orElseGet(StartRole.Proxy::new);
            }
            return switch (joiner.await(seen.endpoints(config))) {
                case Joiner.Result.Joined(StartRole.Member member) -> member;
                case Joiner.Result.NoPlace _ when mayFallBack -> new StartRole.Proxy();
                case Joiner.Result.NoPlace(String reason) ->
                    throw new StartFailure(
                            "cannot join: " + reason
                                    + "; to add a member, name client URLs in --join, or to wait as a proxy, set --discovery-fallback=proxy");
            };
        }
    }

    private static void requireBootstrappable(ServerConfig config, InitialCluster initial, Sighting seen)
            throws StartFailure {
        Candidate self = new Candidate(config.name(), config.peerUrls());
        if (isDiscovered(config) && initial.members().stream().noneMatch(self::sharesUrlWith)) {
            throw new StartFailure("cannot join: " + config.name()
                    + " is registered with another peer URL, and no member responds " + seen.describe()
                    + "; start the members, or name their client URLs in --join");
        }
        // Members listed in the DNS come here at their first start too. The agreement waits for a peer that fails.
        if (!needsAgreement(config) || isDiscovered(config)) {
            refuseTlsFailure(config, seen);
        }
    }

    private static void refuseTlsFailure(ServerConfig config, Sighting seen) throws StartFailure {
        if (seen.probes().stream().anyMatch(PeerProbe.RefusedByTls.class::isInstance)) {
            throw new StartFailure("cannot join: cannot tell whether the cluster runs " + seen.describe() + "; correct "
                    + config.tls().peerSettingsName());
        }
    }

    private static boolean needsAgreement(ServerConfig config) {
        return config.tls().secret().isPresent()
                && !config.joining()
                && !(config.source() instanceof ClusterSource.Listed);
    }

    private static boolean isDiscovered(ServerConfig config) {
        return config.source() instanceof ClusterSource.Discovery || config.source() instanceof ClusterSource.Token;
    }

    // Whether the cluster expects this server's first start. A discovery URL would reject its second registration.
    private static boolean isAwaited(ServerConfig config, InitialCluster initial, List<MemberInfo> members) {
        Optional<MemberInfo> founder = initial.named(config.name());
        Candidate self = new Candidate(config.name(), config.peerUrls());
        if (founder.isEmpty() || config.source() instanceof ClusterSource.Discovery) {
            return false;
        }
        if (needsAgreement(config) && !new AgreementFile(config.dataDir()).exists()) {
            return false;
        }
        List<MemberInfo> own = members.stream()
                .filter(member -> self.sharesUrlWith(member)
                        && (config.joining() || member.id() == founder.get().id()))
                .toList();
        return !own.isEmpty() && own.stream().allMatch(member -> member.name().isEmpty());
    }
}
