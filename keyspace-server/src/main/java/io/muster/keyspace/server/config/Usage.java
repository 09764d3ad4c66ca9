package io.muster.keyspace.server.config;

import java.util.stream.Collectors;

/// The text of `--help`, created from the table of flags.
final class Usage {
    /// The text below a list of faults, as in etcd.
    static final String LINES = """
            usage: etcd [flags]
                   start an etcd server

                   etcd --version
                   show the version of etcd

                   etcd -h | --help
                   show the help information about etcd
            """;

    private static final String HEAD = """
            Flags take one or two dashes. Each --some-flag can also be set with the environment variable ETCD_SOME_FLAG.

            """;

    private Usage() {}

    static String text(FlagTable table) {
        return LINES + "\n" + HEAD
                + table.byName().values().stream().map(Usage::entry).collect(Collectors.joining());
    }

    private static String entry(Flag flag) {
        String preset = flag.preset().isEmpty() ? "" : " '" + flag.preset() + "'";
        // These say so themselves.
        boolean tells = flag.kind() instanceof Flag.Kind.Bygone;
        String idle = flag.use() == Flag.Use.WITHOUT_EFFECT && !tells ? " (no effect)" : "";
        return "  --" + flag.name() + preset + "\n        " + flag.about() + idle + "\n";
    }
}
