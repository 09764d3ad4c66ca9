package io.muster.discovery;

import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import io.muster.testing.TestJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A discovery server that serves in a process of its own. Closing it sends SIGKILL.
record RunningDiscovery(ServerProcess process, String url, int port) implements AutoCloseable {
    private static final Pattern SERVING = Pattern.compile("discovery serving on (\\S+:(\\d+))\n");

    /// Starts a server with the data directory `data` in `directory`. Its output has only standard error.
    static ServerProcess launch(Path directory, String... flags) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >/dev/null", "sh"));
        command.addAll(TestJvm.command(
                DiscoveryServer.class, "--data-dir", directory.resolve("data").toString()));
        command.addAll(List.of(flags));
        // A restart needs a new log.
        return ServerProcess.start("discovery-" + UUID.randomUUID(), directory, Map.of(), command);
    }

    /// Like [#launch], but returns when the server serves.
    static RunningDiscovery start(Path directory, String... flags) {
        ServerProcess process = launch(directory, flags);
        try {
            Matcher serving = Eventually.await(
                    "the discovery server",
                    Duration.ofMinutes(5),
                    () -> {
                        process.requireAlive();
                        return SERVING.matcher(process.output());
                    },
                    Matcher::find);
            return new RunningDiscovery(process, "http://" + serving.group(1), Integer.parseInt(serving.group(2)));
        } catch (RuntimeException e) {
            process.kill();
            throw e;
        }
    }

    @Override
    public void close() {
        process.kill();
    }
}
