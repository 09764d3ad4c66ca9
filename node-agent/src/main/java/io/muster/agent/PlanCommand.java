package io.muster.agent;

import io.muster.agent.machine.DryRunRoot;
import io.muster.agent.machine.FileChange;
import io.muster.agent.machine.Machine;
import io.muster.agent.machine.ProcessRunner;
import io.muster.agent.machine.RootMachine;
import io.muster.agent.machine.SystemdMachine;
import io.muster.cloudconfig.plan.Plan;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `node-agent plan FILE`
@Command(
        name = "plan",
        description = "Dry run: print each step with its reason and file diffs, and change nothing.",
        mixinStandardHelpOptions = true)
final class PlanCommand implements Callable<Integer> {
    @Option(names = "--root", paramLabel = "DIR", description = "plan against this root directory instead of /")
    private @Nullable Path root;

    @Mixin
    private UserDataOptions userData = new UserDataOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        BootRequest request = userData.read(
                root == null
                        ? new AddressDetection(TargetSystem.LIVE, NetworkAddresses.Reader.IMMEDIATE)
                        : GivenAddresses.IMMEDIATE);
        DryRunRoot disk = DryRunRoot.below(root == null ? Path.of("/") : root);
        RootMachine files = new RootMachine(disk);
        Machine machine = root == null ? new SystemdMachine(files, new ProcessRunner(false)) : files;
        Plan plan = request.plan(machine.state());
        Optional<String> obstacle = machine.obstacle(plan);
        if (obstacle.isPresent()) {
            out.print(plan);
            throw new CommandFailed(obstacle.get() + "; nothing would be changed");
        }
        PlanRun run = PlanRun.perform(plan, machine, entry -> {
            out.println(entry.toString().replaceFirst("^done {7}", "change     "));
            for (FileChange change : disk.drain()) {
                change.diff().forEach(line -> out.println("    " + line));
            }
        });
        if (run.firstFailure().isPresent()) {
            throw new CommandFailed("the plan would fail: " + run.firstFailure().get());
        }
        request.requireSound(userData.sources());
        return 0;
    }
}
