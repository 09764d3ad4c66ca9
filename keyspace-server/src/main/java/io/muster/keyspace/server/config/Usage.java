package io.muster.keyspace.server.config;

import io.muster.common.etcd.Flag;
import io.muster.common.etcd.FlagTable;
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
            To test a configuration without starting a server, add --check-config.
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
        String about =
                switch (flag.use()) {
                    case OBEYED -> flag.about();
                    case WITHOUT_EFFECT -> flag.about() + (tells ? "" : " (no effect)");
                    case REFUSED -> "other values are refused: " + flag.about();
                };
        return "  --" + flag.name() + preset + "\n        " + about + "\n";
    }
}
