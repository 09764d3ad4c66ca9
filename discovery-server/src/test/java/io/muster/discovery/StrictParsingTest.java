package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.OptionSpec;

/// Help and invalid command lines never yield a configuration to serve.
class StrictParsingTest {
    static Stream<String> booleans() {
        return DiscoveryFlags.spec().options().stream()
                .filter(option -> option.typeInfo().isBoolean())
                .map(OptionSpec::longestName)
                .filter(name -> !name.equals("--help"));
    }

    @ParameterizedTest
    @MethodSource("booleans")
    void misspelledBooleanIsRefused(String flag) {
        assertRefused("'ture'", Map.of(), flag + "=ture");
        assertRefused("'ture'", Map.of(DiscoveryFlags.variable(flag), "ture"));
        assertRefused("unexpected argument: false", Map.of(), flag, "false");
        assertRefused("''", Map.of(), flag + "=");
    }

    @Test
    void helpAndUnknownArgumentsStartNothing() {
        for (OptionSpec option : DiscoveryFlags.spec().options()) {
            assertRefused("Usage:", Map.of(), option.longestName(), "--help");
            assertRefused("Usage:", Map.of(), option.longestName(), "-h");
        }
        assertRefused("surplus", Map.of(), "surplus");
        assertRefused("--bogus", Map.of(), "--bogus");
    }

    @Test
    void permissiveFollowsItsValue() throws StartFailure {
        assertFalse(
                config(Map.of("DISC_PERMISSIVE", "true"), "--permissive=false").permissive());
        assertFalse(config(Map.of("DISC_PERMISSIVE", "false")).permissive());
        assertFalse(config(Map.of("DISC_PERMISSIVE", "0")).permissive());
        assertTrue(config(Map.of("DISC_PERMISSIVE", "yes")).permissive());
        assertTrue(config(Map.of(), "--permissive").permissive());
    }

    private static void assertRefused(String expected, Map<String, String> environment, String... args) {
        var failure =
                assertThrows(StartFailure.class, () -> config(environment, args), List.of(args) + " " + environment);
        assertTrue(failure.toString().contains(expected), failure.toString());
    }

    private static DiscoveryConfig config(Map<String, String> environment, String... args) throws StartFailure {
        return new DiscoveryFlags(List.of(args), environment).config();
    }
}
