package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.common.flags.Flag;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Help and invalid command lines send no request, for every verb in the table.
@Timeout(120)
class StrictParsingTest {
    private final AtomicInteger requests = new AtomicInteger();
    private final Map<String, String> env = new HashMap<>();
    private HttpServer api;

    @TempDir
    private Path directory;

    static Stream<Named<Verb>> verbs() {
        return VerbTable.ALL.stream().map(verb -> Named.of(verb.name(), verb));
    }

    @BeforeEach
    void start() throws IOException {
        api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(400, -1);
            exchange.close();
        });
        api.start();
        env.put("FLEETCTL_ENDPOINT", "http://127.0.0.1:" + api.getAddress().getPort());
        env.put("FLEETCTL_REQUEST_TIMEOUT", "60");
    }

    @AfterEach
    void stop() {
        api.stop(0);
    }

    @ParameterizedTest
    @MethodSource("verbs")
    void verbDoesNothing(Verb verb) {
        String operand = verb.words().isEmpty() ? "" : " a";
        String line = verb.name() + operand;
        for (String help : List.of("--help", "-h")) {
            assertInert(0, "Usage:", help + " " + line);
            assertInert(0, "Usage:", verb.name() + " " + help + operand);
            assertInert(0, "Usage:", line + " " + help);
            assertInert(1, "needs a value", line + " --ssh-username " + help);
        }
        assertInert(1, "--bogus", line + " --bogus");
        assertInert(1, "--dry-run", "--dry-run " + line);
        if (!verb.words().endsWith("...") && !verb.endsWithCommand()) {
            assertInert(1, verb.words().equals("UNIT") ? "One unit file" : "\"surplus\"", line + " surplus");
        }
        Stream.concat(verb.flags().stream(), Options.GLOBAL.stream())
                .filter(flag -> flag.kind() != Flag.Kind.TEXT)
                .forEach(flag -> assertValueIsChecked(flag, line));
    }

    private void assertValueIsChecked(Flag flag, String line) {
        assertInert(1, "\"ture\"", line + " --" + flag.name() + "=ture");
        assertInert(1, "\"\"", line + " --" + flag.name() + "=");
        if (!flag.equals(Options.VERSION)) {
            env.put(OptionValues.variable(flag), "ture");
            assertInert(1, "\"ture\"", line);
            env.remove(OptionValues.variable(flag));
        }
    }

    @Test
    void helpAndVersionCheckTheirArguments() {
        assertInert(1, "\"surplus\"", "version surplus");
        assertInert(1, "\"surplus\"", "help start surplus");
        assertInert(0, "Usage:", "version --help");
        assertInert(0, "Usage:", "help -h");
    }

    @Test
    void helpShowsLettersAndDefaults() {
        assertInert(
                0, "  -n, --lines=VALUE              number of recent lines to print (default 10)\n", "help journal");
        assertInert(0, "  -f, --follow                   keep printing new entries\n", "help journal");
    }

    @Test
    void timeoutMayBeAFraction() {
        run("list-machines --request-timeout 59.5");
        assertNotEquals(0, requests.get());
    }

    @Test
    void validLineReachesTheApi() {
        env.put("FLEETCTL_VERSION", "0.11.5");
        run("list-machines --full=yes --no-legend=OFF");
        assertNotEquals(0, requests.get());
    }

    @Test
    void emptyVariableKeepsHostKeyCheckingOn() throws CommandFailure {
        assertTrue(OptionValues.leading(Map.of("FLEETCTL_STRICT_HOST_KEY_CHECKING", ""), List.of(), List.of())
                .isSet(Options.STRICT_HOST_KEYS));
    }

    private void assertInert(int code, String expected, String line) {
        CommandLine result = run(line);
        assertEquals(0, requests.get(), line);
        assertEquals(code, result.exitCode(), line);
        assertTrue((result.out() + result.err()).contains(expected), line + "\n" + result);
    }

    private CommandLine run(String line) {
        return CommandLine.run(env, directory.resolve("machine-id"), "", line.split(" "));
    }
}
