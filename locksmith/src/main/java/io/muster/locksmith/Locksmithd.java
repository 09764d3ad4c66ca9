package io.muster.locksmith;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.common.flags.Flag;
import io.muster.common.os.StandardOutput;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The `locksmithd` daemon: reboots this machine when that is due, and no other one does.
public final class Locksmithd {
    private static final String HELP = """
            locksmithd reboots this machine when an update requires it.

            Usage:
               locksmithd [options]

            Environment:
               REBOOT_STRATEGY                  reboot, etcd-lock, best-effort or off (default reboot)
               LOCKSMITHD_REBOOT_WINDOW_START   start of the reboot window, such as "Thu 23:00"
               LOCKSMITHD_REBOOT_WINDOW_LENGTH  length of the reboot window, such as 1h30m

            Options (environment: LOCKSMITHD_<OPTION>):
            """;

    private static final Rebooter.Time TIME = new Rebooter.Time() {
        @Override
        public ZonedDateTime now() {
            return ZonedDateTime.now(ZoneId.systemDefault());
        }

        @Override
        public void pass(Duration duration) throws InterruptedException {
            Thread.sleep(duration);
        }
    };

    private Locksmithd() {}

    public static void main(String[] args) throws InterruptedException {
        Map<String, String> environment = System.getenv();
        StandardOutput output = StandardOutput.install(true);
        int code = run(List.of(args), environment, new Machine(Path.of("/"), environment), System.out, System.err);
        System.exit(output.exitCode(code));
    }

    /// Runs the daemon. Returns an exit code only if it does not start.
    static int run(
            List<String> args, Map<String, String> environment, Machine machine, PrintStream out, PrintStream errors)
            throws InterruptedException {
        try {
            Arguments line = Arguments.everywhere(Options.ALL, args);
            if (line.isSet(Options.HELP)) {
                out.print(HELP + Flag.table(Options.ALL));
                return 0;
            }
            if (!line.words().isEmpty()) {
                throw new IllegalArgumentException("unexpected argument '"
                        + line.words().getFirst() + "'; see locksmithd --help, or use locksmithctl");
            }
            if (line.isSet(Options.VERSION)) {
                out.println("locksmithd version " + Locksmithctl.VERSION);
                return 0;
            }
            Options options = Options.read(line, environment, "LOCKSMITHD_");
            Strategy strategy = Strategy.of(environment);
            if (strategy == Strategy.OFF) {
                out.println("Reboot strategy is \"off\" - locksmithd is exiting.");
                return 0;
            }
            Optional<RebootWindow> window = window(environment);
            var lock = options.lock(errors);
            var rebooter = new Rebooter(strategy, window, machine, lock, TIME);
            Runtime.getRuntime().addShutdownHook(new Thread(rebooter::release, "release"));
            UpdateEngine.watch(machine);
            rebooter.run();
            // systemd ends this program with the others
            Thread.currentThread().join();
            return 0;
        } catch (BadFlag | IllegalArgumentException e) {
            errors.println("locksmithd: " + e.getMessage());
            return 1;
        } catch (CommandFailure e) {
            errors.println("locksmithd: " + e.lines());
            return 1;
        }
    }

    /// The window that the variables name, of which older ones have no prefix.
    static Optional<RebootWindow> window(Map<String, String> environment) {
        String start = window(environment, "START");
        String length = window(environment, "LENGTH");
        if (start.isEmpty() != length.isEmpty()) {
            throw new IllegalArgumentException(
                    "Either both or neither $REBOOT_WINDOW_START and $REBOOT_WINDOW_LENGTH must be set");
        }
        try {
            return start.isEmpty() ? Optional.empty() : Optional.of(RebootWindow.parse(start, length));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Error parsing reboot window: " + e.getMessage(), e);
        }
    }

    private static String window(Map<String, String> environment, String part) {
        String name = "REBOOT_WINDOW_" + part;
        String given = environment.getOrDefault("LOCKSMITHD_" + name, "");
        return given.isEmpty() ? environment.getOrDefault(name, "") : given;
    }
}
