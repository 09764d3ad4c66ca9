package io.muster.agent;

import io.muster.agent.machine.ServiceHealth;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `node-agent status`
@Command(
        name = "status",
        description = "Print the boot report and check its units. Exits with 0 if the machine is in the desired state,"
                + " 1 on failure, and 3 if units are still starting or there is no user-data.",
        mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
    private static final int NOT_YET = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /// Time for an agent that was started just before this command to save its first report.
    private static final Duration GRACE = Duration.ofSeconds(5);

    @Option(names = "--wait", description = "wait until the machine reaches the desired state or a step fails")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "600",
            description = "timeout for --wait (default ${DEFAULT-VALUE})")
    private int timeout;

    @Option(names = "--json", description = "print the report as JSON")
    private boolean json;

    @Option(names = "--root", paramLabel = "DIR", defaultValue = "/", description = "root directory of the system")
    private Path root = Path.of("/");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        if (timeout < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout %d is negative; give a number of seconds".formatted(timeout));
        }
        BootStatus status = BootStatus.below(root);
        try {
            Optional<BootReport> report = wait ? await(status) : status.current();
            if (report.isEmpty()) {
                out.println("there is no report of this boot yet");
                return NOT_YET;
            }
            if (json) {
                out.print(report.get().json());
            } else {
                report.get().lines().forEach(out::println);
            }
            return switch (report.get().state()) {
                case BootReport.APPLIED -> 0;
                case BootReport.RUNNING, BootReport.NO_USER_DATA -> NOT_YET;
                default -> 1;
            };
        } catch (AccessDeniedException e) {
            throw new CommandFailed("only root can read the report; use sudo", e);
        }
    }

    private Optional<BootReport> await(BootStatus status) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Set<String> printed = new HashSet<>();
        while (true) {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            boolean expected = elapsed.compareTo(GRACE) < 0 || status.expectsReport();
            Optional<BootReport> report = status.current();
            boolean running = report.map(found -> found.state().equals(BootReport.RUNNING))
                    .orElse(expected);
            if (!running || elapsed.toSeconds() >= timeout) {
                return report;
            }
            report.stream()
                    .flatMap(found -> found.message().lines())
                    .filter(line -> !line.startsWith(ServiceHealth.WARNING))
                    .filter(printed::add)
                    .forEach(line -> spec.commandLine().getErr().println("waiting: " + line));
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
