package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.agent.machine.MemberHost;
import io.muster.http.tls.SelfSigned;
import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `node-agent join` on a machine that knows its cluster only by the discovery token.
@Tag("integration")
class JoinByTokenTest {
    @Test
    void findsTheMembersThatTheClusterHasPublished(@TempDir Path directory) throws Exception {
        var _ = SelfSigned.in(directory, List.of("127.0.0.1"), InstantSource.system());
        try (RunningServer service = startKeyspace(directory.resolve("service"));
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
                MemberHost first = new MemberHost(directory, "first");
                MemberHost late = new MemberHost(directory, "late")) {
            String token = service.clientUrls().getFirst() + "/v2/keys/token";
            Eventually.await("the token", () -> succeeds(http, "PUT", token + "/_config/size?value=1"));
            first.configure("ETCD_DISCOVERY=" + token);
            late.configure("ETCD_DISCOVERY=" + token);
            first.start();
            Eventually.await("the addresses", () -> succeeds(http, "GET", token + "/_cluster"));

            List<String> printed = new ArrayList<>();
            try (OwnMember own =
                    OwnMember.of(new TargetSystem(late.directory, late, "/workspace"), Map.of(), printed::add)) {
                Eventually.await("a client URL", () -> !own.others(List.of()).isEmpty());
                new Joining(own, List.of(), Duration.ofMinutes(1)).run();
            }

            assertTrue(printed.contains("starting etcd2.service with --join " + first.clientUrl), printed::toString);
            assertTrue(printed.getLast().contains("voters: 2, target size: 2"), printed::toString);
        }
    }

    private static RunningServer startKeyspace(Path dataDir) throws Exception {
        String client = "http://127.0.0.1:" + Ports.free();
        String peer = "http://127.0.0.1:" + Ports.free();
        return RunningServer.start(ServerConfig.parse(
                List.of(
                        "--data-dir=" + dataDir,
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer),
                Map.of()));
    }

    private static boolean succeeds(HttpClient http, String method, String url) throws Exception {
        return http.send(
                                HttpRequest.newBuilder(URI.create(url))
                                        .method(method, HttpRequest.BodyPublishers.noBody())
                                        .build(),
                                HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                < 300;
    }
}
