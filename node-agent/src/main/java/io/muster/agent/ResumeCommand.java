package io.muster.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `node-agent resume FILE`, which only [BackgroundRun] calls.
@Command(
        name = "resume",
        hidden = true,
        description = "Complete the pending and queued steps of a report.",
        mixinStandardHelpOptions = true)
final class ResumeCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "boot report")
    private Path file = Path.of("");

    @Option(names = "--workspace", paramLabel = "DIR", description = "workspace directory")
    private String workspace = TargetSystem.LIVE.workspace();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        new BackgroundRun(
                        TargetSystem.LIVE.workspace(workspace),
                        InstantSource.system(),
                        spec.commandLine().getOut())
                .resume(BootReport.parse(Files.readString(file)));
        return 0;
    }
}
