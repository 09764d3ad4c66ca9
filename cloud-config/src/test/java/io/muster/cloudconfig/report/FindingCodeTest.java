package io.muster.cloudconfig.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Golden;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FindingCodeTest {
    private static final String HEAD = """
            # Finding codes

            <!-- Generated from FindingCode by FindingCodeTest. Run it with -Dgolden.update=true to update. -->

            Each finding of [`node-agent validate`](../machines/user-data.md#validate) ends with a stable code in brackets.
            An error prevents all changes. A warning marks a problem that coreos-cloudinit accepts silently.

            | Code | Meaning |
            |---|---|
            """;

    /// Scripts filter by these codes, so none of them may disappear.
    @Test
    void theCodesAreThoseOfTheDocumentation() {
        // Markdown would hide an unescaped <token> as an HTML tag.
        Golden.check(
                Path.of("../docs/reference/findings.md"),
                Arrays.stream(FindingCode.values())
                        .map(code ->
                                "| `%s` | %s |\n".formatted(code, code.meaning().replace("<", "\\<")))
                        .collect(Collectors.joining("", HEAD, "")));
    }

    @Test
    void aCodeIsFoundByWhatIsPrinted() {
        for (FindingCode code : FindingCode.values()) {
            assertEquals(Optional.of(code), FindingCode.of(code.toString()));
        }
        assertEquals(Optional.empty(), FindingCode.of("HEADER"));
    }

    /// Every code occurs in a golden document, except codes that need more than a document, a secret, or `validate`.
    @Test
    void everyCodeIsFoundInADocument() {
        String found = Golden.cases("findings").stream()
                .map(folder -> Golden.text(folder.resolve("findings.txt")))
                .collect(Collectors.joining());

        assertEquals(
                "address-choice address-unset cluster-size exposed-secret open-cluster shared-identity too-large",
                Arrays.stream(FindingCode.values())
                        .map(FindingCode::toString)
                        .filter(code -> !found.contains("[" + code + "]"))
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }
}
