package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.Dialect;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.member.health.CheckSettings;
import io.muster.member.replica.ReconfigCheck;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigTest {
    @Test
    void bareServerHasTheDefaultsOfTheOriginal() throws StartFailure {
        ServerConfig config = parse();

        assertEquals("default", config.name());
        assertEquals(Path.of("default.etcd"), config.dataDir());
        assertEquals(List.of("http://localhost:2379", "http://localhost:4001"), config.clientUrls());
        assertEquals(List.of("http://localhost:2380", "http://localhost:7001"), config.peerUrls());
        assertEquals(
                List.of("http://localhost:2379", "http://localhost:4001"),
                config.addresses().listenClients().stream().map(ServerUrl::text).toList());
        assertEquals("default=http://localhost:2380,default=http://localhost:7001", founders(config));
        assertEquals(Duration.ofMillis(100), config.raft().heartbeat());
        assertEquals(Duration.ofSeconds(1), config.raft().election());
        assertEquals(10_000, config.raft().snapshotCount());
        assertEquals(List.of(), config.logging().warnings());
    }

    @Test
    void onlyV3ChangesAreCheckedUnlessTheFlagIsGiven() throws StartFailure {
        assertEquals(ReconfigCheck.DEFAULT, parse().raft().reconfigCheck());
        assertEquals(ReconfigCheck.ALL, parse("--strict-reconfig-check").raft().reconfigCheck());
        assertEquals(
                ReconfigCheck.NONE,
                parse("--strict-reconfig-check=false").raft().reconfigCheck());
    }

    @Test
    void corruptCheckFlagsConfigureTheDataChecks() throws StartFailure {
        ServerConfig config = parse("--experimental-corrupt-check-time=240m", "--experimental-initial-corrupt-check");
        assertEquals(new CheckSettings(Duration.ofHours(4), true), config.raft().checks());
        assertEquals(List.of(), config.logging().warnings());
        assertEquals(
                new CheckSettings(Duration.ofSeconds(2), true),
                parse("--corrupt-check-time=+2s", "--feature-gates=AllBeta=false,InitialCorruptCheck=true")
                        .raft()
                        .checks());
        for (String off : List.of("0", "0s", "-1m")) {
            assertEquals(
                    CheckSettings.DEFAULT,
                    parse("--corrupt-check-time=" + off).raft().checks());
        }
    }

    @Test
    void changedNameMovesDataDirectoryAndInitialCluster() throws StartFailure {
        ServerConfig config = parse("--name=infra0");

        assertEquals(Path.of("infra0.etcd"), config.dataDir());
        assertEquals("infra0=http://localhost:2380,infra0=http://localhost:7001", founders(config));
    }

    @Test
    void oneDashOrTwoWithEqualsOrBlankAllMeanTheSame() throws StartFailure {
        for (List<String> args :
                List.of(List.of("-name=a"), List.of("--name=a"), List.of("-name", "a"), List.of("--name", "a"))) {
            assertEquals("a", ServerConfig.parse(args, Map.of()).name(), args.toString());
        }
    }

    @Test
    void switchNeverTakesTheNextArgument() throws StartFailure {
        assertTrue(parse("-debug", "--name=a").logging().debug());
        assertTrue(parse("--debug=t").logging().debug());
        assertEquals(
                "error verifying flags, 'false' is not a valid flag. See 'etcd --help'.", refused("-debug", "false"));
    }

    @Test
    void gatewayAndGrpcProxyAreRefusedWithTheAlternative() {
        for (String command : List.of("gateway", "grpc-proxy")) {
            StartFailure failure = assertThrows(
                    StartFailure.class,
                    () -> Invocation.of(List.of(command, "start", "--endpoints=127.0.0.1:1"), Map.of()));
            String message = String.valueOf(failure.getMessage());
            assertTrue(message.startsWith("Muster does not support 'etcd " + command + "'; give clients"), message);
            assertTrue(message.contains("etcd's own " + command), message);
        }
    }

    @Test
    void commandLineWinsOverVariablesAndEmptyVariablesCountAsAbsent() throws StartFailure {
        ServerConfig config = ServerConfig.parse(
                List.of("--name=flag"), Map.of("ETCD_NAME", "variable", "ETCD_DATA_DIR", "", "ETCD_DEBUG", "true"));

        assertEquals("flag", config.name());
        assertEquals(Path.of("flag.etcd"), config.dataDir());
        assertTrue(config.logging().debug());
    }

    @Test
    void unknownVariableIsOnlyAWarning() throws StartFailure {
        ServerConfig config = ServerConfig.parse(List.of(), Map.of("ETCD_NOPE", "1", "PATH", "/bin"));

        assertEquals(
                List.of("unrecognized environment variable ETCD_NOPE"),
                config.logging().warnings());
    }

    @Test
    void flagsWithoutEffectAreNamedTogetherInOneWarning() throws StartFailure {
        ServerConfig config =
                parse("--experimental-v3demo", "--v=9", "-cluster-active-size=9", "--enable-v2", "--logger=zap");

        assertEquals(
                List.of(
                        "flag \"-v\" is no longer supported - ignoring.",
                        "flag \"-cluster-active-size\" is no longer supported - ignoring.",
                        "these flags have no effect: --experimental-v3demo"),
                config.logging().warnings());
    }

    @Test
    void originsOfPagesAreReadAndCheckedOneByOne() throws StartFailure {
        assertEquals(List.of(), parse().clients().corsOrigins());
        assertEquals(
                List.of("http://a:1", "*"),
                parse("--cors=http://a:1,*").clients().corsOrigins());
        assertEquals(
                "--cors has 'a.example', which is not an origin; write http://host:port, or * for all",
                refused("--cors=http://a,a.example"));
    }

    @Test
    void aSnapshotCountThatTheEngineCannotAllocateIsReduced() throws StartFailure {
        ServerConfig config = parse("--snapshot-count=2147483647");
        assertEquals(1_000_000, config.raft().snapshotCount());
        assertEquals(
                List.of("--snapshot-count=2147483647 is reduced to the maximum of 1000000"),
                config.logging().warnings());
    }

    @Test
    void dialectAndHistoryAreThoseOf23UnlessToldOtherwise() throws StartFailure {
        assertEquals(Dialect.V2_3, parse().dialect());
        assertEquals(
                Dialect.V3_4,
                ServerConfig.parse(List.of(), Map.of("ETCD_COMPAT", "3.4")).dialect());
        assertEquals(1000, parse().raft().watchHistory());
        assertEquals(5, parse("--watch-history=5").raft().watchHistory());
        assertEquals(
                "--watch-history=1000001 is more than a member keeps; use at most 1000000",
                refused("--watch-history=1000001"));
    }

    @Test
    void discoveryUrlIsKeptAsSpelled() throws StartFailure {
        ServerConfig config = parse("--discovery=http://D.example:80/Token/");

        assertEquals(
                "http://D.example:80/Token/",
                assertInstanceOf(ClusterSource.Discovery.class, config.source()).url());
    }

    /// Ours, those of etcd 2 and 3, of 2.0.0, with a log elsewhere, and ours when the old ones were removed.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "data/identity",
                "data/member/wal/0.wal",
                "data/wal/0.wal",
                "log/0.wal",
                "data/muster/member/identity"
            })
    void aListOfFoundersNeedNotFitWhereAMemberHasFiles(String file, @TempDir Path root) throws Exception {
        String[] flags = {
            "--name=m1",
            "--data-dir=" + root.resolve("data"),
            "--wal-dir=" + root.resolve("log"),
            "--initial-cluster=other=http://h:2380"
        };
        assertTrue(refused(flags).contains("couldn't find local name \"m1\""));
        Files.createDirectories(root.resolve(file).getParent());
        Files.createFile(root.resolve(file));
        assertEquals("m1", parse(flags).name());
    }

    @Test
    void namesOfTheFirstGenerationWorkAsHostAndPort() throws StartFailure {
        ServerConfig config =
                parse("-addr=10.0.0.1:4001", "-peer-addr", "10.0.0.1:7001", "-peer-bind-addr=10.0.0.2:7001");

        assertEquals(List.of("http://10.0.0.1:4001"), config.clientUrls());
        assertEquals(
                "http://:4001", config.addresses().listenClients().getFirst().text());
        assertEquals(
                new InetSocketAddress(4001),
                config.addresses().listenClients().getFirst().socketAddress());
        assertEquals(List.of("http://10.0.0.1:7001"), config.peerUrls());
        assertEquals(
                "http://10.0.0.2:7001",
                config.addresses().listenPeers().getFirst().text());
    }

    @Test
    void versionAndHelpPrintAndServeNothing() throws StartFailure {
        Invocation version = Invocation.of(List.of("-version"), Map.of());
        Invocation help = Invocation.of(List.of("-h"), Map.of());

        String text = assertInstanceOf(Invocation.Print.class, version).text();
        assertEquals(4, text.lines().count());
        assertTrue(text.startsWith("etcd Version: 2.3.8"), text);
        assertTrue(text.matches("(?s).*Muster Version: \\d+\\.\\d+\\.\\d+.*"), text);
        assertTrue(assertInstanceOf(Invocation.Print.class, help)
                .text()
                .contains("--initial-cluster-token 'etcd-cluster'"));
    }

    @Test
    void theLogIsKeptOnlyForABackup() throws StartFailure {
        assertEquals(1L << 30, parse("--backup-url=/backup").data().retention().backupBytes());
        assertEquals(0, parse().data().retention().backupBytes());
    }

    private static ServerConfig parse(String... args) throws StartFailure {
        return ServerConfig.parse(List.of(args), Map.of());
    }

    private static String refused(String... args) {
        return String.valueOf(
                assertThrows(StartFailure.class, () -> parse(args)).getMessage());
    }

    private static String founders(ServerConfig config) {
        return assertInstanceOf(ClusterSource.Alone.class, config.source())
                .cluster()
                .format();
    }
}
