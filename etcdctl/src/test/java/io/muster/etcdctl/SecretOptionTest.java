package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.CommandFailure;
import io.muster.common.etcd.ClusterSecret;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Invocation;
import io.muster.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretOptionTest {
    @TempDir
    private Path root;

    @Test
    void secretNewPrintsOnlyASecretWithAnyApi() {
        for (String api : List.of("", "2", "3")) {
            CommandLine result = run(api, "--debug secret new");
            assertEquals(new CommandLine(0, ClusterSecret.parse(result.out()).reveal() + "\n", ""), result);
        }
    }

    @Test
    void refusesPlainEndpointsAndOtherTlsOptions() throws IOException {
        String secret = run("3", "secret new").out().strip();
        Path file = Files.writeString(root.resolve("secret"), secret);
        for (String api : List.of("2", "3")) {
            String get = "get a --endpoints=http://127.0.0.1:" + Ports.free() + " --cluster-secret-file=";
            assertFails("use an https URL", run(api, get + file));
            assertFails(
                    "replaces the other TLS options",
                    run(api, get + file + (api.equals("2") ? " --ca-file=x" : " --cacert=x")));
            assertFails("is empty", run(api, get));
            assertFails("has the secret itself", run(api, get + secret));
        }
    }

    @Test
    @Tag("integration")
    void aHolderFindsTheMembersBehindAProxyAndWithAuthentication() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            String url = cluster.members.getFirst().url();
            assertEquals(
                    new CommandLine(0, "1\n", ""),
                    run("2", "set a 1 --endpoints=" + url + " --cluster-secret-file=" + cluster.secretFile));
            cluster.ok("user add root:pw");
            cluster.ok("auth enable");
            var terminal = new Terminal(InputStream.nullInputStream(), System.out, System.err, Palette.ofProcess());
            try (Invocation run = V3Verbs.program(terminal, new V3Host(cluster.env(), terminal, false))
                    .open(List.of(
                            "secret",
                            "new",
                            "--endpoints=" + cluster.startProxy().url()))) {
                HolderClient holder = HolderClient.open(run);
                assertEquals(List.of(url), holder.members().getFirst().clientUrls());
                String error = assertThrows(CommandFailure.class, () -> holder.post("/none", new byte[0]))
                        .lines();
                assertTrue(error.startsWith("Error: " + url), error);
            }
        }
    }

    static void assertFails(String text, CommandLine result) {
        assertTrue(result.exitCode() != 0 && result.err().contains(text), result.toString());
    }

    private static CommandLine run(String api, String line) {
        return CommandLine.run(Map.of("ETCDCTL_API", api), "", List.of(line.split(" ", -1)));
    }
}
