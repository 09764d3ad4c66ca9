package io.muster.agent;

import io.muster.agent.machine.StepFailed;
import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.member.cluster.PeerUrl;
import io.muster.storage.UnusableDataDir;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The options that `leave`, `retire` and `join` share.
final class MembershipOptions {
    private static final List<String> VARIABLES =
            List.of(OwnMember.LOGIN, "ETCD_JOIN_CACERT", "ETCD_JOIN_CERT", "ETCD_JOIN_KEY");

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "a user with the root role, whose password is prompted for (default: ETCD_JOIN_USER, as"
                    + " name:password, of this command or else of the member)")
    private String user = "";

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "600",
            description = "how long to wait for the cluster to make the change (default ${DEFAULT-VALUE})")
    private int timeout;

    /// A command's work on this machine.
    interface Work {
        void run(OwnMember own, Duration timeout)
                throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException;
    }

    /// @param urls the client URLs on the command line, which are checked here
    int run(CommandSpec spec, List<String> urls, Work work) throws CommandFailed, StartFailure, InterruptedException {
        if (timeout <= 0) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout %d is not positive; give a number of seconds".formatted(timeout));
        }
        for (String url : urls) {
            try {
                var _ = PeerUrl.check(url);
            } catch (IllegalArgumentException _) {
                throw new ParameterException(
                        spec.commandLine(),
                        "'%s' is not a client URL of the form http://host:port"
                                .formatted(url.replaceFirst("//.*@", "//***@")));
            }
        }
        Map<String, String> variables = variables();
        try (var progress = new StepProgress(spec.commandLine().getOut());
                OwnMember own = OwnMember.of(TargetSystem.LIVE, variables, progress)) {
            work.run(own, Duration.ofSeconds(timeout));
            return 0;
        } catch (StepFailed | UnusableDataDir e) {
            throw new CommandFailed(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new CommandFailed(Reason.of(e) + "; correct that, and repeat the command", e);
        }
    }

    /// Removes trailing slashes, as `--join` does.
    static List<String> normalized(List<String> urls) {
        return urls.stream().map(url -> url.strip().replaceFirst("/$", "")).toList();
    }

    private Map<String, String> variables() throws CommandFailed {
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.keySet().retainAll(VARIABLES);
        variables.values().removeIf(String::isEmpty);
        // The unit has another working directory.
        variables.replaceAll((name, value) -> name.equals(OwnMember.LOGIN)
                ? value
                : Path.of(value).toAbsolutePath().toString());
        if (!user.isEmpty()) {
            variables.put(OwnMember.LOGIN, user.contains(":") ? user : user + ":" + password());
        }
        return variables;
    }

    @SuppressWarnings("SystemConsoleNull") // from JDK 25 on, it is null again without a terminal
    private String password() throws CommandFailed {
        Console console = System.console();
        char[] password = console == null ? null : console.readPassword("Password of %s: ", user);
        if (password == null) {
            throw new CommandFailed(
                    "cannot prompt for a password; set ETCD_JOIN_USER to name:password instead of --user");
        }
        return new String(password);
    }
}
