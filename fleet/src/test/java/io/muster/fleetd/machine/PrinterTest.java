package io.muster.fleetd.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.json.JsonValue;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What becomes of the output of `systemctl` and `journalctl`, with scripts in their place.
class PrinterTest {
    @TempDir
    private Path directory;

    private JsonValue answer(String script, Question question) throws IOException, InterruptedException {
        Path program = directory.resolve("program");
        Files.writeString(program, "#!/bin/sh\necho \"$*\" >>" + directory + "/calls\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return JsonValue.parse(new Printer(List.of(program.toString(), "--user"), List.of(program.toString()))
                .answer(question)
                .text());
    }

    private static Question.Journal journal(int lines, Optional<String> after) {
        return new Question.Journal("a.service", lines, "short", after);
    }

    private String calls() throws IOException {
        return Files.readString(directory.resolve("calls"));
    }

    @Test
    void aStatusHasItsExitStatus() throws Exception {
        JsonValue answer =
                answer("echo 'a.service: dead'; echo warning >&2; exit 3", new Question.Status("-H.service"));
        assertEquals(JsonValue.parse("{\"exitStatus\":3,\"output\":\"a.service: dead\\nwarning\\n\"}"), answer);
        assertEquals("--user status -l -- -H.service\n", calls());
    }

    @Test
    void theCursorIsNoPartOfTheJournal() throws Exception {
        JsonValue answer = answer("echo one; echo '-- cursor: s=1;i=2'", journal(3, Optional.empty()));
        assertEquals(JsonValue.parse("{\"cursor\":\"s=1;i=2\",\"exitStatus\":0,\"output\":\"one\\n\"}"), answer);
        assertEquals("--unit a.service --no-pager --output short --show-cursor -n 3\n", calls());
    }

    @Test
    void aJournalWithoutEntriesIsNoFault() throws Exception {
        JsonValue answer = answer("echo '-- No entries --'; exit 1", journal(3, Optional.empty()));
        assertEquals(JsonValue.parse("{\"exitStatus\":0,\"output\":\"-- No entries --\\n\"}"), answer);
    }

    @Test
    void whoWaitsGetsTheNextEntriesAndAllOfThem() throws Exception {
        // 100 lines of a kilobyte are an answer, 200 are too many
        String script =
                "for last; do :; done; i=0; while [ $i -lt $last ]; do printf '%01023d\\n' $i; i=$((i+1)); done;"
                        + " echo \"-- cursor: i=$last\"";
        JsonValue answer = answer(script, journal(200, Optional.of("s=1")));
        assertEquals("i=100", answer.text("cursor"));
        assertEquals(100 << 10, answer.text("output").length());
        String start = "--unit a.service --no-pager --quiet --after-cursor=s=1 ";
        String print = start + "--output short --show-cursor -n ";
        assertEquals(start + "--follow -n 1\n" + print + "200\n" + print + "100\n", calls());
    }

    @Test
    void whoDoesNotWaitGetsTheEndAndHearsThatItIsCut() throws Exception {
        String script = "yes 'a line of the journal' | head -n 100000; echo last; echo '-- cursor: i=9'";
        JsonValue answer = answer(script, journal(100_000, Optional.empty()));
        assertEquals(Optional.of(new JsonValue.Bare("true")), answer.member("cut"));
        String output = answer.text("output");
        assertTrue(output.startsWith("a line of the journal\n") && output.endsWith("journal\nlast\n"), output);
        assertTrue(output.length() > 100 << 10 && output.length() <= 128 << 10, () -> output.length() + " characters");
    }
}
