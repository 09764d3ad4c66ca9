package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.api.Dialect;
import io.muster.common.etcd.EtcdFlags;
import io.muster.common.etcd.Flag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The flags are a promise to everyone's scripts and units: this test pins names, variables and defaults.
class EtcdFlagsTest {
    private static final Path PINNED = Path.of("src/test/resources/flags.txt");

    @Test
    void compatAcceptsEveryDialect() {
        assertEquals(
                new Flag.Kind.Choice(Dialect.words()),
                EtcdFlags.TABLE.named("compat").orElseThrow().kind());
    }

    @Test
    void namesVariablesAndDefaultsAreThoseThatWerePromised() throws IOException {
        String actual = EtcdFlags.ALL.stream()
                .map(flag -> flag.name() + " " + flag.variable() + " '" + flag.preset() + "'")
                .collect(Collectors.joining("\n", "", "\n"));
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(PINNED, actual);
        }

        assertEquals(Files.readString(PINNED), actual);
    }
}
