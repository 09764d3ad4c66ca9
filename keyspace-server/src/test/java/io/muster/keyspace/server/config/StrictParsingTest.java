package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.Dialect;
import io.muster.common.etcd.EtcdFlags;
import io.muster.common.etcd.Flag;
import io.muster.common.etcd.V04Flags;
import io.muster.host.process.StartFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Help and invalid command lines never yield a configuration to serve, in any dialect.
class StrictParsingTest {
    static Stream<String> dialects() {
        return Dialect.words().stream();
    }

    @ParameterizedTest
    @MethodSource("dialects")
    void serverDoesNotStart(String dialect) throws StartFailure {
        String compat = "--compat=" + dialect;
        assertInstanceOf(Invocation.Print.class, Invocation.of(List.of(compat, "--help"), Map.of()));
        assertInstanceOf(Invocation.Print.class, Invocation.of(List.of("-h", compat), Map.of()));
        assertRefused("surplus", Map.of(), compat, "surplus");
        assertRefused("bogus", Map.of(), compat, "--bogus");
        assertEquals(Dialect.of(dialect), new FlagValues(List.of("--name", "--compat", compat), Map.of()).dialect());
        for (Flag flag : (dialect.equals("0.4") ? V04Flags.TABLE : EtcdFlags.TABLE)
                .byName()
                .values()) {
            if (flag.kind() instanceof Flag.Kind.Switch) {
                assertRefused("\"ture\"", Map.of(), compat, "--" + flag.name() + "=ture");
                assertRefused("\"ture\"", Map.of(flag.variable(), "ture"), compat);
            } else if (!flag.kind().standsAlone()) {
                assertRefused("needs an argument", Map.of(), "--" + flag.name(), "--help", compat);
            }
        }
    }

    private static void assertRefused(String expected, Map<String, String> environment, String... args) {
        var failure = assertThrows(
                StartFailure.class, () -> Invocation.of(List.of(args), environment), List.of(args) + " " + environment);
        assertTrue(failure.toString().contains(expected), failure.toString());
    }
}
