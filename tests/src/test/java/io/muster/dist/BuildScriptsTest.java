package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies of `./muster` and its package installer, with mocks of the JDK search and of apt.
class BuildScriptsTest {
    private static final Path SOURCES = Path.of(System.getProperty("muster.sources", ".."));

    @TempDir
    private Path directory;

    @BeforeEach
    void copyScripts() throws IOException {
        Files.copy(SOURCES.resolve("muster"), directory.resolve("muster"));
        // not where ./muster looks for it, so that no job can reach the system's policy file
        Files.copy(SOURCES.resolve("dist/install-packages.sh"), directory.resolve("install"));
        // every job begins by looking for the JDK
        Files.writeString(
                Files.createDirectories(directory.resolve("dist/launch")).resolve("find-jdk.sh"),
                "find_jdk() { touch started; return 1; }\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "build",
                "package",
                "container",
                "machine",
                "test",
                "test -pl dist -am",
                "test --all",
                "test --integration -Dtest=X",
                "setup",
                "upgrade HEAD",
                "demo",
                "demo --check",
                "bench",
                "bench fleet --etcd",
                "fuzz --seed 1",
                "chaos --minutes=1",
                "simulate",
                "advisories",
                "train",
                "format"
            })
    void helpAndSurplusArgumentsStartNothing(String job) {
        Command help = run("muster " + job + " --help");
        Command surplus = run("muster " + job + " surplus");

        assertEquals(0, help.exitCode(), help.toString());
        assertTrue(help.output().startsWith("usage:"), help.toString());
        assertEquals(2, surplus.exitCode(), surplus.toString());
        assertTrue(surplus.errors().contains("'surplus'"), surplus.toString());
        assertFalse(Files.exists(directory.resolve("started")));
    }

    @Test
    void jobIgnoresTheJarsOfEarlierReleases() throws IOException {
        Files.writeString(directory.resolve("dist/launch/find-jdk.sh"), "find_jdk() { echo jdk; }\n");
        Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));
        Path target = Files.createDirectories(directory.resolve("tests/target"));
        Files.createFile(target.resolve("tests-0.1.0-SNAPSHOT.jar"));
        Files.createFile(target.resolve("tests.jar"));
        Files.createFile(
                Files.createDirectories(directory.resolve("dist/target/muster")).resolve("built"));

        Command demo = run("muster demo");

        assertTrue(demo.output().contains("\n-cp\ntests/target/tests.jar:"), demo.toString());
    }

    @Test
    void switchWithValueIsRefused() {
        assertEquals(2, run("muster demo --check=flase").exitCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"test --all=false", "test --system --integration", "test -Dit.test=LaunchersIT"})
    void ambiguousTierIsRefused(String job) {
        assertEquals(2, run("muster " + job).exitCode());
        assertFalse(Files.exists(directory.resolve("started")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"build", "test --all -pl dist -am -Dtest=X", "bench tls --rounds 2", "chaos --seed -5 --recipes"
            })
    void validCommandLineStartsTheJob(String job) {
        run("muster " + job);

        assertTrue(Files.exists(directory.resolve("started")));
    }

    @Test
    void existingPolicyIsPreserved() throws IOException {
        mockApt("true");
        Path policy = Files.writeString(directory.resolve("policy"), "exit 0");
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("missing"));

        assertEquals(0, run("install policy some-package").exitCode());
        assertEquals(0, run("install link some-package").exitCode());

        assertEquals("exit 0", Files.readString(policy));
        assertTrue(Files.isSymbolicLink(link) && !Files.exists(link));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void temporaryPolicyBlocksServicesAndIsRemoved(int aptExitCode) throws IOException {
        mockApt("./policy; echo $? >verdict; exit " + aptExitCode);

        assertEquals(aptExitCode, run("install policy some-package").exitCode());

        assertEquals("101\n", Files.readString(directory.resolve("verdict")));
        assertFalse(Files.exists(directory.resolve("policy")));
    }

    private void mockApt(String script) throws IOException {
        Path apt = Files.writeString(directory.resolve("apt-get"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(apt, PosixFilePermissions.fromString("rwx------"));
    }

    private Command run(String line) {
        return Command.run(directory, Map.of("PATH", directory + ":/usr/bin:/bin"), List.of(("sh " + line).split(" ")));
    }
}
