package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The page of guarantees names its tests as `Class#method`.
class GuaranteesPageTest {
    private static final Pattern REFERENCE = Pattern.compile("`(\\w+)#(\\w+)`");

    @Test
    void everyNamedTestExists() throws IOException {
        String page = Files.readString(Reactor.ROOT.resolve("docs/guarantees.md"));
        List<MatchResult> references = REFERENCE.matcher(page).results().toList();
        List<Path> sources = testSources();

        List<String> missing = new ArrayList<>();
        for (MatchResult reference : references) {
            if (!declares(sources, reference.group(1), reference.group(2))) {
                missing.add(reference.group());
            }
        }

        assertFalse(references.isEmpty(), "the page names no test");
        assertEquals(List.of(), missing);
    }

    private static boolean declares(List<Path> sources, String type, String method) throws IOException {
        for (Path source : sources) {
            if (source.endsWith(type + ".java") && Files.readString(source).contains(" void " + method + "(")) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : Reactor.modules()) {
            Path directory = Reactor.directory(module).resolve("src/test/java");
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.walk(directory)) {
                    files.forEach(sources::add);
                }
            }
        }
        return sources;
    }
}
