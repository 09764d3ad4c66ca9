package io.muster.fleet.unit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class UnitFileTest {
    @Test
    void theTextHasEachSectionOnce() {
        UnitFile file = new UnitFile(List.of(
                new UnitOption("Service", "ExecStart", "/bin/true"),
                new UnitOption("Unit", "Description", "two"),
                new UnitOption("Service", "Restart", "no")));
        assertEquals("[Service]\nExecStart=/bin/true\nRestart=no\n\n[Unit]\nDescription=two\n", file.text());
        assertEquals(file, UnitFile.parse(file.text()));
    }

    /// The hash is one that fleet 1.0.0 showed for this file.
    @Test
    void spacingAndCommentsAreNotKept() {
        UnitFile file = UnitFile.parse("""
                text before
                [Service]
                ExecStart=
                # a comment
                ExecStart=/bin/true

                Environment="A=b c"  \s
                User=root\r
                """);
        assertEquals("567558035641c83b0e3309014eeac0edec49b2d3", file.hash());
        assertEquals(List.of("", "/bin/true"), file.values("Service", "ExecStart"));
    }

    @Test
    void aBackslashContinuesAValueAndStaysInIt() {
        UnitFile file = UnitFile.parse("[Service]\nExecStart=/bin/sh \\\n  -c true\nUser=root\n");
        assertEquals("[Service]\nExecStart=/bin/sh \\\n  -c true\nUser=root\n", file.text());
    }

    @Test
    void whatIsNoUnitFileIsRefusedWithItsLine() {
        assertRefused("[Service\n", "unable to find end of section: [Service");
        assertRefused("[Service] x\n", "found garbage after section name Service: x");
        assertRefused(
                "[Service]\nExecStart\n",
                "unexpected newline encountered while parsing option name: no '=' in line: ExecStart");
        assertRefused("[Service]\nA=" + "x".repeat(2048) + "\n", "line too long (max 2048 bytes)");
    }

    @Test
    void trailingBackslashContinuesComment() {
        for (String comment :
                List.of("#A=1 \\\n --all\n", " ; A \\ \n B=2 \\\n[C]\n", "#A \\\r\n B=2\r\n", "#A \\\n\n")) {
            assertEquals(
                    "[Service]\nUser=root\n",
                    UnitFile.parse(comment + "[Service]\n" + comment + "User=root\n#\\")
                            .text());
        }
    }

    private static void assertRefused(String text, String reason) {
        assertEquals(
                reason,
                assertThrows(IllegalArgumentException.class, () -> UnitFile.parse(text))
                        .getMessage());
    }
}
