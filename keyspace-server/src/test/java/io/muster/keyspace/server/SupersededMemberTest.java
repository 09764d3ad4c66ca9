package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.BackupConfig;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatRegister;
import io.muster.keyspace.server.succession.HeartbeatWrite;
import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.TargetState;
import io.muster.storage.SupersededMark;
import io.muster.testing.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A running member whose heartbeat a new machine has claimed.
@Tag("integration")
class SupersededMemberTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Test
    void stopsAndStaysOutUntilItIsForced(@TempDir Path root) throws Exception {
        try (var secure = new SecureServers(root)) {
            Place etcd = secure.servers.place("etcd");
            secure.servers.start(etcd, SecureServers.initialCluster(etcd));
            Eventually.await("the token", () -> secure.servers.put(etcd, "/token/_config/size", "1") / 100 == 2);
            Place place = secure.place("a");
            String[] flags = {
                "--discovery=" + etcd.clientUrl() + "/v2/keys/token",
                "--cluster-size=1",
                "--join=auto",
                "--backup-url=" + Files.createDirectory(root.resolve("backup")).toUri(),
                "--backup-max-lag=1s",
                "--backup-restore-after=10s"
            };
            ServerConfig config = ServerConfig.parse(place.flags(secure.flags(place, flags)), Map.of());
            HeartbeatRegister register = Heartbeats.register(config).orElseThrow();
            KeyspaceServer member = secure.start(place, flags);
            secure.awaitWrite(place);
            BackupConfig.Loaded backup = BackupConfig.load(config).orElseThrow();
            try (BackupTarget target = backup.service().open(backup.settings())) {
                Eventually.await(
                        "a backup",
                        LIMIT,
                        target::read,
                        state -> state instanceof TargetState.Read read
                                && read.content() instanceof TargetState.Restorable);
                String before =
                        assertInstanceOf(TargetState.Read.class, target.read()).heartbeat();
                Eventually.await(
                        "an idle leader's head",
                        LIMIT,
                        target::read,
                        state -> state instanceof TargetState.Read read
                                && !read.heartbeat().equals(before));
            }

            Eventually.await("the claim", LIMIT, () -> claims(register), done -> done);

            Eventually.await("the stop", LIMIT, member::isStopped, done -> done);
            assertEquals(75, member.exitStatus());
            // Without the setting, only the member's own record can keep it out.
            StartFailure refusal = assertThrows(StartFailure.class, () -> secure.start(place));
            assertEquals(75, refusal.exitCode());
            assertTrue(String.valueOf(refusal.getMessage()).contains("stays in " + place.dataDir()));

            secure.start(place, "--force-new-cluster");
            Eventually.await(
                    "its data",
                    () -> secure.servers
                                    .get(place.clientUrl() + "/v2/keys/ready")
                                    .statusCode()
                            == 200);
            assertFalse(SupersededMark.isSet(place.dataDir()));
        }
    }

    // A write that has timed out may have been made.
    private static boolean claims(HeartbeatRegister register) {
        return register.read().join() instanceof HeartbeatReading.Present last
                && last.heartbeat().restorable()
                && (last.heartbeat().history() == 1
                        || register.replace(last, last.heartbeat().succeededBy(1, 1, List.of(), List.of()))
                                        .join()
                                instanceof HeartbeatWrite.Written);
    }
}
