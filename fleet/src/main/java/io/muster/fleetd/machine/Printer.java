package io.muster.fleetd.machine;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.api.ApiJson;
import io.muster.fleet.api.Printout;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Has the programs of systemd print what they know about a unit of this machine.
///
/// @param systemctl the program of that name, or its path, with the options for all its uses
/// @param journalctl likewise
record Printer(List<String> systemctl, List<String> journalctl) {
    // how long a unit may be silent before that is the answer, and how long its next entries are gathered
    private static final Duration SILENCE = Duration.ofSeconds(10);
    private static final Duration GATHERING = Duration.ofMillis(500);
    private static final String CURSOR = "-- cursor: ";
    private static final String NOTHING = "-- No entries --\n";

    /// @param options for both programs
    Printer(List<String> options) {
        this(words(List.of("systemctl"), options), words(List.of("journalctl"), options));
    }

    Answer answer(Question question) throws IOException, InterruptedException {
        JsonWriter json = new JsonWriter();
        ApiJson.write(
                json,
                switch (question) {
                    // a name may begin with a dash
                    case Question.Status(String unit) -> Program.run(words(systemctl, "status", "-l", "--", unit));
                    case Question.Journal journal -> journal(journal);
                });
        return new Answer(200, new String(json.toByteArray(), StandardCharsets.UTF_8));
    }

    private Printout journal(Question.Journal question) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(words(journalctl, "--unit", question.unit(), "--no-pager"));
        if (question.after().isPresent()) {
            String cursor = question.after().get();
            command.addAll(List.of("--quiet", cursor.isEmpty() ? "--since=@0" : "--after-cursor=" + cursor));
            awaitEntry(command);
        }
        command.addAll(List.of("--output", question.output(), "--show-cursor"));
        Printout printed = print(command, question.lines());
        // who goes on after a cursor wants to miss nothing
        for (int lines = question.lines() / 2; question.after().isPresent() && printed.cut() && lines > 0; lines /= 2) {
            printed = print(command, lines);
        }
        String output = printed.output();
        int end = output.lastIndexOf(CURSOR);
        if (end >= 0) {
            String cursor = output.substring(end + CURSOR.length()).strip();
            return new Printout(printed.exitStatus(), output.substring(0, end), cursor, printed.cut());
        }
        // to have no cursor is a fault for journalctl, even when there is just no entry
        boolean silent = output.isEmpty() || output.equals(NOTHING);
        return silent ? new Printout(0, output, "", false) : printed;
    }

    private static Printout print(List<String> command, int lines) throws IOException, InterruptedException {
        return Program.run(words(command, "-n", String.valueOf(lines)));
    }

    private static List<String> words(List<String> command, String... more) {
        return words(command, List.of(more));
    }

    private static List<String> words(List<String> command, List<String> more) {
        return Stream.concat(command.stream(), more.stream()).toList();
    }

    /// Waits until the journal has something to show, and a little longer: a unit may have more to say.
    private static void awaitEntry(List<String> command) throws IOException, InterruptedException {
        Process journal = Program.start(words(command, "--follow", "-n", "1"), SILENCE);
        try (InputStream output = journal.getInputStream()) {
            output.read();
            // also without an entry: who follows asks again at once
            Thread.sleep(GATHERING);
        } finally {
            journal.destroyForcibly();
        }
    }
}
