package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.embedded.MusterCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs v3 commands against an embedded member.
final class LiveMember implements AutoCloseable {
    private final MusterCluster cluster;

    /// @param flags further flags of the server; a certificate makes the client URL an HTTPS one
    LiveMember(Path dataDir, String... flags) {
        cluster = MusterCluster.builder()
                .directory(dataDir)
                .flags("--bcrypt-cost=4")
                .flags(flags)
                .start();
    }

    String url() {
        return cluster.clientUrls().getFirst().toString();
    }

    /// The variables of a v3 command that is patient enough for a busy machine.
    Map<String, String> env() {
        return env(url());
    }

    static Map<String, String> env(String url) {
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
        cluster.close();
    }
}
