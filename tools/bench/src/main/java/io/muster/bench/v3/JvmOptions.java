package io.muster.bench.v3;

import java.util.List;
import java.util.stream.Stream;

/// Passes JVM options to Muster's launcher. etcd ignores them.
final class JvmOptions {
    private JvmOptions() {}

    /// The command of a server with these options after the user's own.
    static List<String> added(String options, List<String> server) {
        String all = System.getenv().getOrDefault("MUSTER_JAVA_OPTS", "") + " " + options;
        return Stream.concat(Stream.of("env", "MUSTER_JAVA_OPTS=" + all), server.stream())
                .toList();
    }
}
