package io.muster.keyspace.server;

import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.pod.PodHeartbeat;
import io.muster.keyspace.server.succession.HeartbeatRegister;
import io.muster.keyspace.server.succession.HeartbeatStore;
import io.muster.keyspace.server.token.RemoteToken;
import io.muster.keyspace.server.token.TokenHeartbeat;
import java.util.Optional;

/// Finds the place of a server's heartbeat from its flags.
final class Heartbeats {
    private Heartbeats() {}

    /// Empty without `--backup-restore-after`.
    static Optional<HeartbeatRegister> register(ServerConfig config) {
        return config.backup()
                .filter(backup -> backup.restoreAfter().isPositive())
                .flatMap(_ -> config.tls().secret())
                .flatMap(secret -> store(config)
                        .map(store ->
                                HeartbeatRegister.of(store, secret.settings().file()::current)));
    }

    private static Optional<HeartbeatStore> store(ServerConfig config) {
        return config.pod().<HeartbeatStore>map(PodHeartbeat::new).or(() -> RemoteToken.of(config)
                .map(TokenHeartbeat::new));
    }
}
