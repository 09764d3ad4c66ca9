package io.muster.cloudconfig.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Golden;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FindingCodeTest {
    /// Scripts filter by these codes, so none of them may disappear.
    @Test
    void theCodesAreThoseOfTheDocumentation() {
        Path page = Path.of("../docs/machines/user-data.md");
        String head = "| code | meaning |\n|---|---|\n";
        String text = Golden.text(page);
        Golden.check(
                page,
                Arrays.stream(FindingCode.values())
                        .map(code -> "| `%s` | %s |\n".formatted(code, code.meaning()))
                        .collect(Collectors.joining("", text.substring(0, text.indexOf(head)) + head, "")));
    }

    @Test
    void aCodeIsFoundByWhatIsPrinted() {
        for (FindingCode code : FindingCode.values()) {
            assertEquals(Optional.of(code), FindingCode.of(code.toString()));
        }
        assertEquals(Optional.empty(), FindingCode.of("HEADER"));
    }

    /// Every code occurs in a golden document, except codes that need more than a document.
    @Test
    void everyCodeIsFoundInADocument() {
        String found = Golden.cases("findings").stream()
                .map(folder -> Golden.text(folder.resolve("findings.txt")))
                .collect(Collectors.joining());

        assertEquals(
                "address-unset cluster-size too-large",
                Arrays.stream(FindingCode.values())
                        .map(FindingCode::toString)
                        .filter(code -> !found.contains("[" + code + "]"))
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }
}
