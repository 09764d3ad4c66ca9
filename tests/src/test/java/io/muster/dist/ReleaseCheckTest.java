package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checks that `./muster release` makes before it builds, on a small repository.
class ReleaseCheckTest {
    private static final String CHART = "dist/helm/muster/Chart.yaml";
    private static final String UPGRADE = "docs/operate/upgrade.md";
    private static final String EMBEDDED = "docs/use/embedded.md";
    private static final String COMMIT = "git add -A && git commit -q --allow-empty -m step";

    @TempDir
    private Path repository;

    @BeforeEach
    void createARelease() throws IOException {
        Prerequisites.program("git", "git");
        write("pom.xml", "<project>\n  <version>1.10.0</version>\n</project>\n");
        write("module/pom.xml", "<parent>\n<version>1.10.0</version>\n</parent>\n");
        write(EMBEDDED, "<version>1.10.0</version>\n");
        write(CHART, "version: 1.10.0\nappVersion: 1.10.0\n");
        write(UPGRADE, "[notes](../../CHANGELOG.md#upgrade-notes-for-1100)\n");
        write("CHANGELOG.md", """
                # Changelog
                ## 1.10.0
                ### Fixed
                - A fault.
                ### Upgrade notes for 1.10.0
                #### Members
                - Restart them.
                ## 1.9.0
                - An earlier change.
                ### Upgrade notes for 1.9.0
                None.
                """);
        assertEquals(0, shell("git init -q && " + COMMIT).exitCode());
    }

    @Test
    void acceptsATaggedRelease() {
        Command checked = shell("git tag v1.10.0 && sh \"$CHECK\" v1.10.0");

        assertEquals(0, checked.exitCode(), checked.toString());
        assertEquals("1.10.0\n", checked.output());
    }

    @Test
    void acceptsThisRepository() throws IOException {
        for (String name : List.of("pom.xml", "embedded/pom.xml", "CHANGELOG.md", CHART, UPGRADE, EMBEDDED)) {
            write(name, Files.readString(Reactor.ROOT.resolve(name)));
        }

        Command checked = shell("rm -r module && " + COMMIT + " && sh \"$CHECK\"");

        assertEquals(0, checked.exitCode(), checked.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sed -i s/1.10.0/1.10/ pom.xml                       | the version '1.10' in pom.xml
            sed -i s/1.10.0/1.9.0/ module/pom.xml               | module/pom.xml
            sed -i s/1.10.0/1.9.0/ docs/use/embedded.md         | embedded.md must have the version 1.10.0
            sed -i 2s/1.10.0/1.9.0/ dist/helm/muster/Chart.yaml | appVersion in
            sed -i 2s/1.10.0/Unreleased/ CHANGELOG.md           | not '## Unreleased'
            sed -i /fault/d CHANGELOG.md                        | lists no change
            sed -i /Restart/d CHANGELOG.md                      | needs the section '### Upgrade notes for 1.10.0'
            sed -i 5d CHANGELOG.md                              | needs the section
            sed -i s/1.9.0/1.11.0/ CHANGELOG.md                 | previous release, 1.11.0
            sed -i s/1100/190/ docs/operate/upgrade.md          | must link to CHANGELOG.md#upgrade-notes-for-1100
            git tag v1.10.0                                     | already released
            """)
    void namesAnOmission(String change, String message) {
        assertRefused(shell(change + " && " + COMMIT + " && sh \"$CHECK\""), message);
    }

    @Test
    void refusesAnotherVersionAndUncommittedFiles() {
        assertRefused(shell("sh \"$CHECK\" 1.11.0"), "has the version 1.10.0, not 1.11.0");
        assertRefused(shell("touch forgotten && sh \"$CHECK\""), "forgotten");
    }

    private static void assertRefused(Command checked, String message) {
        assertEquals(1, checked.exitCode(), checked.toString());
        assertEquals("", checked.output());
        assertTrue(checked.errors().contains(message), checked.toString());
    }

    private Command shell(String line) {
        return Command.run(
                repository,
                Map.of(
                        "CHECK", Reactor.ROOT.resolve("dist/release/check.sh").toString(),
                        "GIT_CONFIG_GLOBAL", "/dev/null",
                        "GIT_AUTHOR_NAME", "test",
                        "GIT_AUTHOR_EMAIL", "test@example.com",
                        "GIT_COMMITTER_NAME", "test",
                        "GIT_COMMITTER_EMAIL", "test@example.com"),
                List.of("sh", "-c", line));
    }

    private void write(String name, String text) throws IOException {
        Path file = repository.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, text);
    }
}
