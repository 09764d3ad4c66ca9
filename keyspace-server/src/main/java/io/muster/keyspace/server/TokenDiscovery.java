package io.muster.keyspace.server;

import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.DiscoveryEtcd;
import io.muster.keyspace.server.bootstrap.JoinResult;
import io.muster.keyspace.server.bootstrap.TokenJoin;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.InitialCluster;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The search for founders by a token in an etcd. Only whoever has a token loads this class, and with it the
/// library for gRPC.
final class TokenDiscovery {
    private TokenDiscovery() {}

    /// Registers this server, and waits for the others.
    static JoinResult join(ServerConfig config, ClusterSource.Token source) throws StartFailure, InterruptedException {
        return run(config, source, TokenJoin::join);
    }

    /// Waits for the founders without registering.
    static JoinResult lookOn(ServerConfig config, ClusterSource.Token source)
            throws StartFailure, InterruptedException {
        return run(config, source, TokenJoin::lookOn);
    }

    /// The founders, if all have registered.
    static Optional<InitialCluster> peek(ServerConfig config, ClusterSource.Token source)
            throws StartFailure, InterruptedException {
        return run(config, source, TokenJoin::peek);
    }

    private interface Way<T> {
        T take(TokenJoin join) throws InterruptedException;
    }

    private static <T> T run(ServerConfig config, ClusterSource.Token source, Way<T> way)
            throws StartFailure, InterruptedException {
        Logger log = LoggerFactory.getLogger(TokenJoin.class);
        DiscoveryEtcd etcd = source.etcd();
        try {
            MemberInfo self = InitialCluster.member(config.name(), config.peerUrls(), source.token());
            ClientTls tls = etcd.believesAnybody() ? ClientTls.believingAnybody(etcd.tls()) : ClientTls.of(etcd.tls());
            try (TokenJoin join = new TokenJoin(source, tls, Thread::sleep, log::info, self)) {
                return way.take(join);
            }
        } catch (UnusableTls e) {
            throw new StartFailure("cannot speak TLS with the discovery service: " + e.line(), e);
        } catch (IllegalArgumentException e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }
}
