package io.muster.agent;

import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `node-agent apply FILE`
@Command(
        name = "apply",
        description = "Apply user-data to this system, running the steps that plan prints. Idempotent.",
        mixinStandardHelpOptions = true)
final class ApplyCommand implements Callable<Integer> {
    @Mixin
    private UserDataOptions userData = new UserDataOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        BootReport report = new LiveRun(
                        TargetSystem.LIVE,
                        InstantSource.system(),
                        spec.commandLine().getOut())
                .perform(() -> userData.read(AddressDetection.live()), userData.sources());
        report.requireSuccess(userData.sources());
        if (!userData.sources().ignoresFailure()) {
            new BootStatus(TargetSystem.LIVE, true).requireStarted(report);
        }
        return 0;
    }
}
