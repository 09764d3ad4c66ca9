package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A real single-member cluster in this process, for the v3 commands.
final class LiveMember implements AutoCloseable {
    private final String url;
    private final RunningServer server;

    /// @param flags further flags of the server; a certificate makes the client URL an HTTPS one
    LiveMember(Path dataDir, String... flags) throws Exception {
        url = (String.join(" ", flags).contains("--cert-file") ? "https" : "http") + "://127.0.0.1:" + Ports.free();
        String peer = "http://127.0.0.1:" + Ports.free();
        List<String> all = new ArrayList<>(List.of(
                "--name=one",
                "--data-dir=" + dataDir,
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=one=" + peer,
                "--bcrypt-cost=4"));
        all.addAll(List.of(flags));
        server = RunningServer.start(ServerConfig.parse(all, Map.of()));
        if (url.startsWith("http:")) {
            List<String> list = List.of("--no-sync", "--endpoints=" + url, "member", "list");
            Eventually.await(
                    "the client URL",
                    () -> CommandLine.run(Map.of(), "", list).out().contains(url));
        }
    }

    String url() {
        return url;
    }

    /// The variables of a v3 command that is patient enough for a busy machine.
    Map<String, String> env() {
        return new HashMap<>(Map.of(
                "ETCDCTL_API", "3",
                "ETCDCTL_ENDPOINTS", url,
                "ETCDCTL_COMMAND_TIMEOUT", "60s",
                "ETCDCTL_DIAL_TIMEOUT", "20s"));
    }

    /// Runs a v3 command whose arguments are separated by spaces.
    CommandLine run(String line) {
        return run(line, "");
    }

    CommandLine run(String line, String stdin) {
        return CommandLine.run(env(), stdin, List.of(line.split(" ", -1)));
    }

    /// The output of a v3 command that must succeed.
    String ok(String line) {
        CommandLine result = run(line);
        assertEquals(0, result.exitCode(), line + ": " + result.err());
        return result.out();
    }

    long revision() {
        return Long.parseLong(ok("get none -w fields").replaceFirst("(?s).*\"Revision\" : (\\d+).*", "$1"));
    }

    @Override
    public void close() {
        server.close();
    }
}
