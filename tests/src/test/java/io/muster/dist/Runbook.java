package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.commonmark.node.FencedCodeBlock;

/// A page of `docs/runbooks`. Its steps are its `sh` blocks, counted from 0.
///
/// A `text` block after a step is an excerpt of the step's output: each of its lines must be a printed line, in the
/// same order. `…` stands for any part of a line.
final class Runbook {
    static final Path DIRECTORY = Reactor.ROOT.resolve("docs/runbooks");
    /// Pages that only forward from an address that an earlier release has published.
    static final List<String> FORWARDS = List.of("restore-backup", "restore-data-directory", "restore-snapshot");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private record Step(String command, String shown) {
        boolean isShownBy(String output) {
            Iterator<String> printed = output.lines().iterator();
            return shown.lines().allMatch(line -> skipPast(line, printed));
        }

        boolean isShownBy(Command done) {
            return isShownBy(done.output() + done.errors());
        }

        private static boolean skipPast(String line, Iterator<String> printed) {
            Pattern pattern = Pattern.compile(Pattern.quote(line).replace("…", "\\E.*\\Q"));
            while (printed.hasNext()) {
                if (pattern.matcher(printed.next()).matches()) {
                    return true;
                }
            }
            return false;
        }
    }

    private final String name;
    private final List<Step> steps = new ArrayList<>();
    private final List<Step> notRun = new ArrayList<>();

    private Runbook(String name) {
        this.name = name;
        for (FencedCodeBlock block : new MarkdownPage(DIRECTORY.resolve(name + ".md")).codeBlocks()) {
            if ("sh".equals(block.getInfo())) {
                steps.add(new Step(block.getLiteral().strip(), ""));
            } else if ("text".equals(block.getInfo())) {
                assertTrue(!steps.isEmpty(), name + " shows output before its first command");
                Step last = steps.removeLast();
                steps.add(new Step(last.command(), last.shown() + block.getLiteral()));
            }
        }
        notRun.addAll(steps);
    }

    static Runbook of(String name) {
        return new Runbook(name);
    }

    /// Keeps only one of a page's alternatives: the steps from one number up to another, which then count from 0.
    Runbook steps(int from, int to) {
        steps.subList(to, steps.size()).clear();
        steps.subList(0, from).clear();
        notRun.retainAll(steps);
        return this;
    }

    /// A step's command as printed. The step counts as run once its output is checked.
    String command(int step) {
        return steps.get(step).command();
    }

    /// Compares a step's output, or the log of the server that it has started, with the page.
    void check(int step, String output) {
        Step checked = steps.get(step);
        assertTrue(
                checked.isShownBy(output),
                () -> name + ": " + checked.command() + "\nprints\n" + output + "and not\n" + checked.shown());
        notRun.remove(checked);
    }

    /// Runs a step once, and checks its exit code and its standard output, followed by its standard error.
    Command run(int step, int exitCode, Function<String, Command> shell) {
        Command done = shell.apply(command(step));
        assertEquals(exitCode, done.exitCode(), () -> name + ": " + command(step) + "\n" + done);
        check(step, done.output() + done.errors());
        return done;
    }

    /// Repeats a step until it has this exit code and prints what the page shows.
    Command await(int step, int exitCode, Function<String, Command> shell) {
        Step awaited = steps.get(step);
        Command last = Eventually.await(
                name + ": " + awaited.command() + " to exit with " + exitCode + " and print\n" + awaited.shown(),
                LIMIT,
                () -> shell.apply(awaited.command()),
                done -> done.exitCode() == exitCode && awaited.isShownBy(done));
        notRun.remove(awaited);
        return last;
    }

    void assertAllRun() {
        assertEquals(List.of(), notRun.stream().map(Step::command).toList(), name + " has steps that were not run");
    }
}
