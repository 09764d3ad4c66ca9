package io.muster.agent;

import io.muster.agent.datasource.Datasource;
import io.muster.cloudconfig.CloudConfigParser;
import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.report.Finding;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.rules.Deployment;
import io.muster.common.flags.FlagScanner;
import io.muster.host.process.ProductVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/// The program coreos-cloudinit 1.14.0, with its flags and exit codes.
final class CoreosCloudinit {
    static final String NAME = "coreos-cloudinit";

    private static final String ORIGINAL_VERSION = "1.14.0";
    private static final int NO_DATASOURCE = 2;
    private static final DateTimeFormatter LOG_TIME = DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss", Locale.ROOT);

    private final PrintWriter out;
    private final PrintWriter err;
    private final TargetSystem target;

    private CoreosCloudinit(PrintWriter out, PrintWriter err, TargetSystem target) {
        this.out = out;
        this.err = err;
        this.target = target;
    }

    static int run(List<String> args, PrintWriter out, PrintWriter err) {
        return run(args, out, err, TargetSystem.LIVE);
    }

    /// @param target the system to set up
    static int run(List<String> args, PrintWriter out, PrintWriter err, TargetSystem target) {
        if (args.stream().anyMatch(FlagScanner::isHelp)) {
            out.print(CloudinitFlags.usage());
            return 0;
        }
        try {
            CloudinitFlags flags = CloudinitFlags.parse(args);
            return new CoreosCloudinit(out, err, target).act(flags);
        } catch (InvalidArguments e) {
            err.println(NAME + ": " + e.getMessage());
            return NO_DATASOURCE;
        } catch (CommandFailed e) {
            err.println(NAME + ": " + e.getMessage());
            return 1;
        } catch (IOException e) {
            err.println(NAME + ": cannot read the system: " + e.getMessage());
            return 1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private int act(CloudinitFlags flags) throws InvalidArguments, CommandFailed, IOException, InterruptedException {
        if (flags.has("version")) {
            out.println("%s %s (muster %s)".formatted(NAME, ORIGINAL_VERSION, ProductVersion.muster()));
            return 0;
        }
        SourceOptions sources = flags.sources();
        if (flags.has("validate")) {
            return validate(sources.choose(null));
        }
        MachineOptions options = new MachineOptions();
        options.nameKeys(flags.value("ssh-key-name"));
        new LiveRun(target.workspace(flags.value("workspace")), InstantSource.system(), out)
                .perform(() -> read(options, sources), sources);
        return 0;
    }

    private BootRequest read(MachineOptions options, SourceOptions sources)
            throws CommandFailed, IOException, InterruptedException {
        BootRequest request = BootRequest.read(
                sources.unattended().choose(null),
                new GivenAddresses(NetworkAddresses.Reader.WAITING),
                options,
                sources,
                err);
        if (request.data() instanceof UserData.Ignition) {
            out.println("Detected an Ignition config. Exiting...");
        }
        return request;
    }

    private int validate(Datasource source) throws CommandFailed, InterruptedException {
        FetchResult fetched = FetchResult.from(source);
        if (fetched.userDataError().isPresent()) {
            throw new CommandFailed(fetched.userDataError().get());
        }
        // coreos-cloudinit accepts Ignition configs and units that the machine may lack
        List<Finding> findings = fetched.data() instanceof UserData.Ignition
                ? List.of()
                : CloudConfigParser.validate(fetched.data(), Scope.ALL, Deployment.UNKNOWN).findings().stream()
                        .filter(finding -> finding.code() != FindingCode.MISSING_UNIT)
                        .toList();
        findings.forEach(this::print);
        return findings.stream().anyMatch(Finding::affectsExitCode) ? 1 : 0;
    }

    /// Prints a finding like coreos-cloudinit: the time, then its own words where it has a message.
    private void print(Finding finding) {
        err.println(LOG_TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + " " + finding.originalLine());
    }
}
