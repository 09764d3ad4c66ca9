package io.muster.locksmith;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.flags.Flag;
import io.muster.embedded.FaultProxy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Help and invalid command lines send no request and run no program.
@Timeout(120)
class StrictParsingTest {
    private final FaultProxy member = FaultProxy.start();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path root;

    @BeforeEach
    void prepareMachineWithPendingReboot() throws IOException {
        Files.writeString(Files.createDirectory(root.resolve("etc")).resolve("machine-id"), "m0\n");
        Files.createFile(Files.createDirectory(root.resolve("run")).resolve("reboot-required"));
        for (String program : List.of("systemctl", "busctl")) {
            TestPrograms.write(root.resolve(program), ": >" + root.resolve("ran"));
        }
        environment.put("PATH", root.toString());
        environment.put("LOCKSMITHCTL_ENDPOINT", member.url());
        environment.put("LOCKSMITHD_ENDPOINT", member.url());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @ParameterizedTest
    @EnumSource
    void verbDoesNothing(LockVerb verb) throws InterruptedException {
        String line = verb.word() + " 2".repeat(verb.maxArguments());
        for (String help : List.of("--help", "-h")) {
            assertInert(0, "Usage:", "locksmithctl " + help + " " + line);
            assertInert(0, "Usage:", "locksmithctl " + verb.word() + " " + help);
            assertInert(0, "Usage:", "locksmithctl " + line + " " + help);
            assertInert(2, "needs a value", "locksmithctl --group " + help + " " + line);
        }
        assertInert(2, "'surplus'", "locksmithctl " + line + " surplus");
        assertInert(2, "--bogus", "locksmithctl " + verb.word() + " --bogus");
        assertInert(2, "--group", "locksmithctl " + line + " --group=db");
        for (String typo : misspelledBooleans()) {
            assertInert(2, "'ture'", "locksmithctl " + typo + " " + line);
        }
        environment.put("LOCKSMITHCTL_DEBUG", "ture");
        assertInert(1, "'ture'", "locksmithctl " + line);
    }

    @Test
    void daemonDoesNotStart() throws InterruptedException {
        assertInert(0, "--etcd-cafile", "locksmithd --help");
        assertInert(0, "--etcd-cafile", "locksmithd status -h");
        assertInert(1, "'status'", "locksmithd status");
        assertInert(1, "--bogus", "locksmithd --bogus");
        for (String typo : misspelledBooleans()) {
            assertInert(1, "'ture'", "locksmithd " + typo);
        }
        environment.put("LOCKSMITHD_DEBUG", "ture");
        assertInert(1, "'ture'", "locksmithd");
    }

    @Test
    void idAfterDoubleDashMayLookLikeAnOption() throws InterruptedException {
        run(0, "locksmithctl lock -- --help");
        assertTrue(run(0, "locksmithctl status").endsWith("\n--help\n"));
        assertEquals("", run(0, "locksmithctl unlock -- --help"));
    }

    private static List<String> misspelledBooleans() {
        return Options.ALL.stream()
                .filter(flag -> flag.kind() == Flag.Kind.SWITCH)
                .map(flag -> "--" + flag.name() + "=ture")
                .toList();
    }

    private void assertInert(int code, String expected, String line) throws InterruptedException {
        String output = run(code, line);
        assertTrue(output.contains(expected), line + "\n" + output);
        assertEquals(List.of(), member.requests(), line);
        assertFalse(Files.exists(root.resolve("ran")), line);
    }

    private String run(int expectedCode, String line) throws InterruptedException {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var machine = new Machine(root, environment);
        List<String> args = Stream.of(line.split(" ")).skip(1).toList();
        int code = line.startsWith("locksmithd")
                ? Locksmithd.run(args, environment, machine, out, out)
                : Locksmithctl.run(args, environment, machine, out, out);
        assertEquals(expectedCode, code, line);
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
