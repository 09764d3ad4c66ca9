package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.wire.Exposure;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The checks that the product reports, their runbooks and the reference page agree.
class RunbooksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String NAME = "\"([a-z][a-z0-9-]*)\"";

    /// A check's name as the first text of a finding, or in a constant.
    private static final Pattern REPORTED = Pattern.compile(
            "(?:\\b(?:Problem|error|warning)\\(\\s*(?:[\\w.()]+,\\s*)?|String \\w*(?:CHECK|HEALING_)\\w* =\\s*)"
                    + NAME);

    /// These checks are named after flags, and the server composes their names.
    private static final List<String> CERTIFICATES =
            List.of("cert-file", "trusted-ca-file", "peer-cert-file", "peer-trusted-ca-file", "peer-client-cert-file");

    @Test
    void theReferenceListsExactlyTheChecksOfTheProduct() throws IOException {
        assertEquals(reported(), documented().keySet());
    }

    @Test
    void eachCheckHasTheRunbookThatTheReferenceNames() throws IOException {
        documented().forEach((check, runbook) -> assertEquals(runbook, Runbooks.of(check), check));
    }

    @Test
    void noOtherCheckHasARunbook() throws IOException {
        String source = Files.readString(Path.of("src/main/java/io/muster/etcdctl/Runbooks.java"));

        assertEquals(
                documented().keySet(),
                new TreeSet<>(groups(Pattern.compile(NAME), source).toList()));
        assertEquals(Runbooks.DIAGNOSE, Runbooks.of("of-a-newer-member"));
    }

    private static Map<String, String> documented() throws IOException {
        Map<String, String> runbooks = new TreeMap<>();
        Pattern row = Pattern.compile("(?m)^\\| (`[^|]+) \\|.*\\| \\[[^]]+]\\(\\.\\./(runbooks/[^)]+)\\) \\|$");
        String page = Files.readString(ROOT.resolve("docs/reference/checks.md"));
        for (MatchResult found : row.matcher(page).results().toList()) {
            groups(Pattern.compile("`([^`]+)`"), found.group(1))
                    .forEach(check -> assertNull(runbooks.put(check, "docs/" + found.group(2)), check));
        }
        return runbooks;
    }

    private static Set<String> reported() throws IOException {
        Set<String> checks = new TreeSet<>(CERTIFICATES);
        checks.add(ConditionList.THREAD);
        Stream.of(BackgroundJob.values()).forEach(job -> checks.add(job.check()));
        Stream.of(Exposure.values()).forEach(each -> checks.add(each.warning().check()));
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return Stream.of(".git", "target", "src/test").anyMatch(directory::endsWith)
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                String source = file.toString().endsWith(".java") ? Files.readString(file) : "";
                if (source.contains("Diagnosis")) {
                    groups(REPORTED, source).forEach(checks::add);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return checks;
    }

    private static Stream<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1));
    }
}
