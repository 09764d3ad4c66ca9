package io.muster.keyspace.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.cluster.Feature;
import io.muster.testing.Golden;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Generates the table of cluster versions in `docs/operate/upgrade.md`.
class FeatureTableTest {
    /// The first release that supports each cluster version, from version 1 on.
    private static final List<String> RELEASES = List.of("0.1.0", "0.2.0", "0.2.0", "0.3.0", "0.4.0");

    private static final Path PAGE = Path.of("../../docs/operate/upgrade.md");
    private static final String HEAD = "| Cluster version | Supported since | Adds |\n|---|---|---|\n";
    private static final Pattern TABLE = Pattern.compile(Pattern.quote(HEAD) + "(\\|.*\n)*");
    private static final Pattern LETTER = Pattern.compile("\\p{L}");

    @Test
    void tableIsUpToDate() {
        assertEquals(ClusterRecord.LATEST_VERSION, RELEASES.size(), "each cluster version needs a release");
        Matcher table = TABLE.matcher(Golden.text(PAGE));
        assertTrue(table.find(), PAGE + " has no table of cluster versions");
        String generated = IntStream.rangeClosed(ClusterRecord.FIRST_VERSION, ClusterRecord.LATEST_VERSION)
                .mapToObj(FeatureTableTest::row)
                .collect(Collectors.joining("", HEAD, ""));

        Golden.check(PAGE, table.replaceFirst(Matcher.quoteReplacement(generated)));
    }

    @Test
    void latestVersionIsThatOfTheNewestFeature() {
        assertEquals(
                ClusterRecord.LATEST_VERSION,
                Arrays.stream(Feature.values()).mapToInt(Feature::version).max().orElseThrow());
    }

    private static String row(int version) {
        String adds = Arrays.stream(Feature.values())
                .filter(feature -> feature.version() == version)
                .map(Feature::summary)
                .filter(summary -> !summary.isEmpty())
                .collect(Collectors.joining(", "));
        String cell = LETTER.matcher(adds).replaceFirst(first -> first.group().toUpperCase(Locale.ROOT));
        return "| %d | %s |%s |\n".formatted(version, RELEASES.get(version - 1), cell.isEmpty() ? "" : " " + cell);
    }
}
