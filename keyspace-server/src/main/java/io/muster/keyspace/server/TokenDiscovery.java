package io.muster.keyspace.server;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.JoinResult;
import io.muster.keyspace.server.bootstrap.RegistrationCheck;
import io.muster.keyspace.server.bootstrap.TokenJoin;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.InitialCluster;
import io.muster.storage.RegistrationFile;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The search for founders by a token in an etcd. Only whoever has a token loads this class, and with it the
/// library for gRPC.
final class TokenDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(TokenJoin.class);

    private TokenDiscovery() {}

    /// Registers this server, and waits for the others.
    static JoinResult join(ServerConfig config, ClusterSource.Token source, RegistrationCheck check)
            throws StartFailure, InterruptedException {
        return run(config, source, LOG::info, join -> join.join(new RegistrationFile(config.dataDir()), check));
    }

    /// Waits for the founders without registering.
    static JoinResult lookOn(ServerConfig config, ClusterSource.Token source)
            throws StartFailure, InterruptedException {
        return run(config, source, LOG::info, TokenJoin::lookOn);
    }

    /// The founders, if all have registered.
    static Optional<InitialCluster> peek(ServerConfig config, ClusterSource.Token source, Consumer<String> notice)
            throws StartFailure, InterruptedException {
        return run(config, source, notice, TokenJoin::peek);
    }

    private interface Way<T> {
        T take(TokenJoin join) throws InterruptedException;
    }

    private static <T> T run(ServerConfig config, ClusterSource.Token source, Consumer<String> notice, Way<T> way)
            throws StartFailure, InterruptedException {
        try {
            MemberInfo self = InitialCluster.member(config.name(), config.peerUrls(), source.token());
            try (TokenJoin join = new TokenJoin(source, source.etcd().clientTls(), Thread::sleep, notice, self)) {
                return way.take(join);
            }
        } catch (IllegalArgumentException e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }
}
