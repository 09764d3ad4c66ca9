package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each alert links to a runbook, and the manual lists it with the same one.
class AlertRunbooksTest {
    private static final Path RULES = Reactor.ROOT.resolve("docs/monitoring/alerts.yaml");
    private static final Path PAGE = Reactor.ROOT.resolve("docs/operate/monitoring.md");
    private static final String INSTALLED = "file:///opt/muster/manual";

    @Test
    void everyAlertHasARunbookAndIsListed() throws IOException {
        Map<String, String> linked = runbooks(Files.readString(RULES), INSTALLED);

        assertEquals(
                Files.readAllLines(RULES).stream()
                        .filter(line -> line.contains("- alert: "))
                        .count(),
                linked.size(),
                linked::toString);
        assertEquals(linked, pairs("(?m)^\\| `(\\w+)` \\|.*/runbooks/([\\w-]+)\\.md\\) \\|$", Files.readString(PAGE)));
        linked.values().forEach(name -> assertTrue(Files.exists(Runbook.DIRECTORY.resolve(name + ".md")), name));
    }

    @Test
    void thePrintedCommandPointsAllLinksAtAnotherCopy(@TempDir Path directory) throws IOException {
        Path copy = Files.copy(RULES, directory.resolve("alerts.yaml"));
        String command = new MarkdownPage(PAGE).codeBlocks().getFirst().getLiteral();

        assertEquals(new Command(0, "", ""), Command.run(directory, "sh", "-c", command));

        assertFalse(Files.readString(copy).contains(INSTALLED));
        assertEquals(
                runbooks(Files.readString(RULES), INSTALLED),
                runbooks(Files.readString(copy), "https://manual.example.com"));
    }

    private static Map<String, String> runbooks(String rules, String manual) {
        return pairs(
                "- alert: (\\w+)\n(?:(?!.*- alert: ).*\n)*? +runbook_url: " + Pattern.quote(manual)
                        + "/docs/runbooks/([\\w-]+)\\.html\n",
                rules);
    }

    private static Map<String, String> pairs(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
    }
}
