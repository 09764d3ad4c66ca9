package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.host.process.ProductVersion;
import io.muster.host.process.StartFailure;
import java.util.List;
import java.util.Map;

/// The action that a command line asks for.
public sealed interface Invocation {
    /// Serve until stopped.
    record Serve(ServerConfig config) implements Invocation {}

    /// Report whether a server would start.
    record Check(ServerConfig config) implements Invocation {}

    /// Print the help or the version and exit with 0.
    record Print(String text) implements Invocation {}

    /// Reads a command line and the environment.
    ///
    /// @throws StartFailure naming every fault at once
    public static Invocation of(List<String> args, Map<String, String> environment) throws StartFailure {
        refuseSubcommand(args.isEmpty() ? "" : args.getFirst());
        FlagValues values = new FlagValues(args, environment);
        if (values.usageFaults().isEmpty() && values.helpAsked()) {
            return new Print(Usage.text(values.table()));
        }
        if (values.usageFaults().isEmpty() && values.isOn("version")) {
            return new Print(version(ModeSettings.of(values).version()));
        }
        ServerConfig config = new ConfigReader(values).read();
        return values.isOn("check-config") ? new Check(config) : new Serve(config);
    }

    private static void refuseSubcommand(String word) throws StartFailure {
        String alternative =
                switch (word) {
                    case "gateway" -> "put a TCP proxy such as HAProxy, or etcd's own gateway, in front of the members";
                    case "grpc-proxy" -> "run etcd's own grpc-proxy in front of the members";
                    default -> "";
                };
        if (!alternative.isEmpty()) {
            throw new StartFailure("Muster does not support 'etcd " + word
                    + "'; give clients the client URLs of all members, or " + alternative);
        }
    }

    // The first line is etcd's, which scripts parse.
    private static String version(Dialect dialect) {
        if (dialect == Dialect.V0_4) {
            return "etcd version 0.4.6\n";
        }
        return "etcd Version: " + dialect.serverVersion() + "\n"
                + "Muster Version: " + ProductVersion.muster() + "\n"
                + "Java Version: " + Runtime.version() + "\n"
                + "Java OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch") + "\n";
    }
}
