package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualLinksTest {
    /// Keeps the paths of the examples from being found in this file.
    private static final String DOCS = "docs/";

    @TempDir
    private Path example;

    @Test
    void everyLinkResolves() throws IOException {
        assertEquals(List.of(), new ManualLinks(Reactor.ROOT).brokenLinks());
    }

    @Test
    void everyPageIsReachableFromTheReadme() throws IOException {
        assertEquals(
                Runbook.FORWARDS.stream()
                        .map(name -> "docs/runbooks/" + name + ".md")
                        .toList(),
                new ManualLinks(Reactor.ROOT).unreachablePages());
    }

    @Test
    void everyPageThatASourceNamesExists() throws IOException {
        assertEquals(List.of(), new ManualLinks(Reactor.ROOT).missingNamedPages());
    }

    @Test
    void findsBrokenLinksImagesAndAnchors() throws IOException {
        write("guide.md", """
                # The `--compat` flag, v3.5
                ## Notes
                ## Notes
                ```
                # Comment
                ```
                """);
        write("README.md", """
                # Top
                [a](guide.md) [b](guide.md#the---compat-flag-v35) [c](guide.md#notes-1) [d](#top)
                [e](https://example.com/gone.md) `[f](code.md)`

                | [g](gone.md) | [h](guide.md#comment) | [i](#notes) | [j](..) | ![k](gone.png) |
                """);

        assertEquals(
                List.of(
                        "README.md: gone.md",
                        "README.md: guide.md#comment",
                        "README.md: #notes",
                        "README.md: ..",
                        "README.md: gone.png"),
                new ManualLinks(example).brokenLinks());
    }

    @Test
    void findsAPageThatOnlyLinksToOthers() throws IOException {
        write("README.md", "[index](" + DOCS + "index.md)");
        write(DOCS + "index.md", "[listed](listed.md#top)");
        write(DOCS + "listed.md", "# Top\n[back](index.md)");
        write(DOCS + "orphan.md", "[index](index.md)");

        assertEquals(List.of(DOCS + "orphan.md"), new ManualLinks(example).unreachablePages());
    }

    @Test
    void findsAMissingPageInAScript() throws IOException {
        write(DOCS + "here.md", "# Here");
        write("run.sh", "# See %1$shere.md, ../%1$sgone.md and https://example.com/%1$stheirs.md.".formatted(DOCS));

        assertEquals(List.of("run.sh: " + DOCS + "gone.md"), new ManualLinks(example).missingNamedPages());
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(example.resolve(DOCS));
        Files.writeString(example.resolve(name), text);
    }
}
