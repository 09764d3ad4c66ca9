package io.muster.bench.fuzz;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A pair of servers that runs one script after the other. Several pairs wait for expiries at the same time.
/// Belongs to one thread.
final class ServerPair {
    private static final int ATTEMPTS_MAX = 20;

    private final Both<Server> servers;
    private final Consumer<List<Exchange>> observer;
    private long index = -1;
    private int repeated;

    ServerPair(Both<Server> servers, Consumer<List<Exchange>> observer) {
        this.servers = servers;
        this.observer = observer;
    }

    /// The number of scripts that were repeated because this machine was too slow.
    int repeated() {
        return repeated;
    }

    /// Runs a script, and shrinks one with a difference.
    Optional<Finding> run(List<Step> script, String prefix) throws IOException {
        if (index < 0) {
            index = IndexAlignment.start(servers);
        }
        for (int attempt = 1; ; attempt++) {
            String folder = attempt == 1 ? prefix : prefix + "-again-" + attempt;
            try {
                Optional<Finding> finding = ScriptRun.of(script, servers, folder, index, observer);
                if (finding.isPresent()) {
                    Finding shortest = new Shrinker(servers, folder)
                            .shrink(finding.get())
                            .orElse(finding.get().unstable());
                    index = IndexAlignment.again(servers);
                    return Optional.of(shortest);
                }
                index = servers.reference().root().index();
                return finding;
            } catch (TooSlow e) {
                repeated++;
                if (attempt == ATTEMPTS_MAX) {
                    throw new IOException(e.getMessage() + "; try again when it is less busy", e);
                }
                index = IndexAlignment.again(servers);
            }
        }
    }
}
