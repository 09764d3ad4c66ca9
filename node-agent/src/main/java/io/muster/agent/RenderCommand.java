package io.muster.agent;

import io.muster.agent.machine.ActionLog;
import io.muster.agent.machine.Machine;
import io.muster.agent.machine.Root;
import io.muster.agent.machine.RootMachine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `node-agent render --root DIR FILE`
@Command(
        name = "render",
        description = "Apply user-data to a directory that serves as the root filesystem.",
        mixinStandardHelpOptions = true)
final class RenderCommand implements Callable<Integer> {
    @Option(names = "--root", paramLabel = "DIR", required = true, description = "target root directory")
    private Path root = Path.of("");

    @Option(
            names = "--actions",
            paramLabel = "FILE",
            description = "append a JSON line for each action that would run on a live system")
    private @Nullable Path actions;

    @Mixin
    private UserDataOptions userData = new UserDataOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        BootRequest request = userData.read(GivenAddresses.IMMEDIATE);
        RootMachine files = new RootMachine(Root.at(root));
        Machine target = actions == null ? files : new ActionLog(files, actions);
        PlanRun.perform(request.plan(target.state()), target, out::println).requireSuccess();
        request.requireSound(userData.sources());
        return 0;
    }
}
