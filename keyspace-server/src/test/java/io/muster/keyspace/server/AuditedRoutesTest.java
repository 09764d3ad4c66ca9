package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.common.etcd.ClusterSecret;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import io.muster.testing.TestJvm;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls every route of a member with all options, as its debug log lists them, with each method that may write.
/// `CallAuditTest` does that for the v3 methods.
@Tag("integration")
class AuditedRoutesTest {
    private static final Pattern ROUTE =
            Pattern.compile("route port=(client|peer) method=(\\S+) path=(\\S+) audience=(\\w+)");

    private static final Set<String> UNAUDITED = Set.of(
            // Questions, which are posted because they have a body.
            "client /muster/cert/generations",
            "client /muster/cert/list",
            "client /muster/secret/cut-off",
            "client /muster/join/plan",
            "client /muster/join/auto/plan",
            "client /muster/roster",
            "client /muster/secret/members",
            "client /muster/secret/report",
            "client /muster/secret/poll",
            // The gateway and the v3 console only call v3 methods, which are audited.
            "client /v3/*",
            "client /v3beta/*",
            "client /kv/key",
            "client /kv/log-in",
            // The members' own protocol, like Raft's messages.
            "peer /muster/addresses",
            "peer /muster/side",
            // They respond to any method as to a GET.
            "peer /members",
            "peer /version",
            "peer /muster/figures");

    @TempDir
    private Path root;

    @Test
    void everyRouteThatChangesSomethingIsAudited() throws Exception {
        Path audit = root.resolve("audit.log");
        Path log = root.resolve("server.log");
        Path secret = Files.createFile(
                root.resolve("secret"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, ClusterSecret.generate(new SecureRandom()).reveal());
        Map<String, String> operations = new TreeMap<>();
        try (Servers servers = new Servers(root)) {
            Place place = servers.place("m");
            List<String> command = TestJvm.command(KeyspaceServer.class, "--debug");
            command.addAll(place.flags(
                    "--audit-log=" + audit,
                    "--enable-pprof",
                    "--fleet-lock",
                    "--cluster-secret-file=" + secret,
                    "--cluster-secret-transition"));
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
            Process server = builder.start();
            try {
                Eventually.await("the start", Duration.ofMinutes(2), () -> {
                    if (!server.isAlive()) {
                        throw new Eventually.Hopeless(Files.readString(log));
                    }
                    return Files.readString(log).contains("serving clients on") && servers.put(place, "/a", "1") < 300;
                });
                for (MatchResult route :
                        ROUTE.matcher(Files.readString(log)).results().toList()) {
                    for (String method : List.of("PUT", "POST", "DELETE")) {
                        if (List.of(method, "*").contains(route.group(2))) {
                            call(servers, place, route, method, operations);
                        }
                    }
                }
                assertEquals(
                        200, servers.get(place.clientUrl() + "/v2/snapshot").statusCode());
                operations.put("GET /v2/snapshot", "the snapshot");
            } finally {
                server.destroy();
                server.waitFor();
            }
        }

        Set<String> logged = new HashSet<>();
        ObjectMapper json = new ObjectMapper();
        for (String text : Files.readAllLines(audit)) {
            JsonNode line = json.readTree(text);
            if (!line.path("read").asBoolean()) {
                logged.add(line.path("operation").asText());
            }
        }
        assertTrue(operations.size() > 40, operations::toString);
        operations.keySet().removeAll(logged);
        assertEquals(new TreeSet<>(UNAUDITED), new TreeSet<>(operations.values()));
    }

    /// Adds the operation that the log should have, with its route.
    private static void call(
            Servers servers, Place place, MatchResult route, String method, Map<String, String> operations)
            throws Exception {
        String path = route.group(3).replaceAll("\\*|\\{\\w+}", "x");
        int status = servers.send(HttpRequest.newBuilder(URI.create(
                                (route.group(1).equals("peer") ? place.peerUrl() : place.clientUrl()) + path))
                        .header("Accept", path.matches("/(kv|keys|log-|clients).*") ? "text/html" : "*/*")
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString("["))
                        .build())
                .statusCode();
        boolean onlyRefuses = route.group(2).equals("*") && route.group(4).equals("ANYONE") && status >= 400;
        if (!onlyRefuses) {
            // The key is not part of an operation.
            String operation =
                    route.group(4).equals("KEY_USERS") ? route.group(3).replace("/*", "") : path;
            operations.put(method + " " + operation, route.group(1) + " " + route.group(3));
        }
    }
}
